//! The hooks: other systems that receive the events of groups.

use folkmoot_wire::hooks::OPTIONAL_KINDS;
use folkmoot_wire::limits::retention::HOOK_WAIT_MS;
use folkmoot_wire::proto::{ChangeHook, Hook, MetaState, SkipEvent};
use folkmoot_wire::{Code, Fault, GroupId, limits, version};

use super::checks::{check_supported, supports, too_many};
use super::creators::{Credential, named_groups};

/// The maximum number of kinds of a hook before [`version::APPLY_18`].
const EARLIER_KINDS_MAX: usize = 20;

/// Adds a hook, and returns its id. If a hook with the same secret exists, only returns its id.
pub(super) fn add(state: &mut MetaState, now: u64, mut hook: Hook) -> Result<u32, Fault> {
    // Before version 18, a hook has fewer kinds, and no settings for them. From then on, it has.
    let mut kinds_max = limits::HOOK_KINDS_MAX;
    if !supports(state, version::APPLY_18) {
        kinds_max = EARLIER_KINDS_MAX;
        (hook.unread_after_seconds, hook.small_group) = (0, 0);
    }
    let hooks = state.hooks.get_or_insert_default();
    let known = hooks.hooks.iter().find(|held| held.secret == hook.secret);
    if let Some(known) = known {
        return Ok(known.id);
    }
    if hook.secret.is_empty() || hook.url.is_empty() {
        return Err(Fault::new(Code::Invalid, "a hook has a URL and a secret"));
    }
    if hooks.hooks.len() >= limits::HOOKS_MAX {
        return Err(too_many(limits::HOOKS_MAX, "hooks"));
    }
    if hook.url.len() > limits::HOOK_URL_MAX
        || hook.kinds.len() > kinds_max
        || hook.groups.len() > limits::HOOK_GROUPS_MAX
    {
        let (url, groups) = (limits::HOOK_URL_MAX, limits::HOOK_GROUPS_MAX);
        let detail =
            format!("a hook can have a URL of {url} bytes, {kinds_max} kinds and {groups} groups");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    hooks.last += 1;
    hooks.hooks.push(Hook {
        id: hooks.last,
        created_ms: now,
        off: String::new(),
        ..hook
    });
    Ok(hooks.last)
}

/// Checks, before a hook is proposed, that all nodes know its kinds and settings. An older node
/// would skip such events while it leads a shard.
///
/// # Errors
/// `unavailable` during an upgrade.
pub fn check_hook_supported(state: &MetaState, hook: &Hook) -> Result<(), Fault> {
    let is_new = hook.small_group > 0 || OPTIONAL_KINDS.iter().any(|kind| hook.names(kind));
    if is_new && !supports(state, version::APPLY_18) {
        let detail = "some nodes do not know these kinds or settings of a hook yet: finish the upgrade first";
        return Err(Fault::new(Code::Unavailable, detail));
    }
    Ok(())
}

/// Removes a hook if `change.off` is empty, and otherwise switches it off. Returns its id.
pub(super) fn change(state: &mut MetaState, change: ChangeHook) -> Result<u32, Fault> {
    let hooks = state.hooks.get_or_insert_default();
    let Some(at) = hooks.hooks.iter().position(|hook| hook.id == change.id) else {
        return Err(no_hook(change.id));
    };
    match change.off.is_empty() {
        true => drop(hooks.hooks.remove(at)),
        false => hooks.hooks[at].off = change.off,
    }
    Ok(change.id)
}

/// Records that a hook must skip an event.
pub(super) fn skip(state: &mut MetaState, skip: SkipEvent) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    let event = skip.event.ok_or(Code::Invalid)?;
    let mut hooks = state.hooks.iter_mut().flat_map(|all| &mut all.hooks);
    let hook = hooks.find(|hook| hook.id == skip.hook);
    let skipped = &mut hook.ok_or_else(|| no_hook(skip.hook))?.skipped;
    if !skipped.contains(&event) {
        skipped.push(event);
    }
    if skipped.len() > limits::HOOK_SKIPPED_MAX {
        skipped.remove(0);
    }
    Ok(skip.hook)
}

/// The ids of the hooks that are paused.
pub(super) fn paused(state: &MetaState, now: u64) -> Vec<u32> {
    let hooks = state.hooks.iter().flat_map(|all| &all.hooks);
    let paused = hooks.filter(|hook| Credential::Hook(hook).pause(state, now).is_some());
    paused.map(|hook| hook.id).collect()
}

/// Records the current time in each hook whose pause has just ended. `before` lists the hooks that
/// were [`paused`] before the command.
pub(super) fn note_resumed(state: &mut MetaState, now: u64, before: &[u32]) {
    // Before version 18, a hook that resumes is not noted. From then on, it is.
    if before.is_empty() || !supports(state, version::APPLY_18) {
        return;
    }
    let after = paused(state, now);
    for hook in state.hooks.iter_mut().flat_map(|all| &mut all.hooks) {
        if before.contains(&hook.id) && !after.contains(&hook.id) {
            hook.resumed_ms = now;
        }
    }
}

/// Whether the undelivered events of a group must be kept, however old they are: one of its hooks
/// is paused, or has resumed so recently that it may still be catching up.
#[must_use]
pub fn is_held_for_hook(state: &MetaState, group: &GroupId, now_ms: u64) -> bool {
    let mut hooks = state.hooks.iter().flat_map(|all| &all.hooks);
    hooks.any(|hook| {
        let has_group = match hook.groups.is_empty() {
            true => !(group.is_record() || (hook.without_direct_chats && group.is_direct())),
            false => named_groups(hook).any(|named| named == *group),
        };
        let catches_up =
            hook.resumed_ms > 0 && now_ms.saturating_sub(hook.resumed_ms) < HOOK_WAIT_MS;
        let is_waiting = catches_up || Credential::Hook(hook).pause(state, now_ms).is_some();
        has_group && hook.off.is_empty() && is_waiting
    })
}

fn no_hook(id: u32) -> Fault {
    Fault::new(Code::NotFound, format!("there is no hook {id}"))
}
