//! Attacks on a proof-of-work chain by a miner with a given share of the hash rate.

/// Returns the probability that a payment with `depth` confirmations, counting its own block, is
/// reversed (Rosenfeld, 2014). The attacker pre-mines `lead` blocks and never gives up.
///
/// The number of blocks that the attacker finds while the honest miners find `depth` has a negative
/// binomial distribution. The attacker must then get one block ahead, and recovers each block of
/// the deficit with probability `share / (1 - share)`.
pub fn double_spend(share: f64, depth: u32, lead: u32) -> f64 {
    let rest = 1.0 - share;
    if share >= rest {
        return 1.0;
    }
    let mut finds = libm::pow(rest, depth.into());
    let mut fails = 0.0;
    for found in 0..=(depth - lead) {
        let behind = depth + 1 - lead - found;
        fails += finds * (1.0 - libm::pow(share / rest, behind.into()));
        finds *= share * f64::from(found + depth) / f64::from(found + 1);
    }
    (1.0 - fails).max(0.0)
}

/// Returns the double-spend probability as approximated in the Bitcoin white paper (Nakamoto,
/// 2008), which assumes that the honest blocks take exactly their expected time.
pub fn double_spend_by_poisson(share: f64, depth: u32) -> f64 {
    let rest = 1.0 - share;
    if share >= rest {
        return 1.0;
    }
    let expected = f64::from(depth) * share / rest;
    let mut finds = libm::exp(-expected);
    let mut fails = 0.0;
    for found in 0..=depth {
        let behind = depth - found;
        fails += finds * (1.0 - libm::pow(share / rest, behind.into()));
        finds *= expected / f64::from(found + 1);
    }
    (1.0 - fails).max(0.0)
}

/// Returns a selfish miner's share of the main chain's blocks (Eyal and Sirer, 2014).
///
/// `connected` is the fraction of honest miners that build on the attacker's block during a tie.
pub fn selfish_mining(share: f64, connected: f64) -> f64 {
    let rest = 1.0 - share;
    if share >= rest {
        return 1.0;
    }
    let won = share * rest * rest * (4.0 * share + connected * (1.0 - 2.0 * share));
    let lost = share * share * share;
    (won - lost) / (1.0 - share * (1.0 + (2.0 - share) * share))
}
