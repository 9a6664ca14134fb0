//! Creates, shows, changes, dissolves and deletes groups.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use folkmoot_actions::profile::profile_content;
use folkmoot_actions::{commands, team};
use folkmoot_wire::entry::APPEND_GROUP_DATA;
use folkmoot_wire::proto::{
    self, Append, DeleteGroup, GroupDataBody, GroupFeature, GroupRules, GroupValue, Kind, SetOff,
    SettingsChange, SlowBody, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::clean_name;
use folkmoot_wire::{Code, Fault, GroupId, RegionId, Slot, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::{self, AppData};
use crate::arguments::{Body, DataChange, PathParams};
use crate::attempt::Attempt;
use crate::fields::{file_text, non_empty, user_text};
use crate::path_params::GroupPath;
use crate::{Api, Failure, Scope};

/// Index of the command that sets a new group's data, among the commands of the attempt. The joins
/// use the indexes from 1 on.
const DATA_INDEX: u64 = u64::MAX;
/// Index of the command that sets a new group's further settings, among the commands of the
/// attempt.
const SETTINGS_INDEX: u64 = u64::MAX - 1;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(create_group))
        .routes(routes!(open_direct_chat))
        .routes(routes!(get_group, change_group, dissolve_group))
        .routes(routes!(delete_group))
}

/// A feature that can be turned off in a group.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Feature {
    Polls = GroupFeature::Polls as isize,
    Packets = GroupFeature::Packets as isize,
    Notes = GroupFeature::Notes as isize,
    Stickers = GroupFeature::Stickers as isize,
    Timers = GroupFeature::Timers as isize,
    Threads = GroupFeature::Threads as isize,
    Scheduling = GroupFeature::Scheduling as isize,
    Files = GroupFeature::Files as isize,
}

impl Feature {
    const ALL: [Self; 8] = [
        Self::Polls,
        Self::Packets,
        Self::Notes,
        Self::Stickers,
        Self::Timers,
        Self::Threads,
        Self::Scheduling,
        Self::Files,
    ];
}

/// The members who may start a call. They also need the right to post.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Callers {
    Everybody = proto::Callers::Everybody as isize,
    Admins = proto::Callers::Admins as isize,
    Nobody = proto::Callers::Nobody as isize,
}

