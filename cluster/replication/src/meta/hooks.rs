//! The hooks: other systems that receive the events of groups.

use folkmoot_wire::proto::{ChangeHook, Hook, MetaState};
use folkmoot_wire::{Code, Fault, limits};

/// Adds a hook, and returns its id.
pub(super) fn add(state: &mut MetaState, now: u64, hook: Hook) -> Result<u32, Fault> {
    let hooks = state.hooks.get_or_insert_default();
    let known = hooks.hooks.iter().find(|held| held.secret == hook.secret);
    if let Some(known) = known {
        return Ok(known.id);
    }
    let too_large = |what: String| Err(Fault::new(Code::TooLarge, what));
    if hook.secret.is_empty() || hook.url.is_empty() {
        return Err(Fault::new(Code::Invalid, "a hook has a URL and a secret"));
    }
    if hooks.hooks.len() >= limits::HOOKS_MAX {
        let most = limits::HOOKS_MAX;
        return too_large(format!("a cluster can have at most {most} hooks"));
    }
    if hook.url.len() > limits::HOOK_URL_MAX
        || hook.kinds.len() > limits::HOOK_KINDS_MAX
        || hook.groups.len() > limits::HOOK_GROUPS_MAX
    {
        return too_large(format!(
            "a hook can have a URL of {} bytes, {} kinds and {} groups",
            limits::HOOK_URL_MAX,
            limits::HOOK_KINDS_MAX,
            limits::HOOK_GROUPS_MAX
        ));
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

/// Removes a hook, or switches it off.
pub(super) fn change(state: &mut MetaState, change: ChangeHook) -> Result<u32, Fault> {
    let hooks = state.hooks.get_or_insert_default();
    let Some(at) = hooks.hooks.iter().position(|hook| hook.id == change.id) else {
        let detail = format!("there is no hook {}", change.id);
        return Err(Fault::new(Code::NotFound, detail));
    };
    match change.off.is_empty() {
        true => drop(hooks.hooks.remove(at)),
        false => hooks.hooks[at].off = change.off,
    }
    Ok(change.id)
}
