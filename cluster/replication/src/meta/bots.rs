//! The bots: servers of applications that answer commands.

mod letters;

use folkmoot_wire::proto::{Bot, BotCommand, BotRecord, MetaState};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, limits, version};

use super::checks::supports;

/// Whether this bot fails the checks when lengths count in bytes, as in the command `set_bot`. It
/// then needs the newer command `set_long_bot`, which counts characters. The rule of `set_bot`
/// cannot change, because voters of all releases must apply it alike.
#[must_use]
pub fn is_long_bot(record: &BotRecord) -> bool {
    let bot = record.bot.as_ref();
    bot.is_some_and(|bot| check(bot, Unit::Bytes, |_| true).is_err())
}

/// Validates a bot before it is proposed. Only this check knows the letters of this build's version
/// of Unicode, on which the voters may not agree.
///
/// # Errors
/// `invalid` or `too_large`.
pub fn check_new_bot(record: &BotRecord) -> Result<(), Fault> {
    let bot = record.bot.clone().unwrap_or_default();
    check(&bot, Unit::Characters, letters::is_allowed)
}

/// Adds a bot, or replaces the bot with the same name, which then keeps its old secret. Returns 1
/// if the stored bot has the secret in `new`, and otherwise 0.
pub(super) fn set(state: &mut MetaState, new: BotRecord, unit: Unit) -> Result<u32, Fault> {
    let bot = new.bot.clone().unwrap_or_default();
    // Before version 18, apply checks the letters of commands, by Unicode 17. From then on, only
    // the proposer checks them.
    match supports(state, version::APPLY_18) {
        true => check(&bot, unit, |_| true)?,
        false => check(&bot, unit, letters::is_allowed_in_unicode_17)?,
    }
    if new.url.is_empty() || new.url.len() > limits::HOOK_URL_MAX || new.secret.is_empty() {
        let most = limits::HOOK_URL_MAX;
        let detail = format!("a bot needs a secret, and a URL of up to {most} bytes");
        return Err(Fault::new(Code::Invalid, detail));
    }
    if let Some(held) = state.bots.iter_mut().find(|held| is_named(held, &bot.name)) {
        (held.bot, held.url, held.by) = (new.bot, new.url, new.by);
        return Ok((held.secret == new.secret).into());
    }
    if state.bots.len() >= limits::BOTS_MAX {
        let most = limits::BOTS_MAX;
        let detail = format!("a cluster can have at most {most} bots: remove unused ones");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    state.bots.push(new);
    Ok(1)
}

/// Removes a bot.
pub(super) fn remove(state: &mut MetaState, name: &str) -> Result<u32, Fault> {
    let before = state.bots.len();
    state.bots.retain(|held| !is_named(held, name));
    match state.bots.len() < before {
        true => Ok(0),
        false => {
            let detail = format!("there is no bot with the name {name}");
            Err(Fault::new(Code::TargetNotFound, detail))
        }
    }
}

fn is_named(held: &BotRecord, name: &str) -> bool {
    held.bot.as_ref().is_some_and(|bot| bot.name == name)
}

/// Validates the name and the commands of a bot, and measures their lengths in `unit`. `fits`
/// says which characters the name of a command may have.
fn check(bot: &Bot, unit: Unit, fits: fn(char) -> bool) -> Result<(), Fault> {
    let invalid = |detail: String| Err(Fault::new(Code::Invalid, detail));
    // Log entries contain the bot's name in place of a nick, so it has the same limit.
    if !(1..=limits::NICK_MAX).contains(&unit.length(&bot.name)) {
        let most = limits::NICK_MAX;
        return invalid(format!("the name of a bot must have 1 to {most} {unit}"));
    }
    if !(1..=limits::BOT_COMMANDS).contains(&bot.commands.len()) {
        let most = limits::BOT_COMMANDS;
        return invalid(format!("a bot must have 1 to {most} commands"));
    }
    for (at, command) in bot.commands.iter().enumerate() {
        let BotCommand { name, hint } = command;
        let has_length = (1..=limits::COMMAND_NAME_MAX).contains(&unit.length(name));
        if !has_length || !name.chars().all(fits) {
            let most = limits::COMMAND_NAME_MAX;
            return invalid(format!(
                "the name of a command must have up to {most} {unit}: small letters, digits, `-` and `_`, without the slash"
            ));
        }
        if bot.commands[..at].iter().any(|other| other.name == *name) {
            return invalid(format!("the bot has two commands with the name {name}"));
        }
        if unit.length(hint) > limits::COMMAND_HINT_MAX {
            let most = limits::COMMAND_HINT_MAX;
            return invalid(format!("a hint can have at most {most} {unit}"));
        }
    }
    let size = |command: &BotCommand| command.name.len() + command.hint.len();
    let most = limits::BOT_COMMANDS_BYTES;
    if bot.commands.iter().map(size).sum::<usize>() > most {
        let detail = format!("the commands and hints of a bot can have {most} bytes together");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
