//! The state machine of the meta shard, which stores what all nodes agree on about the cluster.
//!
//! The state is small and read often, so it is one value, and every node keeps a copy. As in other
//! shards, applying a command reads no clock: each command carries the time of its proposer.

mod api_keys;
mod bots;
pub mod ca_change;
mod challenges;
mod checks;
mod console_passkeys;
mod creator_roles;
pub mod creators;
pub mod group_lists;
mod hooks;
mod jurisdictions;
mod lost_users;
mod owner_link;
mod provider_roles;
mod providers;
mod removed_nodes;
mod removed_regions;
mod restored;
mod retention;
mod roles;
pub mod setting_creators;
pub mod shared_config;
mod splits;
mod team;
#[cfg(test)]
mod tests;
mod times;
pub mod upgrade;
mod voter_changes;

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{
    AddToken, DirectoryRange, InitCluster, JoinToken, MetaCommand, MetaOutcome, MetaState,
    NodeRecord, RegionRecord, RegisterNode, SetGoal, ShardRecord, SurvivalGoal,
};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, ShardId, limits};

use crate::placement::{FOUNDER, plan};
use checks::{check_supported, invalid, too_many};

pub use bots::{check_new_bot, is_long_bot};
pub use checks::{check_build, supports, voters_know_version_15};
pub use console_passkeys::console_passkeys;
pub use creator_roles::{has_token_ended, role_of_creator};
pub use creators::OWNER;
pub use hooks::{check_hook_supported, is_held_for_hook};
pub use jurisdictions::{confine_as_in, settle_again};
pub use lost_users::{id_in_lost_directory, lose_in_restore, loss_of, new_user_id};
pub use restored::{end_credentials_as_in, removed_creator};
pub use retention::PAUSED;
pub use roles::{check_mark, end_access_as_in, is_disabling, role_record};
pub use team::{ALL_KINDS, APPLICANT, BUILT_IN_KINDS, GUEST, MEMBER, NEARBY, PACKETS, UserRight};
pub use times::{
    OLD_WEBHOOK_REFUSED, OWNER_LEFT, OWNERS_SEARCHED, UPGRADED_TO_18, began_before_18,
    has_refused_old_webhook, upgraded_ms,
};

/// The key of the setting with the time of the last `restore --go-live`, in milliseconds
/// since 1970. The time only rises: a cluster that finds a later time in its backup concludes that
/// it has been replaced.
pub const LIVE_SINCE: &str = "backup_live_since";
/// Maximum number of nodes in a cluster. Removed nodes do not count.
pub const NODES_MAX: usize = 1_000;
/// Maximum number of regions in a cluster.
const REGIONS_MAX: usize = 200;
const TOKENS_MAX: usize = 1_000;
const SETTINGS_MAX: usize = 200;
/// Used and expired tokens are kept this long while there is room, so that nodes can distinguish
/// them from unknown ones.
const TOKEN_KEEP_MS: u64 = 24 * 3600 * 1000;