/// A group.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Group {
    /// The id of the group.
    id: String,
    /// The group key that you chose, or `null`. If an older Folkmoot release created the group, the
    /// field is `null` until you request `/v1/group-keys/{key}`.
    pub(crate) key: Option<String>,
    /// The id of the group's picture, or `null` if it has none. A new picture gets a new id.
    picture: Option<String>,
    /// The group is end-to-end encrypted: only members' devices can read and write messages.
    encrypted: bool,
    /// The group's home region.
    region: String,
    /// The jurisdiction (data residency zone) of `region`, or `null`.
    jurisdiction: Option<String>,
    name: String,
    topic: String,
    announcement: String,
    /// The user who owns the group. If it is `null`, only API keys have an owner's rights.
    owner: Option<String>,
    /// The `sub` of `owner`.
    owner_sub: Option<String>,
    /// The number of members.
    member_count: u32,
    /// Another name for `member_count`.
    members: u32,
    /// The member limit.
    member_cap: u32,
    /// Any user can join the group.
    open: bool,
    /// While the group is `open`, users and anonymous visitors can read it without joining.
    watchable: bool,
    /// Ordinary members can send signals with a `value` even in a group of over 200 members.
    members_send_values: bool,
    /// Members cannot see messages from before they joined.
    history_from_join: bool,
    /// Only admins can post, but members can reply in threads.
    admins_post: bool,
    /// All members can add other users, not only admins.
    members_add: bool,
    /// All members can pin messages, not only admins.
    members_pin: bool,
    /// Limits which members may start a voice or video call.
    callers: Callers,
    /// A thread's replies count as unread only for members who follow that thread.
    threads_apart: bool,
    /// The features that members cannot use.
    off: Vec<Feature>,
    /// For how many seconds after posting a member can edit a message. 0 means no limit.
    edit_within_seconds: u64,
    /// For how many seconds after posting a member can recall a message. 0 means no limit.
    recall_within_seconds: u64,
    /// The minimum number of seconds between a member's messages. 0 turns slow mode off.
    slow_mode_seconds: u64,
    /// The age in seconds at which messages are deleted, subject to the operator's retention
    /// policy. With 0, the group sets no age limit.
    keep_seconds: u64,
    /// The group keeps only this many of its newest messages. 0 means no limit.
    keep_messages: u64,
    /// The `seq` of each pinned message.
    pins: Vec<u64>,
    /// The group is dissolved: its members can read it, but nobody can change it.
    dissolved: bool,
    /// Your custom data about the group.
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewGroup {
    /// The name of the group, with at most 256 characters. If a group has no name, the title of its
    /// push notifications is the sender's name.
    #[serde(default)]
    #[schema(max_length = 256)]
    name: String,
    /// The user who owns the group. Without an owner, only API keys have an owner's rights.
    owner: Option<String>,
    /// Up to 100 members besides the owner. You can add more later.
    #[serde(default)]
    members: Vec<String>,
    /// Any user can join the group.
    #[serde(default)]
    open: bool,
    /// While the group is `open`, users and anonymous visitors can read it without joining.
    #[serde(default)]
    watchable: bool,
    /// Ordinary members can send signals with a `value` even in a group of over 200 members.
    #[serde(default)]
    members_send_values: bool,
    /// Members cannot see messages from before they joined.
    #[serde(default)]
    history_from_join: bool,
    /// A thread's replies count as unread only for members who follow that thread. Older clients
    /// cannot follow threads, so they show no unread replies.
    #[serde(default)]
    threads_apart: bool,
    /// The member limit: 500 by default, at most 1,000,000. If the limit is above 2,000, members
    /// see no join events.
    member_cap: Option<u32>,
    /// The group's home region. The default is the owner's region, or else the first member's.
    region: Option<String>,
    /// Your custom data (at most 1 KiB of JSON). It is stored before `members` are added.
    #[serde(default)]
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: DataChange,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewDirectChat {
    /// The two users. The first one is recorded as the chat's creator.
    #[schema(min_items = 2, max_items = 2)]
    members: Vec<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct DirectChat {
    /// The id of the chat. Use it wherever a request needs the id of a group.
    id: String,
}

/// A change of a group's settings. Missing fields stay as they are.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct GroupChange {
    /// The name of the group, with at most 256 characters.
    #[schema(min_length = 1, max_length = 256)]
    name: Option<String>,
    /// The topic of the group, with at most 1,024 characters.
    #[schema(max_length = 1024)]
    topic: Option<String>,
    /// The announcement of the group, with at most 16 KiB.
    announcement: Option<String>,
    /// Any user can join the group.
    open: Option<bool>,
    /// While the group is `open`, users and anonymous visitors can read it without joining.
    watchable: Option<bool>,
    /// Ordinary members can send signals with a `value` even in a group of over 200 members.
    members_send_values: Option<bool>,
    /// The member limit, from 1 to 1,000,000.
    #[schema(minimum = 1, maximum = 1000000)]
    member_cap: Option<u32>,
    /// Only admins can post, but members can reply in threads.
    admins_post: Option<bool>,
    /// All members can add other users, not only admins.
    members_add: Option<bool>,
    /// All members can pin messages, not only admins.
    members_pin: Option<bool>,
    /// Limits which members may start a voice or video call.
    callers: Option<Callers>,
    /// A thread's replies count as unread only for members who follow that thread. You cannot turn
    /// this setting off again.
    threads_apart: Option<bool>,
    /// Replaces the list of features that members cannot use. Your server can still use them.
    /// `packets` are red packets (gifts of money).
    off: Option<Vec<Feature>>,
    /// For how many seconds after posting a member can edit a message. 0 means no limit.
    #[schema(value_type = Option<u64>)]
    edit_within_seconds: Option<u32>,
    /// For how many seconds after posting a member can recall a message. 0 means no limit.
    #[schema(value_type = Option<u64>)]
    recall_within_seconds: Option<u32>,
    /// The minimum number of seconds between a member's messages. 0 turns slow mode off.
    #[schema(value_type = Option<u64>)]
    slow_mode_seconds: Option<u32>,
    /// The age in seconds at which messages are deleted, including existing ones. With 0, the group
    /// sets no age limit.
    #[schema(value_type = Option<u64>)]
    keep_seconds: Option<u32>,
    /// Keeps only this many of the newest messages. 0 means no limit.
    #[schema(value_type = Option<u64>)]
    keep_messages: Option<u32>,
    /// The `seq` of a message to pin.
    pin: Option<u64>,
    /// The `seq` of a message to unpin.
    unpin: Option<u64>,
    /// Replaces your custom data about the group (at most 1 KiB of JSON). `null` removes it.
    /// Members can read it, and admins can change it.
    #[serde(default)]
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: DataChange,
}

/// A checked request for a new group.
#[derive(Clone)]
pub(crate) struct GroupPlan {
    pub(crate) id: GroupId,
    /// The entry that creates the group.
    pub(crate) create: Append,
    data: Option<String>,
    settings: SettingsChange,
    members: Vec<UserId>,
}

/// Create a group
#[utoipa::path(
    post, path = "/v1/groups", request_body = NewGroup,
    params(("Idempotency-Key" = Option<String>, Header, description = "A retry with the same value creates no second group")),
    responses((status = 201, body = Group, description = "The new group")),
)]
async fn create_group(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Body(new): Body<NewGroup>,
) -> Result<(StatusCode, Json<Group>), Failure> {
    let plan = api.plan_group(&attempt, new).await?;
    let group = plan.id;
    api.commit(&attempt, group, plan.create.clone()).await?;
    api.complete_group(&attempt, group, plan).await?;
    Ok((StatusCode::CREATED, api.describe_group(group).await?))
}

