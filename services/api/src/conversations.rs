//! Lists the conversations of a user, the one with the newest message first.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{Extension, State};
use folkmoot_actions::conversations::{Audience, Conversations, Details, details, missing_groups};
use folkmoot_wire::limits::conversations::WAIT;
use folkmoot_wire::proto::{GroupFilter, MissingGroups, NotifyAbout, PersonValue, UnreadCount};
use folkmoot_wire::{GroupId, UserId};
use futures_util::future::join;
use futures_util::stream::{self, StreamExt};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::{self, AppData};
use crate::arguments::{PAGE_MAX, Params, PathParams, next_page, page_limit, page_start};
use crate::entries::{Entry, users_of, with_subs};
use crate::fields::{file_text, non_empty};
use crate::path_params::UserPath;
use crate::{Api, Application, Failure, Scope};

/// Number of users who are read at the same time.
const AT_ONCE: usize = 64;
/// How long a list still waits for its users, if a shard has used up its `WAIT`.
const WAIT_FOR_USERS: Duration = Duration::from_secs(1);

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(list_conversations))
        .routes(routes!(sum_unread))
}

/// A page of conversations, the one with the newest message first.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ConversationList {
    conversations: Vec<Conversation>,
    /// The conversations that could not be read, or `null` if the list is complete.
    missing: Option<MissingConversations>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

/// The conversations that were omitted because their home region is unreachable. They may or may
/// not match the filter.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct MissingConversations {
    /// The number of omitted conversations.
    count: u32,
    /// The home regions of the omitted conversations.
    regions: Vec<String>,
}

impl From<MissingGroups> for MissingConversations {
    fn from(MissingGroups { count, regions }: MissingGroups) -> Self {
        Self { count, regions }
    }
}

/// A group or a direct chat, as one of its members sees it.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Conversation {
    /// The id of the group.
    id: String,
    /// The group key that you chose, if any.
    key: Option<String>,
    /// The name of the group. It is empty for a direct chat, and for a group without a name.
    name: String,
    /// The id of the group's picture.
    picture: Option<String>,
    /// Your custom data about the group.
    #[schema(value_type = Option<BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
    /// The group is a direct chat of two users.
    direct: bool,
    /// The group is end-to-end encrypted: only members' devices can read and write messages.
    encrypted: bool,
    /// The group is dissolved: its members can read it, but nobody can change it.
    dissolved: bool,
    /// The number of members.
    member_count: u32,
    /// The other members. The list is empty if the group has more members than the setting
    /// `named_members`, which is 10 by default.
    others: Vec<ConversationMember>,
    /// When the newest message was sent, in milliseconds since 1970. If there is no message, this
    /// is when the user joined.
    active_ms: u64,
    /// The newest message that the user can see.
    last_message: Option<Entry>,
    /// The number of unread messages, excluding those that were recalled or that the user deleted.
    unread: u64,
    /// The number of unread mentions of the user and replies to the user. A mention can be unread
    /// in a message that the user has read, for example if an edit added it.
    mentions: u64,
    /// The number of unread messages that mention everybody.
    mentions_of_all: u64,
    /// The user has muted the conversation.
    muted: bool,
    /// The user has pinned the conversation.
    pinned: bool,
    /// The user has hidden the conversation.
    hidden: bool,
    /// Which messages notify the user: `default`, `all`, `mentions` or `nothing`.
    notify: String,
}

/// Another member of a conversation.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ConversationMember {
    /// The id of the user.
    id: String,
    /// The user's id in your application, or `null` if it is unknown or their home region is
    /// unreachable.
    sub: Option<String>,
    /// The user's current name or, if their home region is unreachable, their nickname in the
    /// group. It is `null` if the name is empty.
    name: Option<String>,
    /// The id of the user's picture, which `GET /v1/users/{user}/picture` downloads. A new picture
    /// gets a new id. The field is `null` if the user has no picture, or if their home region is
    /// unreachable.
    picture: Option<String>,
}

