//! Tests of the extensions to standard Python.

use quorate_python::value::{Val, str_value};

use super::Cluster;

pub const MAJORITY_WRITE: &str = "
class Node:
    def write(self, key, value):
        acks = 0
        for reply in ask(nodes).store(key, value):
            acks += 1
            if acks >= majority:
                return True

    def read(self, key):
        return self.disk.get(key)

    def store(self, key, value):
        self.disk[key] = value
        return True
";

fn write_args() -> Vec<Val> {
    vec![str_value("x"), Val::Int(4)]
}

#[test]
fn write_completes_only_with_a_majority() {
    let mut cluster = Cluster::start(MAJORITY_WRITE, 3);
    cluster.down = vec![1];
    cluster
        .call(1, "write", write_args())
        .call(3, "read", vec![str_value("x")]);
    assert_eq!(cluster.log, ["True", "4"]);
    cluster.down = vec![1, 2];
    cluster.call(1, "write", write_args());
    assert_eq!(cluster.log.len(), 2, "node 1 alone is not a majority");
}

/// Covers idioms that new users tried after reading only a short introduction.
#[test]
fn replies_can_be_used_as_a_list() {
    let program = "
class Node:
    def start(self):
        self.wishes = {1: 'tea', 2: 'coffee', 3: 'tea'}
    def wish(self):
        return self.wishes[self.id]
    def write(self, key, value):
        votes = ask(nodes, within=500).wish()
        print(max(votes), len(votes), votes.count('tea'), votes[0], 'coffee' in votes)
        decide('drink', max(votes, key=votes.count))
        lead(3)
        ask(others).wish()
        return len(votes) >= majority
";
    let mut cluster = Cluster::start(program, 3);
    cluster.call(1, "write", write_args());
    let expected = ["tea 3 2 tea True", "drink: tea", "1 leads 3", "True"];
    assert_eq!(cluster.log, expected);
    cluster.log.clear();
    cluster.down = vec![2];
    cluster.call(2, "write", write_args());
    assert_eq!(
        cluster.log[0], "tea 2 1 coffee True",
        "the call continues after the 500 ms timeout"
    );
}

#[test]
fn full_width_punctuation_is_accepted() {
    let program = "
class Node：
　　def write（self，键，value）：
　　　　票数 ＝ 0
　　　　if value ＞＝ 4 and 键 ！＝ “y”：
　　　　　　票数 += 1
　　　　print（“好的，“， f‘{票数}：{键}’）
　　　　return 【票数】[0] == 1
";
    let mut cluster = Cluster::start(program, 1);
    cluster.call(1, "write", write_args());
    assert_eq!(cluster.log, ["好的， 1：x", "True"]);
}
