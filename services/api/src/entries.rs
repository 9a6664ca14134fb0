//! Reads the messages and the other entries of a group.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use bytes::Bytes;
use folkmoot_actions::all_messages;
use folkmoot_ports::LogRange;
use folkmoot_wire::entry::chosen_nick;
use folkmoot_wire::paging::{Pager, is_in_timeline};
use folkmoot_wire::proto::{
    Cipher, Content, EntryHeader, GetMessages, JoinBody, Kind, LogSlice, RenameBody, SealedEntry,
};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use prost::Message;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::{self, AppData};
use crate::arguments::{Params, PathParams, check_number, page_limit, parse_page};
use crate::fields::{non_empty, user_text};
use crate::files::File;
use crate::messages::only_text;
use crate::path_params::{GroupPath, MessagePath};
use crate::subs::Subs;
use crate::{Api, Application, Failure};

/// Maximum number of entries in a page.
const PAGE_MAX: u32 = limits::MESSAGES as u32;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(list_entries))
        .routes(routes!(get_entry))
        .routes(routes!(list_replies))
}

/// An entry in the log of a group: a message, or an event such as a join.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Entry {
    /// The entry's sequence number in the group.
    seq: u64,
    /// The kind of the entry, such as `message`, `action` (a `/me` message), `notice` (a system
    /// message), `join`, `leave` or `ban`.
    kind: String,
    /// The id of the user who caused the entry, or `null` if an application caused it.
    sender: Option<String>,
    /// The `sub` of `sender`.
    sub: Option<String>,
    /// The name that the sender (a user, an application or a bot) had when the entry was written.
    name: String,
    /// The name of the API key that wrote the entry, if any. It is set even if the request used
    /// `as`.
    key: Option<String>,
    /// The name of the webhook that posted the message. Apps show it after the sender's `name`.
    webhook: Option<String>,
    /// The user whom the entry is about, such as a banned one.
    subject: Option<String>,
    /// The `sub` of `subject`.
    subject_sub: Option<String>,
    /// The current text of a message, or the new name in a `join` or `rename`.
    text: String,
    /// The current `kind` that your application gave the message.
    content_kind: Option<String>,
    /// The current `data` of the message.
    #[schema(value_type = Option<BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
    /// The files of a message.
    files: Vec<File>,
    /// When the entry was made, in milliseconds since 1970.
    time_ms: u64,
    /// The message is encrypted. Nodes cannot read it, so it has no text, data or files here.
    encrypted: bool,
    /// The message was edited.
    edited: bool,
    /// The message was recalled.
    recalled: bool,
    /// The state of a streamed message: `writing`, `finished`, `stopped` or `interrupted`. In the
    /// state `writing`, `text` can lag ten seconds behind the writer.
    streaming: Option<String>,
    /// When the message disappears, in milliseconds since 1970. Lists omit the message after that
    /// time.
    disappears_ms: Option<u64>,
    /// The `seq` of the message to which this one replies.
    reply_to: Option<u64>,
    /// The `seq` of the thread's first message.
    thread: Option<u64>,
    /// This thread reply also appears in the group's main timeline.
    also_in_group: bool,
    /// The ids of the mentioned users.
    mentions: Vec<String>,
    /// The `sub` of each user in `mentions`, in the same order.
    mention_subs: Vec<Option<String>>,
}

