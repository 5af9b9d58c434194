//! Tests of cuts, message ordering, and the sampling of delay and loss.

use super::*;

fn node(n: u8) -> Endpoint {
    Endpoint::Node(NodeId(n))
}

fn network(settings: NetworkSettings) -> Network {
    Network::new(settings, 1, 5, 1)
}

#[test]
fn cut_affects_one_direction() {
    let mut net = network(NetworkSettings::default());
    net.set_cut(node(0), node(1), true);
    assert!(net.is_cut(node(0), node(1)) && !net.is_cut(node(1), node(0)));
    assert_eq!(net.faults().len(), 1);
    assert_eq!(net.reachable_sets()[0].len(), 4);
    net.heal();
    assert!(net.is_healthy());
}

#[test]
fn partition_yields_two_components() {
    let mut net = network(NetworkSettings::default());
    assert_eq!(net.components().len(), 1);
    for a in [3, 4] {
        for b in [0, 1, 2] {
            net.set_cut(node(a), node(b), true);
            net.set_cut(node(b), node(a), true);
        }
    }
    let sizes: Vec<u8> = net.components().iter().map(|nodes| nodes.len()).collect();
    assert_eq!(sizes, [3, 2]);
}

#[test]
fn fifo_network_preserves_send_order() {
    let mut net = network(NetworkSettings {
        reorder: false,
        ..Default::default()
    });
    let arrivals: Vec<Micros> = (0..50)
        .map(|i| net.transmit(node(0), node(1), Micros(i * 100)).due)
        .collect();
    assert!(arrivals.is_sorted_by(|a, b| a < b));
    let mut reordering = network(NetworkSettings::default());
    let arrivals: Vec<Micros> = (0..50)
        .map(|i| reordering.transmit(node(0), node(1), Micros(i * 100)).due)
        .collect();
    assert!(
        !arrivals.is_sorted(),
        "a reordering network lets messages overtake"
    );
}

#[test]
fn delay_depends_only_on_link_and_sequence_number() {
    let mut baseline = network(NetworkSettings::default());
    let mut other = network(NetworkSettings::default());
    for _ in 0..7 {
        other.transmit(node(2), node(3), Micros::ZERO);
    }
    other.set_cut(node(4), node(1), true);
    for _ in 0..20 {
        let now = Micros(5);
        assert_eq!(
            baseline.transmit(node(0), node(1), now),
            other.transmit(node(0), node(1), now)
        );
    }
}

#[test]
fn adding_client_does_not_affect_other_links() {
    for reorder in [true, false] {
        let settings = NetworkSettings {
            reorder,
            ..Default::default()
        };
        let mut baseline = network(settings);
        for i in 0..7 {
            baseline.transmit(node(2), node(3), Micros(i));
        }
        baseline.set_cut(node(4), node(1), true);
        let mut other = baseline.clone();
        other.add_client();
        for (from, to) in [(2, 3), (3, 2), (0, 4)] {
            let (from, to) = (node(from), node(to));
            assert_eq!(
                baseline.transmit(from, to, Micros(9)),
                other.transmit(from, to, Micros(9))
            );
        }
        assert_eq!(other.faults().len(), 1);
        let new = Endpoint::Client(ClientId(1));
        assert_eq!(other.transmit(node(0), new, Micros(9)).number, 0);
    }
}

#[test]
fn loss_and_duplication_match_configured_rates() {
    let mut net = network(NetworkSettings {
        loss_permille: 500,
        duplicate_permille: 100,
        ..Default::default()
    });
    let all: Vec<Transmission> = (0..10_000)
        .map(|_| net.transmit(node(0), node(1), Micros::ZERO))
        .collect();
    let lost = all.iter().filter(|transmission| transmission.lost).count();
    let duplicates = all
        .iter()
        .filter(|transmission| transmission.duplicate_due.is_some())
        .count();
    assert!((4_800..5_200).contains(&lost) && (900..1_100).contains(&duplicates));
    net.set_link_override(
        node(0),
        node(1),
        LinkOverride {
            loss_permille: Some(0),
            slow_percent: None,
        },
    );
    assert!((0..1_000).all(|_| !net.transmit(node(0), node(1), Micros::ZERO).lost));
    net.set_link_override(
        node(0),
        node(1),
        LinkOverride {
            loss_permille: Some(900),
            slow_percent: None,
        },
    );
    let lossy = |net: &mut Network| net.transmit(node(0), node(1), Micros::ZERO).lost;
    let lost = (0..1_000).filter(|_| lossy(&mut net)).count();
    assert!((860..940).contains(&lost), "lost {lost} of 1,000 messages");
}