/// Applies one command. If it succeeds, `index` becomes the version of the state.
///
/// Each handler returns a number for [`MetaOutcome::node`]. It is usually the id of the node, shard
/// or hook concerned, or 0.
pub fn apply(state: &mut MetaState, index: u64, command: MetaCommand) -> MetaOutcome {
    let now = command.now_ms;
    let op = command
        .op
        .map(|op| creator_roles::without_newer_fields(state, op));
    let paused_hooks = hooks::paused(state, now);
    let result = match op {
        None => Err(Fault::new(
            Code::UnknownRequest,
            "the command has no operation",
        )),
        Some(Op::Init(init)) => self::init(state, now, init),
        Some(Op::Register(register)) => self::register(state, now, register),
        Some(Op::AddToken(AddToken { token })) => add_token(state, now, token),
        Some(Op::SetSetting(set)) => set_setting(state, set.setting),
        Some(Op::ReplaceSetting(replace)) => replace_setting(state, replace),
        Some(Op::ChangeConfig(change)) => shared_config::change(state, change),
        Some(Op::AddRegion(add)) => add_region(state, add.region),
        Some(Op::UpdateNode(update)) => update_node(state, update.node),
        Some(Op::SetGoal(set)) => set_goal(state, &set),
        Some(Op::SetJurisdiction(set)) => jurisdictions::set(state, &set),
        Some(Op::ConfirmSettled(settled)) => jurisdictions::confirm(state, &settled),
        Some(Op::BeginCaChange(last)) => ca_change::begin(state, last),
        Some(Op::TakeCaStep(taken)) => ca_change::take_step(state, taken),
        Some(Op::AddApiKey(add)) => api_keys::add(state, add.key),
        Some(Op::AddLimitedKey(key)) => api_keys::add_limited(state, now, key),
        Some(Op::SetRole(set)) => roles::set(state, now, set),
        Some(Op::MarkPerson(mark)) => roles::mark(state, now, &mark),
        Some(Op::SettleDisabling(user)) => roles::settle_disabling(state, &user),
        Some(Op::MarkSessions(mark)) => roles::mark_sessions(state, &mark),
        Some(Op::RequirePasskey(is_on)) => console_passkeys::require(state, is_on),
        Some(Op::AllowPasskey(allow)) => console_passkeys::allow(state, allow),
        Some(Op::RevokeApiKey(revoke)) => api_keys::revoke(state, &revoke.name),
        Some(Op::AdoptCredentials(adopt)) => creators::adopt(state, now, &adopt),
        Some(Op::MoveShard(to)) => voter_changes::start(state, to),
        Some(Op::SettleShard(settled)) => voter_changes::settle(state, &settled),
        Some(Op::DrainNode(drain)) => voter_changes::drain(state, &drain),
        Some(Op::RemoveNode(remove)) => voter_changes::remove(state, &remove),
        Some(Op::RemoveRegion(remove)) => removed_regions::remove(state, now, &remove),
        Some(Op::AdmitLostUsers(region)) => lost_users::admit(state, region),
        Some(Op::SplitShard(split)) => splits::start(state, &split),
        Some(Op::SettleSplit(settled)) => splits::settle(state, &settled),
        Some(Op::AddHook(hook)) => hooks::add(state, now, hook),
        Some(Op::ChangeHook(change)) => hooks::change(state, change),
        Some(Op::SkipEvent(skip)) => hooks::skip(state, skip),
        Some(Op::ChangeRetention(change)) => retention::change(state, now, change),
        Some(Op::SetBot(bot)) => bots::set(state, bot, Unit::Bytes),
        Some(Op::SetLongBot(bot)) => bots::set(state, bot, Unit::Characters),
        Some(Op::RemoveBot(name)) => bots::remove(state, &name),
        Some(Op::SetOwnerLink(link)) => owner_link::set(state, link),
        Some(Op::UseOwnerLink(used)) => owner_link::take(state, now, used),
        Some(Op::SetProvider(provider)) => providers::set(state, now, provider),
        Some(Op::RemoveProvider(name)) => providers::remove(state, now, &name),
        Some(Op::ClaimRole(claim)) => provider_roles::claim(state, now, claim),
        Some(Op::SetChallenge(challenge)) => challenges::set(state, now, challenge),
        Some(Op::SetTeam(team)) => team::set_team(state, team),
        Some(Op::SetKinds(kinds)) => team::set_kinds(state, kinds),
        Some(Op::RaiseApplyVersion(version)) => {
            providers::raise_apply_version(state, now, version);
            Ok(0)
        }
    };
    match result {
        Ok(node) => {
            ca_change::advance(state);
            hooks::note_resumed(state, now, &paused_hooks);
            state.version = index;
            MetaOutcome {
                version: index,
                node,
                ..MetaOutcome::default()
            }
        }
        Err(fault) => MetaOutcome {
            version: state.version,
            code: fault.code as u32,
            detail: fault.detail,
            ..MetaOutcome::default()
        },
    }
}