/// A page of entries, the oldest one first.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EntryList {
    entries: Vec<Entry>,
    /// Pass this as `page` to get older entries, or newer ones if the request has `after`. The
    /// value also works as `before` or `after`. It is `null` on the last page.
    next: Option<u64>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct EntriesQuery {
    /// Returns the latest entries before this `seq`. By default, the page has the newest entries.
    before: Option<u64>,
    /// Returns the oldest entries after this `seq`. You cannot combine this with `before`.
    after: Option<u64>,
    /// The value of `next` in the previous answer to the same request.
    page: Option<String>,
    /// The page size, at most 100 entries. By default, a page has 50 messages plus up to 500 events
    /// between them. With `after`, the default is 50 entries in total. A page can be short even if
    /// more pages follow.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<u32>,
    /// If false, the list omits replies in threads, like the app's main timeline. The default is
    /// true.
    replies: Option<bool>,
    /// If false, the list omits events such as joins and leaves. The default is true.
    events: Option<bool>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct RepliesQuery {
    /// Returns the latest replies before this `seq`. By default, the page has the newest replies.
    before: Option<u64>,
    /// The value of `next` in the previous answer.
    page: Option<String>,
    /// The number of replies in the page, at most 100. The default is 50. A page can be short even
    /// if more pages follow.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<u32>,
}

/// An entry that applications may see.
pub(crate) struct VisibleEntry {
    pub(crate) header: EntryHeader,
    pub(crate) sealed: SealedEntry,
    /// The entry's latest edit or its recall, if it has one.
    change: Option<SealedEntry>,
}

impl VisibleEntry {
    pub(crate) fn is_recalled(&self) -> bool {
        headers(self.change.as_slice()).any(|(change, _)| change.kind() == Kind::Recall)
    }
}

/// List the messages and events of a group
///
/// Returns entries of the group's log: events, and messages in their latest version. One request
/// scans at most 5,000 entries, counting edits, so keep paging until `next` is `null`.
#[utoipa::path(
    get, path = "/v1/groups/{group}/messages",
    params(GroupPath, EntriesQuery),
    responses((status = 200, body = EntryList, description = "A page of entries")),
)]
async fn list_entries(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
    Params(mut query): Params<EntriesQuery>,
) -> Result<Json<EntryList>, Failure> {
    if query.before.is_some() && query.after.is_some() {
        return Err(Failure::invalid("use either `before` or `after`"));
    }
    // A page continues in the direction of the request.
    let start = match query.after {
        Some(_) => &mut query.after,
        None => &mut query.before,
    };
    *start = parse_page(query.page.as_deref())?.or(*start);
    check_number("before", query.before)?;
    check_number("after", query.after)?;
    let limit = page_limit(query.limit.unwrap_or(50), PAGE_MAX)?;
    let group = api.chat_to_read(&application, &group).await?;
    let (entries, next) = api.listed_entries(group, &query, limit).await?;
    let changes = api.changes(group, &entries).await?;
    let entries = api.describe_entries(&api.visible(&entries, changes)).await;
    Ok(Json(EntryList { entries, next }))
}

/// Show a message or an event
///
/// A recalled message has no content. An expired message returns 404.
#[utoipa::path(
    get, path = "/v1/groups/{group}/messages/{seq}",
    params(GroupPath, MessagePath),
    responses((status = 200, body = Entry, description = "The event, or the message's latest version")),
)]
async fn get_entry(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, seq)): PathParams<(String, u64)>,
) -> Result<Json<Entry>, Failure> {
    let group = api.chat_to_read(&application, &group).await?;
    let found = api.visible_entry(group, seq).await?;
    let entry = api.describe_entries(&[found]).await.pop();
    entry.map(Json).ok_or_else(no_message)
}

/// List the replies in a thread
///
/// The list omits the thread's first message. The replies remain if that message is recalled or
/// expires.
#[utoipa::path(
    get, path = "/v1/groups/{group}/messages/{seq}/replies",
    params(
        GroupPath,
        ("seq" = u64, Path, description = "The `seq` of the thread's first message"),
        RepliesQuery,
    ),
    responses((status = 200, body = EntryList, description = "A page of replies")),
)]
async fn list_replies(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, seq)): PathParams<(String, u64)>,
    Params(query): Params<RepliesQuery>,
) -> Result<Json<EntryList>, Failure> {
    check_number("seq", Some(seq))?;
    let before = parse_page(query.page.as_deref())?.or(query.before);
    check_number("before", before)?;
    let wanted = GetMessages {
        thread: seq,
        before: before.map_or(0, |before| before.max(1)),
        limit: page_limit(query.limit.unwrap_or(50), PAGE_MAX)?,
        ..GetMessages::default()
    };
    let group = api.chat_to_read(&application, &group).await?;
    // Read the root first, because that makes this node catch up: a hook can report a reply before
    // this node has received it.
    let root = api.visible_entry(group, seq).await;
    let found = api.cluster_port.messages(group, wanted, 0).await?;
    if found.entries.is_empty() && before.is_none() {
        root?;
    }
    let oldest = headers(&found.entries).next().map(|(header, _)| header.seq);
    let replies = api.visible(&found.entries, by_target(found.changes));
    Ok(Json(EntryList {
        entries: api.describe_entries(&replies).await,
        next: oldest.filter(|_| found.more),
    }))
}