/// A user's unread counts, summed over all conversations that match the filter.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UnreadTotal {
    /// The number of unread messages.
    unread: u64,
    /// The number of unread mentions of the user and replies to the user.
    mentions: u64,
    /// The number of unread messages that mention everybody.
    mentions_of_all: u64,
    /// The number of conversations with unread messages.
    conversations: u32,
    /// The conversations that the sums leave out, or `null` if the sums are complete.
    missing: Option<MissingConversations>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ConversationsQuery {
    /// Selects conversations with (`true`) or without (`false`) unread messages.
    unread: Option<bool>,
    /// Selects conversations that the user has muted (`true`) or not (`false`).
    muted: Option<bool>,
    /// Selects conversations that the user has hidden (`true`) or not (`false`).
    hidden: Option<bool>,
    /// Selects conversations that the user has pinned (`true`) or not (`false`).
    pinned: Option<bool>,
    /// A JSON object, such as `{"state":"open"}`. Selects conversations whose `data` contains all
    /// these fields with the same values. The value `null` also matches a missing field.
    data: Option<String>,
    /// Selects the conversations that `user` shares with this other user: an id, or `sub:` followed
    /// by a `sub`.
    member: Option<String>,
    /// The value of `next` in the previous answer to the same request.
    page: Option<String>,
    /// The maximum page size, 100 items by default.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<u32>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct UnreadTotalQuery {
    /// Selects conversations that the user has muted (`true`) or not (`false`).
    muted: Option<bool>,
    /// Selects conversations that the user has hidden (`true`) or not (`false`).
    hidden: Option<bool>,
    /// Selects conversations that the user has pinned (`true`) or not (`false`).
    pinned: Option<bool>,
    /// A JSON object that filters by `data`, as in the list of conversations.
    data: Option<String>,
    /// Selects the conversations that `user` shares with this other user: an id, or `sub:` followed
    /// by a `sub`.
    member: Option<String>,
}

impl Audience for Application {
    fn shows(&self, group: &GroupId) -> bool {
        group.is_group() || (group.is_direct() && self.has(Scope::Direct))
    }
}

/// The conversations that a request asks about.
struct Selection<'a> {
    application: &'a Application,
    /// The conversations of the user in the parameter `member`, if the request has it.
    of_member: Option<BTreeSet<GroupId>>,
}

impl Audience for Selection<'_> {
    fn shows(&self, group: &GroupId) -> bool {
        match &self.of_member {
            Some(groups) => groups.contains(group),
            None => self.application.shows(group),
        }
    }
}

/// List the conversations of a user
///
/// The conversation with the newest message comes first. Further pages keep the order of the first
/// request, so no conversation is skipped or repeated when new messages arrive. The key also needs
/// the scope `as`, and the scope `direct` to include direct chats.
#[utoipa::path(
    get, path = "/v1/users/{user}/conversations",
    params(UserPath, ConversationsQuery),
    responses((status = 200, body = ConversationList, description = "A page of conversations")),
)]
async fn list_conversations(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    Params(query): Params<ConversationsQuery>,
) -> Result<Json<ConversationList>, Failure> {
    let limit = page_limit(query.limit.unwrap_or(PAGE_MAX), PAGE_MAX)?;
    let start = page_start(query.page.as_deref())?;
    let filter = GroupFilter {
        unread: query.unread,
        muted: query.muted,
        hidden: query.hidden,
        pinned: query.pinned,
        data: query.data.unwrap_or_default(),
    };
    let selection = api.selection(&application, query.member.as_deref()).await?;
    let list = api.conversations_of(&selection, &user, filter).await?;
    let (cluster_port, user) = (list.cluster_port, list.user);
    let reader = (application.name.clone(), user.self_group());
    if api.logged_reads.take(reader, Instant::now()).is_ok() {
        tracing::info!(key = application.name, %user, "an application reads the conversations of a user");
    }
    let begun = Instant::now();
    let page = list.page(&start, limit).await?;
    let groups: Vec<GroupId> = page.conversations.iter().map(|one| one.group).collect();
    let next = next_page(&page.next(groups.len()));
    let found = details(cluster_port, user, &groups, api.signals.named_members());
    let (found, (counts, _)) = join(found, api.unread_in(user, &groups)).await;
    let mut counts: BTreeMap<GroupId, UnreadCount> = (counts.into_iter())
        .map(|(group, count, _)| (group, count))
        .collect();
    let (mut rows, mut missing) = (Vec::new(), page.missing);
    for (group, details) in groups.into_iter().zip(found) {
        match details.zip(counts.remove(&group)) {
            Some((details, count)) => rows.push((group, details, count)),
            None => missing.push(group),
        }
    }
    let wait = WAIT.saturating_sub(begun.elapsed()).max(WAIT_FOR_USERS);
    Ok(Json(ConversationList {
        conversations: api.describe_conversations(rows, wait).await,
        missing: missing_groups(cluster_port, &missing).map(Into::into),
        next,
    }))
}

/// Add up the unread messages of a user
///
/// The key also needs the scope `as`, and the scope `direct` to include direct chats.
#[utoipa::path(
    get, path = "/v1/users/{user}/unread/total",
    params(UserPath, UnreadTotalQuery),
    responses((status = 200, body = UnreadTotal, description = "The sums")),
)]
async fn sum_unread(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    Params(query): Params<UnreadTotalQuery>,
) -> Result<Json<UnreadTotal>, Failure> {
    let filter = GroupFilter {
        unread: None,
        muted: query.muted,
        hidden: query.hidden,
        pinned: query.pinned,
        data: query.data.unwrap_or_default(),
    };
    let selection = api.selection(&application, query.member.as_deref()).await?;
    let list = api.conversations_of(&selection, &user, filter).await?;
    let total = list.unread_total().await?;
    Ok(Json(UnreadTotal {
        unread: total.unread,
        mentions: total.mentions,
        mentions_of_all: total.at_all,
        conversations: total.groups,
        missing: total.missing.map(Into::into),
    }))
}