/// Creates the cluster with its first node and region, and returns the id of that node.
fn init(state: &mut MetaState, now: u64, init: InitCluster) -> Result<u32, Fault> {
    if !state.cluster.is_empty() {
        return Err(Fault::new(
            Code::AlreadyExists,
            "the cluster already exists",
        ));
    }
    let survive = (init.goal(), init.voters);
    let mut first = init
        .first
        .ok_or_else(|| invalid("the command does not name the first node"))?;
    if init.cluster.len() != 16 {
        return Err(invalid("the cluster id must have 16 bytes"));
    }
    // Build the complete state first, so that a refusal changes nothing.
    let mut made = MetaState {
        cluster: init.cluster,
        name: init.name,
        settings: init.settings,
        ca_certificate: init.ca_certificate,
        apply_version: init.apply_version,
        next_node: FOUNDER.0 + 1,
        next_shard: 1,
        next_region: 1,
        ..MetaState::default()
    };
    // Before version 18, a new cluster has no setting for the completion of group lists. From then
    // on, it begins with one.
    if supports(&made, folkmoot_wire::version::APPLY_18) {
        made.settings.push(group_lists::completion());
    }
    ensure_region(&mut made, &first.region, init.shards, survive)?;
    first.id = FOUNDER.0;
    first.joined_ms = now;
    made.nodes.push(first);
    made.shards.push(ShardRecord {
        id: ShardId::META.0,
        voters: vec![FOUNDER.0],
        generation: 1,
        ..ShardRecord::default()
    });
    create_ready_shards(&mut made);
    *state = made;
    Ok(FOUNDER.0)
}

/// Adds a node in exchange for a join token, and returns its id. A node whose public key is already
/// registered gets its existing id.
fn register(state: &mut MetaState, now: u64, register: RegisterNode) -> Result<u32, Fault> {
    let survive = (register.goal(), register.voters);
    let mut node = register
        .node
        .ok_or_else(|| invalid("the command does not name the node"))?;
    if let Some(known) = node_with_key(state, &register.public_key) {
        return Ok(known);
    }
    let token = state
        .tokens
        .iter()
        .find(|token| token.hash == register.token_hash)
        .ok_or(Code::JoinTokenUnknown)?;
    if token.used {
        return Err(Code::JoinTokenUsed.into());
    }
    if token.expires_ms <= now {
        return Err(Code::JoinTokenExpired.into());
    }
    if !creator_roles::is_still_owner(state, token.by.as_ref(), now) {
        let detail = "its maker is no longer an owner";
        return Err(Fault::new(Code::JoinTokenExpired, detail));
    }
    if !token.region.is_empty() && token.region != node.region {
        let detail = format!(
            "the token is for region {:?}: make one with `folkmoot token create --region {}`",
            token.region, node.region
        );
        return Err(Fault::new(Code::UnknownRegion, detail));
    }
    jurisdictions::check_joining(state, &node)?;
    let forgotten = removed_nodes::to_forget(state);
    if state.nodes.len() - forgotten.len() >= NODES_MAX {
        return Err(too_many(NODES_MAX, "nodes"));
    }
    let hash = register.token_hash;
    ensure_region(state, &node.region, register.shards, survive)?;
    for token in &mut state.tokens {
        token.used |= token.hash == hash;
    }
    state.nodes.retain(|node| !forgotten.contains(&node.id));
    node.id = state.next_node;
    node.joined_ms = now;
    node.left = false;
    node.has_ca = false;
    // An older voter would drop the fields `no_votes` and `temporary`. No node proposes them before
    // all voters know them.
    node.no_votes &= supports(state, folkmoot_wire::version::APPLY_16);
    node.temporary &= node.no_votes;
    if !voters_know_version_15(state) {
        // An older voter would drop the field `site`. The node announces its site later.
        node.site.clear();
    }
    node.apply_version = recorded_version(state, &node);
    node.public_key = register.public_key;
    state.next_node += 1;
    let id = node.id;
    state.nodes.push(node);
    create_ready_shards(state);
    Ok(id)
}

/// The apply version to store in a node's record: the one that the node reports, or 0 while the
/// meta shard is below apply version 18, which began to record it.
fn recorded_version(state: &MetaState, node: &NodeRecord) -> u32 {
    match supports(state, folkmoot_wire::version::APPLY_18) {
        true => node.apply_version,
        false => 0,
    }
}

fn node_with_key(state: &MetaState, key: &[u8]) -> Option<u32> {
    let known = |node: &&NodeRecord| !key.is_empty() && node.public_key == key;
    state.nodes.iter().find(known).map(|node| node.id)
}

