//! Decides whether a join may create a new region. An unknown region name may be a typo in the
//! node's configuration.

use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{Code, Fault};

/// For this long after a cluster's creation, a join may create a region without consent. The
/// cluster is then being set up, often by a script whose tokens name no region.
const SETUP_MS: u64 = 24 * 3_600_000;
/// The region of a node whose configuration names none.
const UNNAMED: &str = "local";

/// Checks that a node may join the region `name`. A removed region needs the operator's consent. So
/// does a new one, if the setup is over or its name is [`UNNAMED`]. The operator consents by
/// creating a token for the region, which must still be unused and valid. The node may present a
/// different token: with `join_secret`, it fetches its own.
pub(super) fn check_consent(state: &MetaState, name: &str, now_ms: u64) -> Result<(), Fault> {
    let known = state.regions.iter().find(|region| region.name == name);
    let mut open = state.tokens.iter().filter(|token| !token.used);
    let created_ms = state.nodes.iter().map(|node| node.joined_ms).min();
    let is_setup = now_ms.saturating_sub(created_ms.unwrap_or(0)) < SETUP_MS;
    if known.map_or(is_setup && name != UNNAMED, |region| region.heir == 0)
        || open.any(|token| token.region == name && token.expires_ms > now_ms)
    {
        return Ok(());
    }
    let regions = state.regions.iter().filter(|region| region.heir == 0);
    let names: Vec<&str> = regions.map(|region| region.name.as_str()).collect();
    let detail = format!(
        "the cluster has no region {name:?}. Set `region` to one of {}, or allow the new one with `folkmoot token create --region {name}`",
        names.join(", ")
    );
    Err(Fault::new(Code::UnknownRegion, detail))
}

#[cfg(test)]
mod tests;
