//! Adds, lists and removes hooks: other systems that receive the events of groups.

use std::cmp::Reverse;

use axum::extract::Path;
use axum::{Extension, Json};
use folkmoot_audit::{Notes, without_path, without_secrets};
use folkmoot_node_core::node::Node;
use folkmoot_ops::api::connections::{
    AddedHook, EventToSkip, HookList, HookStatus, NewHook, RemovedHook, SkippedEvent, StuckDelivery,
};
use folkmoot_ports::PlacementPort;
use folkmoot_replication::meta::check_hook_supported;
use folkmoot_replication::meta::creators::{
    Credential, gets_direct_chats, named_groups, needs_owner,
};
use folkmoot_wire::hooks::UNREAD;
use folkmoot_wire::limits::hooks::{SMALL_GROUP_MAX, UNREAD_AFTER_MAX};
use folkmoot_wire::proto::{
    ChangeHook, ConsumerStatus, EventPlace, Hook, MetaState, SkipEvent, StuckEvent,
    meta_command::Op,
};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use futures_util::future::join_all;

use super::nodes::run;
use super::state::{AdminState, Answer};
use crate::access::{Caller, Right, creator_name};

/// Adds a hook. The secret that signs the hook's requests appears only in this response.
pub(super) async fn add(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(request): Json<NewHook>,
) -> Answer<AddedHook> {
    let NewHook {
        url,
        kinds,
        groups,
        direct_chats,
        unread_after_seconds,
        small_group,
    } = request;
    if direct_chats.is_some() && !groups.is_empty() {
        let detail = "direct_chats: is for a hook without groups";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let mut hook = admin.running.hooks.prepare(&url, kinds, &groups)?;
    hook.by = caller.as_creator(&admin.running);
    hook.without_direct_chats = groups.is_empty() && !direct_chats.unwrap_or(false);
    hook.unread_after_seconds = checked_setting(
        "unread_after_seconds",
        unread_after_seconds,
        UNREAD_AFTER_MAX,
    )?;
    hook.small_group = checked_setting("small_group", small_group, SMALL_GROUP_MAX)?;
    check_kinds(&hook)?;
    check_may_manage(&caller, &hook)?;
    let direct_chats = gets_direct_chats(&hook);
    let cluster = &admin.running.node.cluster;
    check_hook_supported(cluster.view.placement().state(), &hook)?;
    // Only HTTP requests are signed, so a stream needs no secret.
    let secret = hook.url.starts_with("http").then(|| hook.secret.clone());
    let added = cluster
        .cluster_port
        .change_cluster(Op::AddHook(hook))
        .await?;
    notes.target(added.node.to_string());
    Ok(Json(AddedHook {
        hook: added.node,
        secret,
        direct_chats,
    }))
}

/// Checks the range of a setting. Returns 0, which selects the default, if it is missing.
fn checked_setting(name: &str, value: Option<u32>, max: u32) -> Result<u32, Fault> {
    if value.is_some_and(|value| !(1..=max).contains(&value)) {
        let detail = format!("{name}: must be between 1 and {max}");
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(value.unwrap_or(0))
}

/// Checks that the kinds of a hook fit its other settings.
fn check_kinds(hook: &Hook) -> Result<(), Fault> {
    let detail = if hook.unread_after_seconds > 0 && !hook.names(UNREAD) {
        "unread_after_seconds: is for a hook with the kind `unread`"
    } else if hook.gets_users() && !hook.groups.is_empty() {
        "the kinds `block` and `user` belong to no group: add a hook without groups for them"
    } else {
        return Ok(());
    };
    Err(Fault::new(Code::Invalid, detail))
}

/// Checks that the caller may add, change, remove or test this hook. The rule is the same for all
/// four.
fn check_may_manage(caller: &Caller, hook: &Hook) -> Result<(), Fault> {
    if !needs_owner(hook) || caller.may(Right::ManageAccess) {
        return Ok(());
    }
    let detail = "only an owner may add, change or remove a hook that gets direct chats, blocks, changed users or a record, such as the audit log";
    Err(Fault::new(Code::Forbidden, detail))
}

/// The hook with this number, if the caller may manage it.
pub(super) fn managed<'a>(
    state: &'a MetaState,
    caller: &Caller,
    id: &str,
) -> Result<&'a Hook, Fault> {
    let mut hooks = state.hooks.iter().flat_map(|all| &all.hooks);
    let hook = hooks.find(|hook| id.parse() == Ok(hook.id));
    let hook = hook.ok_or_else(|| no_hook(id))?;
    check_may_manage(caller, hook).map(|()| hook)
}