impl Api {
    async fn selection<'a>(
        &self,
        application: &'a Application,
        member: Option<&str>,
    ) -> Result<Selection<'a>, Failure> {
        application.require(Scope::As)?;
        let mut selection = Selection {
            application,
            of_member: None,
        };
        if let Some(member) = member {
            let in_member = |failure: Failure| failure.in_field("member");
            let list = self.conversations_of(&selection, member, GroupFilter::default());
            let list = list.await.map_err(in_member)?;
            let listed = list.listed().await;
            let listed = listed.map_err(|fault| in_member(fault.into()))?;
            selection.of_member = Some(listed.into_keys().collect());
        }
        Ok(selection)
    }

    async fn conversations_of<'a>(
        &'a self,
        selection: &'a Selection<'a>,
        user: &str,
        filter: GroupFilter,
    ) -> Result<Conversations<'a>, Failure> {
        let user = self.user(selection.application, user).await?;
        Ok(Conversations {
            cluster_port: &*self.cluster_port,
            user,
            audience: selection,
            most: self.signals.listed_conversations(),
            filter,
        })
    }

    async fn describe_conversations(
        &self,
        rows: Vec<(GroupId, Details, UnreadCount)>,
        wait: Duration,
    ) -> Vec<Conversation> {
        let (mut users, mut messages, mut has_message) = (BTreeSet::new(), Vec::new(), Vec::new());
        for (_, details, _) in &rows {
            users.extend(details.others.keys().copied());
            let seq = details.last.as_ref().map_or(0, |last| last.seq);
            let changes = details.change.iter().map(|change| (seq, change.clone()));
            let visible = self.visible(details.entry.as_slice(), changes.collect());
            has_message.push(!visible.is_empty());
            messages.extend(visible);
        }
        let subs = self.subs_within(users_of(&messages), wait);
        let (people, subs) = join(self.people_within(users, wait), subs).await;
        let mut messages = with_subs(&messages, &subs).into_iter();
        let describe = |((group, details, count), has_message)| {
            let last = if has_message { messages.next() } else { None };
            conversation(group, details, count, last, &people)
        };
        rows.into_iter().zip(has_message).map(describe).collect()
    }

    /// Reads the `Person` rows of `users`. Leaves out those whose homes do not answer within
    /// `wait`.
    async fn people_within(
        &self,
        users: BTreeSet<UserId>,
        wait: Duration,
    ) -> BTreeMap<UserId, PersonValue> {
        let mut reads = Vec::new();
        for user in users {
            reads.push(async move { Some((user, self.person(user).await.ok()?)) });
        }
        let reads = stream::iter(reads).buffer_unordered(AT_ONCE);
        let people: Vec<_> = reads.take_until(sleep(wait)).collect().await;
        people.into_iter().flatten().collect()
    }
}

fn conversation(
    group: GroupId,
    details: Details,
    mut count: UnreadCount,
    last_message: Option<Entry>,
    people: &BTreeMap<UserId, PersonValue>,
) -> Conversation {
    let other = |(user, nick): (&UserId, &String)| {
        let person = people.get(user);
        ConversationMember {
            id: user.to_string(),
            sub: person.and_then(|person| non_empty(&person.sub)),
            name: non_empty(person.map_or(nick.as_str(), |person| person.name.as_str())),
            picture: person.and_then(|person| file_text(&person.picture)),
        }
    };
    if details.authority.waits_for_keys() {
        count = UnreadCount::default();
    }
    let (value, own) = (details.value, details.own);
    let notify = match own.notify() {
        NotifyAbout::Default => "default",
        NotifyAbout::All => "all",
        NotifyAbout::Mentions => "mentions",
        NotifyAbout::Nothing => "nothing",
    };
    Conversation {
        id: group.to_string(),
        key: non_empty(&value.key),
        name: details.name.unwrap_or(value.name),
        picture: file_text(&value.picture),
        data: app_data::parse(&value.data),
        direct: group.is_direct(),
        encrypted: group.is_encrypted(),
        dissolved: value.dissolved,
        member_count: value.member_count,
        others: details.others.iter().map(other).collect(),
        active_ms: details.active_ms,
        last_message,
        unread: count.unread,
        mentions: count.mentions,
        mentions_of_all: count.at_all,
        muted: own.muted,
        pinned: own.pinned,
        hidden: own.hidden,
        notify: notify.to_owned(),
    }
}