fn no_message() -> Failure {
    Failure::new(Code::TargetNotFound, "there is no such message")
}

fn is_change(header: &EntryHeader) -> bool {
    matches!(header.kind(), Kind::Edit | Kind::Recall)
}

fn is_event(header: &EntryHeader) -> bool {
    !matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice)
}

fn has_timed_out(sealed: &SealedEntry, now_ms: u64) -> bool {
    sealed.erase_at_ms().is_some_and(|ms| ms <= now_ms)
}

/// Indexes edits and recalls by the seq of the message that they change.
fn by_target(changes: Vec<SealedEntry>) -> BTreeMap<u64, SealedEntry> {
    let with_target = |sealed: SealedEntry| Some((sealed.decode_header().ok()?.target, sealed));
    changes.into_iter().filter_map(with_target).collect()
}

/// Pairs each entry with its decoded header, and skips entries whose header cannot be decoded.
fn headers(entries: &[SealedEntry]) -> impl Iterator<Item = (EntryHeader, &SealedEntry)> {
    let entries = entries.iter();
    entries.filter_map(|entry| Some((entry.decode_header().ok()?, entry)))
}

/// The content of an entry; empty if it has none, or if users have encrypted it.
pub(crate) fn content_of(header: &EntryHeader, sealed: &SealedEntry) -> Content {
    if header.cipher() != Cipher::None {
        return Content::default();
    }
    let body = sealed.body.clone();
    let content = match header.kind() {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => Content::decode(body),
        Kind::Join => JoinBody::decode(body).map(|join| only_text(join.nick)),
        Kind::Rename => RenameBody::decode(body).map(|rename| only_text(rename.to)),
        _ => Ok(Content::default()),
    };
    content.unwrap_or_default()
}

/// Converts a log entry to the API's form. `change` is the message's latest edit or its recall.
pub(crate) fn entry(
    header: &EntryHeader,
    sealed: &SealedEntry,
    change: Option<&SealedEntry>,
    subs: &Subs,
) -> Entry {
    let change = change.and_then(|sealed| Some((sealed.decode_header().ok()?, sealed)));
    let changed_by = |kind| {
        change
            .as_ref()
            .is_some_and(|(change, _)| change.kind() == kind)
    };
    let latest = change.as_ref().map_or(header, |(change, _)| change);
    let streaming = latest.streaming().name().map(str::to_owned);
    let edited = changed_by(Kind::Edit) && streaming.is_none();
    let recalled = changed_by(Kind::Recall);
    let some = |seq: u64| (seq > 0).then_some(seq);
    let kind = header.kind().as_str_name().to_lowercase();
    let content = match &change {
        _ if recalled => Content::default(),
        Some((change, edit)) => {
            let mut content = content_of(change, edit);
            // An edit without files of its own keeps those of the message.
            if content.attachments.is_empty() {
                content.attachments = content_of(header, sealed).attachments;
            }
            content
        }
        None => content_of(header, sealed),
    };
    Entry {
        seq: header.seq,
        kind: kind.trim_start_matches("kind_").to_owned(),
        sender: user_text(&header.sender),
        sub: subs.of(&header.sender),
        subject_sub: subs.of(&header.subject),
        mention_subs: header.mentions.iter().map(|user| subs.of(user)).collect(),
        name: chosen_nick(header).to_owned(),
        key: non_empty(&header.key_name),
        webhook: non_empty(&header.webhook_name),
        subject: user_text(&header.subject),
        text: content.text,
        content_kind: non_empty(&content.kind),
        data: app_data::parse(&content.data),
        files: content.attachments.into_iter().map(File::from).collect(),
        time_ms: header.time_ms(),
        encrypted: header.cipher() != Cipher::None,
        edited,
        recalled,
        streaming,
        disappears_ms: some(header.erase_at_ms),
        reply_to: some(header.reply_to),
        thread: some(header.thread),
        also_in_group: header.also_in_group,
        mentions: header
            .mentions
            .iter()
            .filter_map(|user| user_text(user))
            .collect(),
    }
}