/// Returns the URL of a hook or a bot as the caller may see it. Many services keep their secret in
/// the path, so only callers who can replace a hook see the path.
pub(super) fn shown_url(caller: &Caller, url: &str) -> String {
    match caller.require_route(Right::OperateCluster, Some("hook.add")) {
        Ok(()) => without_secrets(url),
        Err(_) => without_path(url),
    }
}

pub(super) async fn remove(
    admin: AdminState,
    caller: Caller,
    Path(hook): Path<String>,
) -> Answer<RemovedHook> {
    // An owner can also remove a hook that this node does not know yet.
    if !caller.may(Right::ManageAccess) {
        let placement = admin.running.placement();
        managed(placement.state(), &caller, &hook)?;
    }
    let id = hook.parse().map_err(|_| no_hook(&hook))?;
    let off = String::new();
    run(&admin, Op::ChangeHook(ChangeHook { id, off })).await?;
    Ok(Json(RemovedHook {
        hook: id,
        removed: true,
    }))
}

fn no_hook(hook: &str) -> Fault {
    let detail = format!("there is no hook {hook}: see `folkmoot hook ls`");
    Fault::new(Code::NotFound, detail)
}

/// Skips an event whose delivery is stuck. The request names the event's seq, so a retry cannot
/// skip another event.
pub(super) async fn skip(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
    Json(EventToSkip { group, seq }): Json<EventToSkip>,
) -> Answer<SkippedEvent> {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let hook = managed(placement.state(), &caller, &id)?;
    let group: GroupId = group.parse().map_err(|_| {
        let detail = format!("{group} is not the id of a group: see `folkmoot hook ls`");
        Fault::new(Code::Invalid, detail)
    })?;
    let progress = Progress::of_cluster(node).await;
    let event = Some(progress.event_to_skip(hook, group, seq)?);
    run(
        &admin,
        Op::SkipEvent(SkipEvent {
            hook: hook.id,
            event,
        }),
    )
    .await?;
    Ok(Json(SkippedEvent {
        hook: hook.id,
        group: group.to_string(),
        seq,
        skipped: true,
    }))
}

pub(super) async fn list(admin: AdminState, caller: Caller) -> Json<HookList> {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let progress = Progress::of_cluster(node).await;
    let now = node.cluster.wall_ms();
    let state = placement.state();
    let hooks = state.hooks.iter().flat_map(|hooks| &hooks.hooks);
    let status = |hook: &Hook| {
        let shards = progress.of_hook(hook.id).collect();
        view(&caller, state, hook, shards, now)
    };
    let hooks = hooks.map(status).collect();
    Json(HookList {
        hooks,
        silent_nodes: progress.silent_nodes,
    })
}

/// What the nodes report about their deliveries.
struct Progress {
    consumers: Vec<ConsumerStatus>,
    /// The number of nodes that have not answered.
    silent_nodes: usize,
}

impl Progress {
    async fn of_cluster(node: &Node) -> Self {
        let placement = node.cluster.view.placement();
        let asked = placement.nodes().map(|(id, _)| node.cluster.status_of(id));
        let answers = join_all(asked).await;
        let silent_nodes = answers.len() - answers.iter().flatten().count();
        let consumers = answers
            .into_iter()
            .flatten()
            .flat_map(|status| status.consumers);
        Self {
            consumers: consumers.collect(),
            silent_nodes,
        }
    }

