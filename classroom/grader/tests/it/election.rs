//! Tests of what the property `election` demands of a leader that restarts.

use quorate_core::key;

use crate::tasks::{check_submission, load_task, reason_after_line};

#[test]
fn leader_that_resumes_its_term_without_a_majority_is_rejected() {
    let task = load_task("leader-election");
    for (submission, reason) in [
        ("wrong_resumes_after_restart", key!("grader.no_majority")),
        ("wrong_resumes_after_one_reply", key!("grader.no_majority")),
        ("wrong_resumes_without_lead", key!("grader.resumed_alone")),
    ] {
        let result = check_submission(&task, "restarts", submission);
        assert_eq!(reason_after_line(&result), Some(reason), "{submission}");
    }
}

#[test]
fn leader_that_resumes_its_term_with_a_majority_passes() {
    let task = load_task("leader-election");
    for submission in [
        "right_resumes_with_majority",
        "right_resumes_with_majority_without_lead",
    ] {
        let result = check_submission(&task, "many-restarts", submission);
        assert_eq!(result.failure(), None, "{submission}");
    }
}

#[test]
fn leader_may_repeat_its_call_to_lead_while_it_is_cut_off() {
    let task = load_task("leader-election");
    let result = check_submission(&task, "partitions", "right_repeats_lead");
    assert_eq!(result.failure(), None);
}