/// The users whose `sub` the descriptions of these entries need.
pub(crate) fn users_of(entries: &[VisibleEntry]) -> BTreeSet<Bytes> {
    let users = entries.iter().flat_map(|VisibleEntry { header, .. }| {
        [&header.sender, &header.subject]
            .into_iter()
            .chain(&header.mentions)
    });
    users.cloned().collect()
}

/// Converts entries to the API's form, with the `sub`s of their users from `subs`.
pub(crate) fn with_subs(entries: &[VisibleEntry], subs: &Subs) -> Vec<Entry> {
    let describe = |one: &VisibleEntry| entry(&one.header, &one.sealed, one.change.as_ref(), subs);
    entries.iter().map(describe).collect()
}

impl Api {
    /// Parses the id of a group whose messages a request reads, and checks that the group exists
    /// and the API key may read it. Logs the read, at a limited rate.
    pub(crate) async fn chat_to_read(
        &self,
        application: &Application,
        text: &str,
    ) -> Result<GroupId, Failure> {
        let group = self.chat(application, text).await?;
        self.group_value(group).await?;
        let reader = (application.name.clone(), group);
        if self.logged_reads.take(reader, Instant::now()).is_ok() {
            tracing::info!(key = application.name, %group, "an application reads the log of a group");
        }
        Ok(group)
    }

    /// Pairs the entries with their `changes`. Leaves out expired messages, and the edit and recall
    /// entries themselves, because edits contain former texts.
    pub(crate) fn visible(
        &self,
        entries: &[SealedEntry],
        mut changes: BTreeMap<u64, SealedEntry>,
    ) -> Vec<VisibleEntry> {
        let now_ms = self.cluster_port.wall_ms();
        let visible = headers(entries).filter_map(|(header, sealed)| {
            let change = changes.remove(&header.seq);
            // An erased message that has no recall entry was not recalled, so it expired a moment
            // ago.
            let has_expired =
                has_timed_out(sealed, now_ms) || (sealed.is_erased() && change.is_none());
            let sealed = sealed.clone();
            (!has_expired && !is_change(&header)).then_some(VisibleEntry {
                header,
                sealed,
                change,
            })
        });
        visible.collect()
    }

    pub(crate) async fn describe_entries(&self, entries: &[VisibleEntry]) -> Vec<Entry> {
        let subs = self.subs(users_of(entries)).await;
        with_subs(entries, &subs)
    }

    /// Reads one entry, with the latest edit or recall that the group's home knows.
    pub(crate) async fn visible_entry(
        &self,
        group: GroupId,
        seq: u64,
    ) -> Result<VisibleEntry, Failure> {
        let head = self.cluster_port.home_head(group).await?;
        self.entry_as_of(group, seq, head.unwrap_or_default().seq)
            .await
    }

    /// Reads the entry `seq`. Also requests the entry `newest`, which makes a lagging replica catch
    /// up first.
    async fn entry_as_of(
        &self,
        group: GroupId,
        seq: u64,
        newest: u64,
    ) -> Result<VisibleEntry, Failure> {
        check_number("seq", Some(seq))?;
        let found = all_messages(&*self.cluster_port, group, vec![seq, newest]).await?;
        let mut visible = self
            .visible(&found.entries, by_target(found.changes))
            .into_iter();
        visible
            .find(|one| one.header.seq == seq)
            .ok_or_else(no_message)
    }

    /// Returns the content that an edit must repeat to leave the message unchanged, and the seq of
    /// the entry (the message or its latest edit) that has this content.
    pub(crate) async fn content_to_keep(
        &self,
        group: GroupId,
        seq: u64,
    ) -> Result<(Content, u64), Failure> {
        let head = self.cluster_port.confirmed_head(group).await?;
        let message = self
            .entry_as_of(group, seq, head.unwrap_or_default().seq)
            .await?;
        if message.header.cipher() != Cipher::None {
            return Err(Failure::invalid(
                "the message is encrypted, so only a client can change a part of it",
            ));
        }
        Ok(match headers(message.change.as_slice()).next() {
            Some((header, change)) => (content_of(&header, change), header.seq),
            None => {
                let mut content = content_of(&message.header, &message.sealed);
                // An edit without files keeps those of the message.
                content.attachments.clear();
                (content, seq)
            }
        })
    }

