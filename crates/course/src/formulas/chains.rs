//! What somebody can do to a chain of blocks who has a share of the work.

/// The chance that a payment is undone after so many blocks, its own included. The attacker has found `lead`
/// blocks before it pays, and never gives up.
///
/// While the others find `depth` blocks, it finds some: each block is its own with a chance of `share`. It
/// then needs one more than they have, and makes up for each block with a chance of share / rest.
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

/// The same as the white paper has it: the others take exactly as long as they do on average.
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

/// The part of all blocks that somebody gets who withholds his own. When both chains are as long, so many
/// (`connected`) of the others work on his.
pub fn selfish_mining(share: f64, connected: f64) -> f64 {
    let rest = 1.0 - share;
    if share >= rest {
        return 1.0;
    }
    let won = share * rest * rest * (4.0 * share + connected * (1.0 - 2.0 * share));
    let lost = share * share * share;
    (won - lost) / (1.0 - share * (1.0 + (2.0 - share) * share))
}
