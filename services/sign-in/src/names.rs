//! The name that a person types. Others see it as typed, and its normalized form is the sign-in
//! name.

pub use folkmoot_actions::people::sign_in_name;
use folkmoot_wire::{limits, text};

use crate::refusal::Refusal;

/// Checks the name of a new account. Returns the name that others see, and the sign-in name.
pub(crate) fn check(name: &str) -> Result<(String, String), Refusal> {
    let (shown, plain) = (text::clean_name(name), sign_in_name(name));
    let most = limits::NICK_MAX;
    if plain.is_empty() || text::length(&shown) > most || text::length(&plain) > most {
        let why = format!("a name must have 1 to {most} characters");
        return Err(Refusal::BadName(why));
    }
    Ok((shown, plain))
}

#[cfg(test)]
mod tests;