/// Open the direct chat of two users
///
/// Creates the chat if it does not exist, even if the users' permissions or contact settings would
/// forbid it. If one user has blocked the other, the blocked user cannot write in the chat. The key
/// also needs the scopes `direct` and `as`.
#[utoipa::path(
    post, path = "/v1/direct-chats", request_body = NewDirectChat,
    responses((status = 200, body = DirectChat, description = "The new or existing chat")),
)]
async fn open_direct_chat(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Body(new): Body<NewDirectChat>,
) -> Result<Json<DirectChat>, Failure> {
    attempt.application.require(Scope::Direct)?;
    let not_two = || Failure::invalid("members: must be two different users");
    let [opener, peer] = new.members.as_slice() else {
        return Err(not_two());
    };
    let (opener, person) = api.enabled_user(&attempt.application, opener).await?;
    let peer = api.user(&attempt.application, peer).await?;
    if opener == peer {
        return Err(not_two());
    }
    let is_in_team = team::of(api.cluster_port.placement().state()).is_some();
    let create = Append {
        sender: opener.to_bytes(),
        sender_name: person.name,
        ..commands::create_direct(peer, is_in_team)
    };
    let group = GroupId::direct(&opener, &peer);
    match api.commit(&attempt, group, create).await {
        Err(fault) if fault.code != Code::AlreadyExists => Err(fault.into()),
        _ => Ok(Json(DirectChat {
            id: group.to_string(),
        })),
    }
}

/// Show a group
#[utoipa::path(
    get, path = "/v1/groups/{group}",
    params(GroupPath),
    responses((status = 200, body = Group, description = "The group")),
)]
async fn get_group(
    State(api): State<Arc<Api>>,
    PathParams(group): PathParams<String>,
) -> Result<Json<Group>, Failure> {
    api.describe_group(group_id(&group)?).await
}