    /// Reads the log until it has `limit` entries to list; edits and recalls are not listed. If
    /// more entries follow, also returns the last seq that it examined.
    async fn listed_entries(
        &self,
        group: GroupId,
        query: &EntriesQuery,
        limit: u32,
    ) -> Result<(Vec<SealedEntry>, Option<u64>), Fault> {
        let backward = query.after.is_none();
        let now_ms = self.cluster_port.wall_ms();
        // Events count towards the limit if the caller set `limit`, because it relies on that, or
        // reads forward, because it then wants every entry.
        let counts_events = query.limit.is_some() || !backward;
        let is_listed = |header: &EntryHeader| match query.replies {
            _ if query.events == Some(false) && is_event(header) => false,
            Some(false) => is_in_timeline(header),
            _ => !is_change(header) && header.kind() != Kind::Rekey,
        };
        let (mut pager, mut listed) = (Pager::for_messages(limit), Vec::new());
        let (mut next, mut bytes) = (query.after.or(query.before), 0);
        // Events that do not count towards `limit`.
        let mut events = 0;
        if matches!(query.before, Some(0 | 1)) {
            return Ok((listed, None));
        }
        while let Some(size) = pager
            .next_fetch()
            .filter(|_| bytes < limits::PAGE_BYTES && events < limits::live::PAGE_EVENTS)
        {
            let from = next.unwrap_or_default();
            let (after, before) = if backward { (0, from) } else { (from, 0) };
            let range = LogRange {
                limit: size,
                backward,
                ..LogRange::between(after, before)
            };
            let mut page = self.page(group, range).await?;
            if backward {
                page.entries.reverse();
            }
            let (before, mut examined) = (listed.len() - events, None);
            for (header, sealed) in headers(&page.entries) {
                if listed.len() - events == limit as usize || events == limits::live::PAGE_EVENTS {
                    break;
                }
                let unlisted = match (backward, query.replies) {
                    (false, _) => 0,
                    (true, Some(false)) => header.skippable,
                    (true, _) => header.skippable_edits,
                };
                examined = Some(header.seq.saturating_sub(unlisted));
                if is_listed(&header) && !has_timed_out(sealed, now_ms) {
                    bytes += sealed.body.len();
                    events += usize::from(!counts_events && is_event(&header));
                    listed.push(sealed.clone());
                }
            }
            pager.fetched(page.entries.len(), listed.len() - events - before);
            let head = page.head.unwrap_or_default();
            next = examined.filter(|seq| match backward {
                true => *seq > head.floor_seq() + 1,
                false => *seq < head.seq,
            });
            if next.is_none() {
                break;
            }
        }
        if backward {
            listed.reverse();
        }
        Ok((listed, next))
    }

    async fn page(&self, group: GroupId, range: LogRange) -> Result<LogSlice, Fault> {
        match self.cluster_port.log(group, range).await {
            Ok(page) => Ok(LogSlice::from(page)),
            // The application may be asking for entries after the newest one. That is an empty
            // page, not an error.
            Err(fault) if fault.code == Code::NotHere && range.after > 0 => {
                let head = self.cluster_port.home_head(group).await?;
                match head.is_none_or(|head| head.seq <= range.after) {
                    true => Ok(LogSlice::default()),
                    false => Err(fault),
                }
            }
            Err(fault) => Err(fault),
        }
    }

    /// Reads the latest edit or the recall of each message in `entries`, by the message's seq.
    async fn changes(
        &self,
        group: GroupId,
        entries: &[SealedEntry],
    ) -> Result<BTreeMap<u64, SealedEntry>, Fault> {
        let said = headers(entries).filter(|(header, _)| !is_event(header));
        let seqs: Vec<u64> = said.map(|(header, _)| header.seq).collect();
        let found = all_messages(&*self.cluster_port, group, seqs).await?;
        Ok(by_target(found.changes))
    }
}
