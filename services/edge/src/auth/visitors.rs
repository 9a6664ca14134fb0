//! The claim that makes a token a visitor's: it names groups to watch instead of a user.

use folkmoot_actions::watching::Visitor;
use folkmoot_wire::limits::live::VISITOR_GROUPS;
use folkmoot_wire::watching::check_group_key;
use folkmoot_wire::{Fault, GroupId};
use serde_json::Value;

use super::{malformed, shown};

pub(super) const CLAIM: &str = "folkmoot_watch";

/// The visitor whom these claims describe, or `None` if they describe a user.
pub(super) fn of_claims(claims: &Value, ends_ms: u64) -> Result<Option<Visitor>, Fault> {
    let named = match &claims[CLAIM] {
        Value::Null => return Ok(None),
        Value::Array(named) if (1..=VISITOR_GROUPS).contains(&named.len()) => named,
        _ => {
            return malformed(format!(
                "{CLAIM}: must be a list of 1 to {VISITOR_GROUPS} groups"
            ));
        }
    };
    // Refuse a token with both, which its issuer would mistake for one that can only watch.
    if !claims["sub"].is_null() {
        return malformed(format!("a token has either `sub` or `{CLAIM}`, not both"));
    }
    let mut visitor = Visitor {
        ends_ms,
        ..Visitor::default()
    };
    for one in named {
        let text = one.as_str().unwrap_or_default();
        match (text.strip_prefix("key:"), text.parse::<GroupId>()) {
            (Some(key), _) if check_group_key(key).is_ok() => visitor.keys.push(key.to_owned()),
            (_, Ok(group)) => visitor.groups.push(group),
            _ => {
                let found = shown(one);
                return malformed(format!(
                    "{CLAIM}: {found} is neither the id of a group nor `key:` and a key"
                ));
            }
        }
    }
    Ok(Some(visitor))
}