/// Change the settings of a group
#[utoipa::path(
    patch, path = "/v1/groups/{group}", request_body = GroupChange,
    params(GroupPath),
    responses((status = 200, body = Group, description = "The changed group")),
)]
async fn change_group(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
    Body(change): Body<GroupChange>,
) -> Result<Json<Group>, Failure> {
    let group = group_id(&group)?;
    let slow = change.slow_mode_seconds;
    let data = change.data.checked()?;
    let held = api.group_value(group).await?;
    if change.threads_apart == Some(false) && held.threads_apart {
        return Err(Failure::invalid(
            "threads_apart: cannot be turned off again",
        ));
    }
    if let Some(off) = &change.off {
        let off = off.iter().map(|feature| *feature as i32).collect();
        api.propose(group, command::Op::SetOff(SetOff { off }))
            .await?;
    }
    // Set the data before the settings, so that they stay unchanged if the cluster cannot store
    // data yet.
    api.set_data(&attempt, 2, group, data).await?;
    let settings = settings(change, held.rules.unwrap_or_default());
    api.set_settings(&attempt, 0, group, settings).await?;
    if let Some(seconds) = slow {
        let body = SlowBody {
            interval_ms: u64::from(seconds) * 1_000,
            reason: String::new(),
        };
        let change = Append::with_body(Kind::Slow as i32, &body);
        // Use another index than the settings command: with an Idempotency-Key, both would
        // otherwise get the same id.
        api.commit_at(&attempt, 1, group, change).await?;
    }
    api.describe_group(group).await
}