/// Makes sure that the region `name` exists and is not removed. The other parameters apply only if
/// it has to be created.
fn ensure_region(
    state: &mut MetaState,
    name: &str,
    shards: u32,
    (goal, voters): (SurvivalGoal, u32),
) -> Result<(), Fault> {
    jurisdictions::check_return(state, name)?;
    if let Some(region) = state.regions.iter_mut().find(|region| region.name == name) {
        // A removed region gets its shards back with its first new node.
        region.heir = 0;
        return Ok(());
    }
    let region = RegionRecord {
        name: name.to_owned(),
        shards,
        voters,
        goal: goal.into(),
        ..RegionRecord::default()
    };
    add_region(state, Some(region)).map(drop)
}

fn add_region(state: &mut MetaState, region: Option<RegionRecord>) -> Result<u32, Fault> {
    let mut region = region.ok_or_else(|| invalid("the command does not name a region"))?;
    if region.name.is_empty() || region.name.len() > 64 {
        return Err(invalid("the name of a region must have 1 to 64 bytes"));
    }
    if state.regions.iter().any(|r| r.name == region.name) {
        let detail = format!("there is a region with the name {}", region.name);
        return Err(Fault::new(Code::AlreadyExists, detail));
    }
    if state.regions.len() >= REGIONS_MAX {
        return Err(too_many(REGIONS_MAX, "regions"));
    }
    if region.shards == 0 {
        region.shards = limits::SHARDS_PER_REGION;
    }
    if !region.shards.is_power_of_two() || region.shards > limits::SHARDS_PER_REGION_MAX {
        return Err(invalid(
            "the number of shards must be a power of two, at most 1024",
        ));
    }
    check_voters(region.voters)?;
    region.id = state.next_region;
    region.made = false;
    state.next_region += 1;
    state.regions.push(region);
    Ok(0)
}

fn check_voters(voters: u32) -> Result<(), Fault> {
    match voters {
        0 | 1 | 3 => Ok(()),
        _ => Err(invalid("a shard can have 1 or 3 voters")),
    }
}

/// Sets the survival goal of a region. The placement driver then moves the
/// voters.
fn set_goal(state: &mut MetaState, set: &SetGoal) -> Result<u32, Fault> {
    check_voters(set.voters)?;
    let region = state.regions.iter_mut().find(|r| r.name == set.region);
    let region = region.ok_or_else(|| {
        let detail = format!("region {} does not exist", set.region);
        Fault::new(Code::UnknownRegion, detail)
    })?;
    region.goal = set.goal;
    region.voters = set.voters;
    create_ready_shards(state);
    Ok(0)
}

/// Creates the shards of each region that has enough nodes for its voters.
fn create_ready_shards(state: &mut MetaState) {
    let MetaState {
        regions,
        nodes,
        shards,
        directory,
        next_shard,
        ..
    } = state;
    for region in regions.iter_mut().filter(|region| !region.made) {
        let here: Vec<u32> = nodes
            .iter()
            .filter(|node| node.region == region.name && !node.left && !node.no_votes)
            .map(|node| node.id)
            .collect();
        let first_voters = plan::initial_voters(region);
        if here.len() < first_voters as usize {
            continue;
        }
        let width = 65_536 / region.shards;
        let first = *next_shard;
        for i in 0..region.shards {
            let voters = (0..first_voters)
                .map(|k| here[((i + k) as usize) % here.len()])
                .collect();
            shards.push(ShardRecord {
                id: *next_shard,
                region: region.id,
                slot_from: i * width,
                slot_to: (i + 1) * width - 1,
                voters,
                generation: 1,
                ..ShardRecord::default()
            });
            *next_shard += 1;
        }
        region.made = true;
        if directory.is_empty() {
            *directory = spread_directory(first, region.shards);
        }
    }
}

/// Spreads the slots of the directory evenly over the shards of the first
/// region.
fn spread_directory(first: u32, shards: u32) -> Vec<DirectoryRange> {
    let parts = shards.min(limits::DIRECTORY_SLOTS);
    let width = limits::DIRECTORY_SLOTS / parts;
    (0..parts)
        .map(|i| DirectoryRange {
            from: i * width,
            to: (i + 1) * width - 1,
            shard: first + i,
        })
        .collect()
}

