//! Mutation testing of tasks: do their checks notice small changes to the reference solution?

use std::io::{self, Write};

use quorate_grader::mutation::{self, Mutant};
use quorate_grader::task::{self, CheckVerdict, Task};
use rayon::ThreadPool;

use crate::progress;

/// The outcome of grading the mutants of one task.
#[derive(Clone, Default)]
pub struct MutationReport {
    mutant_count: usize,
    /// Less than `mutant_count` if the user interrupted.
    graded_count: usize,
    /// The mutants that pass every check.
    survivors: Vec<Mutant>,
}

/// Grades the mutants of all tasks in parallel. Returns one report for each element of `tasks`.
pub fn grade_mutants(pool: &ThreadPool, tasks: &[Option<&Task>]) -> Vec<MutationReport> {
    let mut mutants: Vec<(usize, &Task, Mutant)> = Vec::new();
    for (index, task) in tasks.iter().enumerate() {
        if let Some(task) = *task {
            let of_task = mutation::mutants(&task.solution).into_iter();
            mutants.extend(of_task.map(|mutant| (index, task, mutant)));
        }
    }
    let verdicts =
        progress::map_until_interrupted(pool, &mutants, "mutants", |(_, task, mutant)| {
            task.grade_until_failure(&mutant.source, task::DEFAULT_SEED)
                .verdict()
        });
    let mut verdicts = verdicts.into_iter();
    let mut reports = vec![MutationReport::default(); tasks.len()];
    for (index, _, mutant) in mutants {
        let report = &mut reports[index];
        let verdict = verdicts.next();
        report.mutant_count += 1;
        report.graded_count += usize::from(verdict.is_some());
        if verdict == Some(CheckVerdict::Passed) {
            report.survivors.push(mutant);
        }
    }
    reports
}

impl MutationReport {
    pub fn print(&self, out: &mut dyn Write) -> io::Result<()> {
        if self.mutant_count == 0 {
            return Ok(());
        }
        let survived = self.survivors.len();
        let graded = self.graded_count;
        write!(
            out,
            "  {survived} of {graded} mutants of the solution survived"
        )?;
        match self.mutant_count - graded {
            0 => writeln!(out)?,
            remaining => writeln!(out, " (interrupted with {remaining} left)")?,
        }
        for survivor in &self.survivors {
            writeln!(out, "    {survivor}")?;
        }
        Ok(())
    }
}