    fn of_hook(&self, hook: u32) -> impl Iterator<Item = &ConsumerStatus> {
        self.consumers
            .iter()
            .filter(move |one| one.consumer == hook)
    }

    fn event_to_skip(&self, hook: &Hook, group: GroupId, seq: u64) -> Result<EventPlace, Fault> {
        let stuck = self.of_hook(hook.id).flat_map(|one| &one.stuck);
        let mut events = stuck.flat_map(|one| &one.event).chain(&hook.skipped);
        let event = events.find(|event| event.seq == seq && event.group == group.to_bytes());
        event.cloned().ok_or_else(|| match self.silent_nodes {
            0 => {
                let detail = format!("event {seq} of {group} is not among the stuck ones that `folkmoot hook ls` lists, and only those can be skipped");
                Fault::new(Code::NotFound, detail)
            }
            _ => {
                let detail = "this event is not stuck at the nodes that have answered, but some have not: see `folkmoot node ls`";
                Fault::new(Code::Unavailable, detail)
            }
        })
    }
}

/// Describes a hook as the caller may see it. `shards` has the delivery status of the hook in each
/// shard, and `now` is in milliseconds since 1970.
pub(super) fn view(
    caller: &Caller,
    state: &MetaState,
    hook: &Hook,
    shards: Vec<&ConsumerStatus>,
    now: u64,
) -> HookStatus {
    let behind = shards.iter().map(|one| one.behind_ms).filter(|ms| *ms > 0);
    let paused = Credential::Hook(hook).check(state, now).err();
    // Show no errors for a paused hook: its events are only queued, and the receiver has refused
    // none of them.
    let tried = if paused.is_some() { &[] } else { &shards[..] };
    let error = tried.iter().find(|one| !one.error.is_empty());
    let mut stuck: Vec<_> = tried.iter().flat_map(|one| &one.stuck).collect();
    stuck.sort_by_key(|one| Reverse(one.attempts));
    stuck.truncate(limits::HOOK_STUCK_LISTED);
    let error = error.map(|one| &one.error);
    HookStatus {
        hook: hook.id,
        url: shown_url(caller, &hook.url),
        kinds: hook.kinds.clone(),
        unread_after_seconds: hook.unread_after(),
        small_group: hook.small_group_max(),
        made_by: creator_name(hook.by.as_ref()),
        groups: named_groups(hook).map(|group| group.to_string()).collect(),
        direct_chats: gets_direct_chats(hook),
        state: match paused {
            _ if !hook.off.is_empty() => format!("off: {}", hook.off),
            Some(fault) => format!("paused: {}", fault.detail),
            None => "on".to_owned(),
        },
        waiting: shards.iter().map(|one| one.waiting).sum(),
        behind_seconds: behind.min().map_or(0, |ms| now.saturating_sub(ms) / 1_000),
        error: error.or(stuck.first().map(|one| &one.error)).cloned(),
        stuck_groups: tried.iter().map(|one| one.stuck_groups).sum(),
        stuck: stuck
            .into_iter()
            .filter_map(|one| stuck_view(caller, one))
            .collect(),
    }
}

fn stuck_view(caller: &Caller, stuck: &StuckEvent) -> Option<StuckDelivery> {
    let event = stuck.event.as_ref()?;
    let group = GroupId::from_slice(&event.group).ok()?;
    // The id of a direct chat tells who writes to whom, and a self group has a user's blocks.
    if (group.is_direct() || group.self_user().is_some()) && !caller.may(Right::ManageAccess) {
        return None;
    }
    Some(StuckDelivery {
        group: group.to_string(),
        seq: event.seq,
        attempts: stuck.attempts,
        waiting: stuck.waiting,
        error: stuck.error.clone(),
    })
}

#[cfg(test)]
mod tests;
