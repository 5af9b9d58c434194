//! `quorate link`.

use quorate_sim::scenario::quiz::Narration;
use quorate_sim::scenario::{parse, permalink};

use crate::support::{AssertExt, quorate, read, scenario};

#[test]
fn link_contains_the_scenario_and_its_narration() {
    let path = scenario("vote-partition");
    let file = parse::scenario_file(read(&path).as_bytes()).unwrap();
    let command = ["link", &path, "--page", "https://quorate.example/"];
    let link = quorate(&command).assert().success().text();
    let fragment = link.strip_prefix("https://quorate.example/#s=").unwrap();
    let (run, narration) = fragment.trim_end().split_once("&narration=").unwrap();
    assert_eq!(permalink::decode(run), Ok(file.scenario()));
    assert_eq!(
        permalink::decode_narration(narration),
        Ok(Narration::from_file(&file))
    );
}