fn add_token(state: &mut MetaState, now: u64, token: Option<JoinToken>) -> Result<u32, Fault> {
    let token = token.ok_or_else(|| invalid("the command contains no token"))?;
    if token.hash.is_empty() {
        return Err(invalid("the token has no hash"));
    }
    if state.tokens.iter().any(|old| old.hash == token.hash) {
        // Adding a token again must not make a used token valid.
        return Ok(0);
    }
    state
        .tokens
        .retain(|old| old.expires_ms.saturating_add(TOKEN_KEEP_MS) > now);
    if state.tokens.len() >= TOKENS_MAX && voters_know_version_15(state) {
        let is_spent = |old: &JoinToken| old.used || old.expires_ms <= now;
        if let Some(oldest) = state.tokens.iter().position(is_spent) {
            state.tokens.remove(oldest);
        }
    }
    if state.tokens.len() >= TOKENS_MAX {
        return Err(too_many(TOKENS_MAX, "join tokens"));
    }
    state.tokens.push(token);
    Ok(0)
}

/// Like [`set_setting`], but refuses if the state has changed since the proposer read it. Also
/// records the creators of the moderation check and the backup, if the command names them.
fn replace_setting(
    state: &mut MetaState,
    replace: folkmoot_wire::proto::ReplaceSetting,
) -> Result<u32, Fault> {
    check_supported(state, folkmoot_wire::version::APPLY_16)?;
    let is_repeated = (replace.setting.as_ref()).is_some_and(|new| state.settings.contains(new));
    if state.version != replace.read_version && !is_repeated {
        let detail = "the cluster has changed meanwhile: try again";
        return Err(Fault::new(Code::Conflict, detail));
    }
    let outcome = set_setting(state, replace.setting)?;
    // Before version 18, the creators of the check and the backup are not recorded. From then on,
    // they are.
    if supports(state, folkmoot_wire::version::APPLY_18) {
        state.check_by = replace.check_by.or(state.check_by.take());
        state.backup_by = replace.backup_by.or(state.backup_by.take());
    }
    Ok(outcome)
}

fn set_setting(
    state: &mut MetaState,
    setting: Option<folkmoot_wire::proto::Setting>,
) -> Result<u32, Fault> {
    let setting = setting.ok_or_else(|| invalid("the command contains no setting"))?;
    // Before version 17, this time can also fall. From then on, it only rises.
    let only_rises = setting.key == LIVE_SINCE && supports(state, folkmoot_wire::version::APPLY_17);
    let time = |value: &str| value.parse::<u64>().unwrap_or(0);
    if let Some(held) = state.settings.iter_mut().find(|s| s.key == setting.key) {
        if !only_rises || time(&held.value) < time(&setting.value) {
            held.value = setting.value;
        }
    } else if state.settings.len() >= SETTINGS_MAX {
        return Err(too_many(SETTINGS_MAX, "settings"));
    } else {
        state.settings.push(setting);
    }
    Ok(0)
}

/// Updates the addresses and other settings of a node, but never its id, region
/// or key.
fn update_node(state: &mut MetaState, node: Option<NodeRecord>) -> Result<u32, Fault> {
    let node = node.ok_or_else(|| invalid("the command does not name a node"))?;
    // Before version 16, it is not recorded which nodes have the key of the CA. From then on, it
    // is.
    let knows_holders = supports(state, folkmoot_wire::version::APPLY_16);
    let apply_version = recorded_version(state, &node);
    let Some(held) = state.nodes.iter_mut().find(|held| held.id == node.id) else {
        return Err(invalid(format!("node {} does not exist", node.id)));
    };
    held.quic_addr = node.quic_addr;
    held.gossip_addr = node.gossip_addr;
    held.quic_name = node.quic_name;
    held.gossip_name = node.gossip_name;
    held.admin_addr = node.admin_addr;
    held.name = node.name;
    // Never undo a removal: a node announces its own copy of the record, which may be older than
    // its removal.
    held.left = node.left || (held.left && knows_holders);
    held.follows_all = node.follows_all;
    held.site = node.site;
    held.apply_version = apply_version;
    held.has_ca = node.has_ca && knows_holders;
    // A key that is set is never replaced. Nodes announce a key only when all replicas have this
    // rule: see `upgrade::must_wait`.
    if held.key_fingerprint.is_empty() {
        held.key_fingerprint = node.key_fingerprint;
    }
    if held.token_key.is_empty() {
        held.token_key = node.token_key;
    }
    Ok(held.id)
}
