//! Our model checker and stateright must find exactly the same state spaces.

use quorate_check::models::abd::Abd;
use quorate_check::models::paxos::Paxos;
use quorate_check::models::single_copy::SingleCopy;
use quorate_protocol_api::Protocol;

use super::counts::register_counts;
use super::stateright_adapter::counts;

fn check<P>(protocol: impl Fn(u8) -> P, sizes: &[(u8, u8)])
where
    P: Protocol<
            Timer = (),
            Message: Ord + Send + Sync,
            Durable: Send + Sync,
            Volatile: Send + Sync,
        > + Send
        + Sync,
{
    for &(servers, clients) in sizes {
        assert_eq!(
            register_counts(protocol(servers), clients),
            counts(protocol(servers), clients, 1),
            "{servers} servers, {clients} clients"
        );
    }
}

#[test]
fn state_counts_match_stateright() {
    let single_copy = |servers| SingleCopy { servers };
    check(
        single_copy,
        &[(1, 1), (1, 2), (1, 3), (2, 2), (2, 3), (4, 3)],
    );
    check(|servers| Abd { servers }, &[(1, 2), (2, 1), (2, 2), (3, 1)]);
    let paxos = |servers| Paxos { servers };
    check(paxos, &[(1, 2), (2, 2), (3, 1), (2, 3), (4, 1), (2, 4)]);
}