/// Dissolve a group
///
/// The members can still read the group, but nobody can change it any longer. The group keeps its
/// messages and its group key. To remove those too, use `POST /v1/groups/{group}/delete`.
#[utoipa::path(
    delete, path = "/v1/groups/{group}",
    params(GroupPath),
    responses((status = 204, description = "The group is dissolved")),
)]
async fn dissolve_group(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
) -> Result<StatusCode, Failure> {
    api.commit(&attempt, group_id(&group)?, commands::dissolve())
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Delete a group with its messages
///
/// This cannot be undone. The group vanishes for its members and for this API, and a new group can
/// take its group key immediately. The nodes then remove the deleted group's messages and files,
/// unless a legal hold (an operator's order to preserve them) applies. You can delete a dissolved
/// group, but not a direct chat.
#[utoipa::path(
    post, path = "/v1/groups/{group}/delete",
    params(GroupPath),
    responses((status = 204, description = "The group is deleted, or was deleted before")),
)]
async fn delete_group(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
) -> Result<StatusCode, Failure> {
    let key_name = attempt.application.name;
    let delete = command::Op::DeleteGroup(DeleteGroup { key_name });
    api.propose(group_id(&group)?, delete).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Parses the id of a group. Records and self groups are reported as not found, because
/// applications have no access to them.
pub(crate) fn group_id(text: &str) -> Result<GroupId, Failure> {
    let group: Result<GroupId, _> = text.parse();
    match group {
        Ok(group) if group.self_user().is_none() && !group.is_record() => Ok(group),
        Ok(_) => Err(no_group()),
        Err(error) => Err(Failure::invalid(error.to_string())),
    }
}

fn no_group() -> Failure {
    Failure::new(Code::NotFound, "there is no such group")
}

pub(crate) fn new_id(home: RegionId, bytes: [u8; 32]) -> GroupId {
    let mut unique = [0; 11];
    unique.copy_from_slice(&bytes[2..13]);
    let slot = Slot(u16::from_be_bytes([bytes[0], bytes[1]]));
    GroupId::new(home, slot, unique)
}

fn settings(change: GroupChange, held: GroupRules) -> SettingsChange {
    let ms = |seconds: Option<u32>| seconds.map(|seconds| u64::from(seconds) * 1_000);
    let rules = GroupRules {
        admins_post: change.admins_post.unwrap_or(held.admins_post),
        members_add: change.members_add.unwrap_or(held.members_add),
        edit_within_ms: ms(change.edit_within_seconds).unwrap_or(held.edit_within_ms),
        recall_within_ms: ms(change.recall_within_seconds).unwrap_or(held.recall_within_ms),
    };
    SettingsChange {
        name: change.name.as_deref().map(clean_name),
        topic: change.topic,
        announcement: change.announcement,
        pin: change.pin.unwrap_or_default(),
        unpin: change.unpin.unwrap_or_default(),
        open: change.open,
        watchable: change.watchable,
        members_send_values: change.members_send_values,
        member_cap: change.member_cap,
        rules: (rules != held).then_some(rules),
        keep_ms: ms(change.keep_seconds),
        keep_messages: change.keep_messages.map(u64::from),
        threads_apart: change.threads_apart.unwrap_or_default(),
        members_pin: change.members_pin,
        callers: change.callers.map(|callers| callers as i32),
        ..SettingsChange::default()
    }
}

impl Api {
    /// Checks a request for a new group, and changes nothing.
    pub(crate) async fn plan_group(
        &self,
        attempt: &Attempt,
        new: NewGroup,
    ) -> Result<GroupPlan, Failure> {
        let data = new.data.checked()?.filter(|data| !data.is_empty());
        let owner = match &new.owner {
            Some(owner) => Some(self.user(&attempt.application, owner).await?),
            None => None,
        };
        let mut members = self.users(&attempt.application, &new.members).await?;
        members.retain(|member| Some(*member) != owner);
        let home = self.home(new.region.as_deref(), owner.or(members.first().copied()))?;
        let nick = match owner {
            Some(owner) => self.person(owner).await?.name,
            None => String::new(),
        };
        let mut create = commands::create_group(commands::NewGroup {
            name: &new.name,
            nick: &nick,
            member_cap: new.member_cap.unwrap_or_default(),
            history_from_join: new.history_from_join,
            open: new.open,
            threads_apart: new.threads_apart,
            in_team: false,
        })?;
        create.subject = owner.map(|owner| owner.to_bytes()).unwrap_or_default();
        Ok(GroupPlan {
            id: new_id(home, attempt.unique(self)),
            create,
            data,
            settings: SettingsChange {
                watchable: new.watchable.then_some(true),
                members_send_values: new.members_send_values.then_some(true),
                ..SettingsChange::default()
            },
            members,
        })
    }

    /// Applies the parts of the plan that the group's first entry does not cover: data, further
    /// settings and members. A retry changes nothing.
    pub(crate) async fn complete_group(
        &self,
        attempt: &Attempt,
        group: GroupId,
        plan: GroupPlan,
    ) -> Result<(), Failure> {
        self.set_data(attempt, DATA_INDEX, group, plan.data).await?;
        self.set_settings(attempt, SETTINGS_INDEX, group, plan.settings)
            .await?;
        let mut everybody = plan.members.clone();
        everybody.extend(UserId::from_slice(&plan.create.subject));
        self.copy_blocks(group, &everybody).await?;
        self.add(attempt, group, &plan.members).await
    }

    pub(crate) async fn set_settings(
        &self,
        attempt: &Attempt,
        index: u64,
        group: GroupId,
        settings: SettingsChange,
    ) -> Result<(), Fault> {
        if settings != SettingsChange::default() {
            let change = Append::of_settings(settings);
            self.commit_at(attempt, index, group, change).await?;
        }
        Ok(())
    }

    /// Replaces the data of a group. `None` changes nothing.
    async fn set_data(
        &self,
        attempt: &Attempt,
        index: u64,
        group: GroupId,
        data: Option<String>,
    ) -> Result<(), Fault> {
        if data.is_some() {
            let change = Append::with_body(APPEND_GROUP_DATA, &GroupDataBody { data });
            self.commit_at(attempt, index, group, change).await?;
        }
        Ok(())
    }

    /// Chooses the home of a new group: the region `name`, else the region of `user`, else the
    /// cluster's first region.
    fn home(&self, name: Option<&str>, user: Option<UserId>) -> Result<RegionId, Failure> {
        let placement = self.cluster_port.placement();
        if let Err(fault) = placement.check_not_removed(name.unwrap_or_default()) {
            return Err(Failure::new(fault.code, fault.detail));
        }
        let home = match (name, user) {
            (Some(name), _) => placement.region_id(name),
            (None, Some(user)) => Some(user.region()),
            // All nodes choose the same one, so that a repeated request creates no second group.
            (None, None) => {
                let first = placement.state().regions.first();
                first.map(|region| RegionId(region.id as u16))
            }
        };
        home.ok_or_else(|| {
            let message = format!("there is no region {}", name.unwrap_or_default());
            Failure::new(Code::UnknownRegion, message)
        })
    }

    /// Reads the row of a group. A deleted group is not found.
    pub(crate) async fn group_value(&self, group: GroupId) -> Result<GroupValue, Failure> {
        let value = self.stored_value(group).await?;
        (!value.deleted).then_some(value).ok_or_else(no_group)
    }

    /// Like [`Api::group_value`], for a request that writes: also refuses a dissolved group.
    pub(crate) async fn writable_group(&self, group: GroupId) -> Result<GroupValue, Failure> {
        let value = self.group_value(group).await?;
        (!value.dissolved).ok_or(Code::Dissolved)?;
        Ok(value)
    }

    /// Reads the row of a group, also of a deleted one.
    pub(crate) async fn stored_value(&self, group: GroupId) -> Result<GroupValue, Failure> {
        match self.cluster_port.row_at_home(group, RowKey::Group).await {
            Ok(Some(row)) => Ok(row.content().ok_or(Code::Internal)?),
            Ok(None) => Err(no_group()),
            Err(fault) if fault.code == Code::NotFound => Err(no_group()),
            Err(fault) => Err(fault.into()),
        }
    }

    async fn profile(&self, group: GroupId) -> Result<proto::GroupProfile, Fault> {
        let row = self
            .cluster_port
            .row_at_home(group, RowKey::Profile)
            .await?;
        let profile = row.and_then(|row| profile_content(&group, &row));
        Ok(profile.unwrap_or_default())
    }

    pub(crate) async fn describe_group(&self, group: GroupId) -> Result<Json<Group>, Failure> {
        let value = self.group_value(group).await?;
        let profile = self.profile(group).await?;
        let owner_sub = self.sub_of(&value.owner).await;
        let rules = value.rules.unwrap_or_default();
        let home = self.home_in(self.region_of(&group));
        Ok(Json(Group {
            id: group.to_string(),
            key: non_empty(&value.key),
            picture: file_text(&value.picture),
            encrypted: group.is_encrypted(),
            region: home.region,
            jurisdiction: home.jurisdiction,
            topic: profile.topic,
            announcement: profile.announcement,
            pins: profile.pins,
            callers: match value.callers() {
                proto::Callers::Everybody => Callers::Everybody,
                proto::Callers::Admins => Callers::Admins,
                proto::Callers::Nobody => Callers::Nobody,
            },
            name: value.name,
            owner: user_text(&value.owner),
            owner_sub,
            member_count: value.member_count,
            members: value.member_count,
            member_cap: value.member_cap,
            open: value.open,
            watchable: value.watchable,
            members_send_values: value.members_send_values,
            history_from_join: value.history_from_join,
            admins_post: rules.admins_post,
            members_add: rules.members_add,
            members_pin: value.members_pin,
            threads_apart: value.threads_apart,
            off: Feature::ALL
                .into_iter()
                .filter(|one| value.off.contains(&(*one as i32)))
                .collect(),
            edit_within_seconds: rules.edit_within_ms / 1_000,
            recall_within_seconds: rules.recall_within_ms / 1_000,
            slow_mode_seconds: value.slow_ms / 1_000,
            keep_seconds: value.keep_ms / 1_000,
            keep_messages: value.keep_messages,
            dissolved: value.dissolved,
            data: app_data::parse(&value.data),
        }))
    }
}
