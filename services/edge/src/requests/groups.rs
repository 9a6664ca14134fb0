//! The user's list of groups, with unread counts, and the changes since the client's last session.
//! The shard leaders keep the list in the user's self group. The *self group* is a user's private
//! group for their own data. A group is *passive* in a session whose client does not have it open.
//! The client then gets only notices of its changes, with unread counts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::blocks::hide_mentions;
use folkmoot_actions::conversations::{
    Audience, Conversations, hidden_in_groups, list_page, missing_groups, unread_counts,
};
use folkmoot_ports::{Counts, HeadCounters, ReadState};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetUnread, GroupFilter, GroupInfo, GroupSummary, Groups, ListGroups, ListedValue, ThreadState,
    Unread, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ShardId, limits, version};
use tokio::time::{sleep, timeout};

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid, page_limit};
use super::changed_since::Token;
use super::last_messages::{add_last_messages, drop_entries_beyond_page};
use crate::session::Session;

/// Maximum number of groups in one reply, so that their heads and names fit into a frame.
const PAGE_GROUPS: usize = 100;
/// Maximum number of groups that a client can request by id in one `ListGroups`.
const NAMED_GROUPS: usize = 50;
/// Maximum number of groups that are read when a session begins. The client requests further groups
/// by page.
const GROUPS_MAX: usize = limits::PASSIVE_GROUPS_MAX;
/// Maximum number of rows of the list that are read when a session begins. Unlike [`GROUPS_MAX`],
/// it includes the rows of groups that the user has left recently.
const ROWS_MAX: usize = 5 * GROUPS_MAX;
/// The first and the longest pause between attempts to follow the user's list.
const RETRY: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(30));

/// A group in the user's list of groups, with the user's read state in it.
struct ListedGroup {
    group: GroupId,
    listed: ListedValue,
    /// The group's head and the user's read cursor. Empty if unknown, or if the user has left.
    standing: ReadState,
    /// Number of unread entries that the user has deleted for themselves only.
    deleted: u64,
}

impl ListedGroup {
    fn summary(self) -> GroupSummary {
        let unread = self.standing.unread().saturating_sub(self.deleted);
        let is_named = |thread: &&ThreadState| thread.named > thread.read;
        let edits = (self.standing.inbox.as_ref()).map_or(0, |inbox| inbox.unread_edits.len());
        GroupSummary {
            group: self.group.to_bytes(),
            joined: self.listed.joined(),
            name: self.listed.name,
            unread,
            at_all: self.standing.unread_at_all().min(unread),
            mentions: self.standing.mentions.min(unread) + edits as u64,
            edit_mentions: edits as u32,
            threads: self.standing.unread_threads().count() as u32,
            thread_mentions: self.standing.unread_threads().filter(is_named).count() as u32,
            head: self.standing.head,
            cursor: self.standing.cursor,
            listed: self.listed.listed,
            ..GroupSummary::default()
        }
    }

    /// Like [`Self::summary`], but lists and counts the mentions that the user has not read,
    /// wherever the read positions are.
    fn summary_with_mentions(self) -> GroupSummary {
        let unread = self.standing.unread().saturating_sub(self.deleted);
        let (mentions, at_all) = self.standing.mention_counts(unread);
        let unread_mentions = self.standing.unread_mentions().to_vec();
        let threads = unread_mentions.iter().map(|one| one.thread);
        let threads: BTreeSet<u64> = threads.filter(|root| *root > 0).collect();
        GroupSummary {
            mentions,
            at_all,
            thread_mentions: threads.len() as u32,
            edit_mentions: 0,
            unread_mentions,
            ..self.summary()
        }
    }
}

/// Reads these groups' rows in the user's list of groups. Groups without a row are left out.
async fn named_groups(
    session: &Session,
    groups: &[Bytes],
) -> Result<Vec<(GroupId, ListedValue)>, Fault> {
    check_count("groups", groups.len(), NAMED_GROUPS)?;
    let own = session.user.self_group();
    let mut listed = Vec::with_capacity(groups.len());
    for group in groups {
        let group = group_id(group)?;
        let row = session.port().row(own, RowKey::Listed(group)).await?;
        if let Some(row::Value::Listed(value)) = row.and_then(|row| row.value) {
            listed.push((group, value));
        }
    }
    Ok(listed)
}

/// Reads the user's list of groups, including those recently left, until it reaches [`GROUPS_MAX`]
/// or [`ROWS_MAX`]. Also returns whether there are more groups.
async fn whole_list(session: &Session) -> Result<(Vec<(GroupId, ListedValue)>, bool), Fault> {
    let (mut all, mut after, mut listed) = (Vec::new(), Bytes::new(), 0);
    loop {
        let (page, next) =
            list_page(session.port(), session.user, after, limits::PAGE_ROWS).await?;
        listed += page.iter().filter(|(_, value)| value.listed).count();
        all.extend(page);
        if next.is_empty() || listed >= GROUPS_MAX || all.len() >= ROWS_MAX {
            return Ok((all, !next.is_empty()));
        }
        after = next;
    }
}

/// Adds to each group its head and the user's stored cursor, as far as they are available. With
/// `with_threads`, also reads the state of the user's threads. Call [`correct_counts`] before a
/// client gets the result.
async fn with_read_states(
    session: &Session,
    groups: Vec<(GroupId, ListedValue)>,
    with_threads: bool,
) -> Vec<ListedGroup> {
    let listed = groups.iter().filter(|(_, listed)| listed.listed);
    let wanted: Vec<GroupId> = listed.map(|(group, _)| *group).collect();
    let cluster_port = session.port();
    let standings = match with_threads {
        true => cluster_port.inboxes(session.user, &wanted),
        false => cluster_port.read_states(session.user, &wanted),
    };
    let mut standings = standings.await.into_iter();
    let with_standing = |(group, listed): (GroupId, ListedValue)| {
        let standing = match listed.listed {
            true => standings.next().flatten().unwrap_or_default(),
            false => ReadState::default(),
        };
        ListedGroup {
            group,
            listed,
            standing,
            deleted: 0,
        }
    };
    groups.into_iter().map(with_standing).collect()
}

/// Corrects the stored counts for the newest cursors that this edge knows, for mentions by blocked
/// users, and for entries that the user has deleted.
async fn correct_counts(session: &Session, groups: &mut [ListedGroup]) {
    for one in groups.iter_mut().filter(|one| one.listed.listed) {
        one.standing = advance_cursor(session, &one.group, std::mem::take(&mut one.standing));
    }
    let states = groups
        .iter_mut()
        .map(|one| (one.group, &mut one.standing))
        .collect();
    Box::pin(hide_mentions(session.port(), session.user, states)).await;
    let has_mentions = |state: &ReadState| {
        (state.inbox.iter()).any(|of| !(of.unread_edits.is_empty() && of.unread.is_empty()))
    };
    let unread = groups
        .iter()
        .filter(|one| one.standing.unread() > 0 || has_mentions(&one.standing));
    let unread: Vec<GroupId> = unread.map(|one| one.group).collect();
    let hidden = hidden_in_groups(session.port(), session.user, &unread).await;
    for one in groups {
        if let Some(hidden) = hidden.get(&one.group) {
            one.deleted = one.standing.unread_among(hidden);
            one.standing.drop_mentions_in(hidden);
        }
    }
}

/// Advances the cursor in `state` to the newest position that this edge knows. Another device may
/// have read the group, and the home stores cursors a moment later: without this, a client that
/// asks because of the new count would get the old one.
pub(super) fn advance_cursor<H: HeadCounters>(
    session: &Session,
    group: &GroupId,
    mut state: ReadState<H>,
) -> ReadState<H> {
    let (core, fanout) = (&session.core, &session.core.fanout);
    if let Some(cursor) = core.paced_cursor(session.user, *group, state.cursor) {
        // This also clears the mentions, if the user has read everything.
        state.raise_cursor(cursor.count);
        state.cursor = Some(cursor);
    }
    if let Some(count) = fanout.cursor_count(&session.recipient, group) {
        state.raise_cursor(count);
    }
    state
}

fn shard_of(session: &Session, group: &GroupId) -> Option<ShardId> {
    session.port().home_of(group).map(|shard| shard.id)
}

/// Returns the highest head version in each shard, and reads the heads with lower versions again.
///
/// A token may name a version only if the client has received every change of that shard
/// up to this version. The heads are read one after the other, so that a group may have
/// changed after its head was read, and before another head showed a higher version. This
/// node applies the changes of a shard in order. Once it has shown the highest version, a
/// second read of the other heads therefore includes all changes up to it.
async fn read_versions(session: &Session, groups: &mut [ListedGroup]) -> BTreeMap<ShardId, u64> {
    let mut versions = BTreeMap::new();
    for one in groups.iter() {
        if let (Some(head), Some(shard)) = (&one.standing.head, shard_of(session, &one.group)) {
            let version = versions.entry(shard).or_insert(0);
            *version = head.version.max(*version);
        }
    }
    let is_older = |one: &&mut ListedGroup| {
        let version = shard_of(session, &one.group).and_then(|s| versions.get(&s));
        let head = one.standing.head.as_ref().zip(version);
        head.is_some_and(|(head, version)| head.version < *version)
    };
    let older: Vec<&mut ListedGroup> = groups.iter_mut().filter(is_older).collect();
    let wanted: Vec<GroupId> = older.iter().map(|one| one.group).collect();
    let standings = session.port().read_states(session.user, &wanted).await;
    for (one, standing) in older.into_iter().zip(standings) {
        one.standing = standing.unwrap_or_default();
    }
    for one in groups.iter() {
        if one.listed.listed
            && one.standing.head.is_none()
            && let Some(shard) = shard_of(session, &one.group)
        {
            // This head is unknown, so the token cannot name a version of its shard.
            versions.remove(&shard);
        }
    }
    versions
}

/// The first page of the groups that have changed since the token `since`. The client requests
/// further pages with `ListGroups`, and keeps the new token after the last one. Also registers
/// the listed groups as passive.
pub(crate) async fn changed_since(session: &Arc<Session>, since: &[u8]) -> Groups {
    let changed = timeout(limits::WELCOME_LIST, read_changed(session, since)).await;
    match changed.unwrap_or_else(|_| Err(Code::Deadline.into())) {
        Ok(groups) => groups,
        Err(fault) => {
            // The client keeps its groups and its token, and asks again later.
            tracing::info!(
                user = %session.user, %fault,
                "cannot read the user's list of groups: the client starts with its old list"
            );
            Groups {
                changed_since: Bytes::copy_from_slice(since),
                ..Groups::default()
            }
        }
    }
}

async fn read_changed(session: &Arc<Session>, since: &[u8]) -> Result<Groups, Fault> {
    let own = session.user.self_group();
    // Read the version before the list, so that the next token covers later changes of the list.
    let (list, collected) = match session.port().head(own).await {
        Ok(head) => head.map_or((0, 0), |head| (head.version, head.tombstones)),
        Err(fault) if fault.code == Code::NotFound => (0, 0),
        Err(fault) => return Err(fault),
    };
    let (mut groups, has_more) = whole_list(session).await?;
    // Count the withheld groups here, because the reply has only the groups that have changed.
    let outbound = &session.recipient.outbound;
    let withheld = groups
        .extract_if(.., |(group, _)| !outbound.shows(group))
        .filter(|(_, value)| value.listed)
        .count() as u32;
    let mut groups = with_read_states(session, groups, false).await;
    let shards = read_versions(session, &mut groups).await;
    correct_counts(session, &mut groups).await;
    for one in groups.iter().filter(|one| one.listed.listed) {
        let cursor = one.standing.cursor.as_ref();
        let read = cursor.map_or(0, |cursor| cursor.count);
        let count = one.standing.head.is_some().then_some(read);
        let (fanout, head) = (&session.core.fanout, one.standing.head.as_ref());
        fanout.add_passive(&session.recipient, one.group, head, count);
    }
    let list = remove_unlisted(session, list, groups.iter().map(|one| one.group)).await?;
    let own_version = &session.recipient.own_version;
    own_version.fetch_max(list, Ordering::Relaxed);
    let has_encrypted = outbound.shows_encrypted();
    let mut before =
        Token::decode(since, &session.user).filter(|token| token.has_encrypted == has_encrypted);
    if let Some(token) = &mut before {
        token.forget_undone(&shards);
        if token.list > list && is_undone(session, token.list).await {
            before = None;
        }
    }
    let has_changed = |one: &ListedGroup| {
        let shard = shard_of(session, &one.group);
        match (&before, &one.standing.head, shard) {
            (Some(before), Some(head), Some(shard)) if before.list == list => {
                before.has_changed(shard, head.version)
            }
            (Some(before), None, _) if before.list == list => one.listed.listed,
            // The list has changed, and its rows do not tell when. Include all listed groups,
            // and for a client with an older list also the removed ones.
            _ => one.listed.listed || !since.is_empty(),
        }
    };
    let mut changed: Vec<ListedGroup> = groups.into_iter().filter(has_changed).collect();
    let has_more = has_more || changed.len() > PAGE_GROUPS;
    changed.truncate(PAGE_GROUPS);
    let next = match changed.last() {
        Some(last) if has_more => last.group.to_bytes(),
        _ => Bytes::new(),
    };
    let token = Token {
        user: session.user,
        has_encrypted,
        list,
        shards,
    };
    // If tombstones of the list were collected since the client's last session, the client
    // can recognise removed groups only by their absence. The reply contains the whole list
    // in this case, because the list has changed.
    let whole = !since.is_empty() && before.is_none_or(|before| before.list < collected);
    Ok(Groups {
        groups: changed.into_iter().map(ListedGroup::summary).collect(),
        changed_since: token.encode(),
        next,
        whole,
        withheld,
        ..Groups::default()
    })
}

/// Whether the home confirms that the user's list of groups is older than `version`, which means
/// that an operator has restored a backup.
async fn is_undone(session: &Session, version: u64) -> bool {
    let confirmed = session.port().confirmed_head(session.user.self_group());
    let confirmed = timeout(limits::WELCOME_LIST / 2, confirmed).await;
    matches!(confirmed, Ok(Ok(Some(head))) if head.version < version)
}

/// The version of the user's list of groups.
pub(super) async fn list_version(session: &Session) -> Result<u64, Fault> {
    let head = session.port().head(session.user.self_group()).await?;
    Ok(head.map_or(0, |head| head.version))
}

/// Removes passive groups that are no longer listed, if the list has changed since `version`. A
/// user may lose access to a group just before the group becomes passive; the change of the list
/// then finds nothing to remove.
///
/// Returns `version`, or a lower one if a lagging replica has answered since. In that case, what
/// the caller has read in between may lack the later changes.
pub(super) async fn remove_unlisted(
    session: &Session,
    version: u64,
    groups: impl Iterator<Item = GroupId>,
) -> Result<u64, Fault> {
    if version == 0 {
        return Ok(0);
    }
    let now = list_version(session).await?;
    // A lagging replica may lack a group that the user has just joined.
    if now < version {
        tracing::debug!(user = %session.user, version, now, "the list of groups came from an older copy");
    }
    if now <= version {
        return Ok(now);
    }
    let (list, has_more) = whole_list(session).await?;
    let listed: BTreeSet<GroupId> = list
        .into_iter()
        .filter_map(|(group, listed)| listed.listed.then_some(group))
        .collect();
    for group in groups.filter(|group| !has_more && !listed.contains(group)) {
        let fanout = &session.core.fanout;
        fanout.remove_passive(&session.recipient, &group);
    }
    Ok(version)
}

/// Makes the node follow the user's self group during the session. The client then learns at once
/// when its user is added to a group, and the node learns at once when the application disables the
/// user.
pub(crate) async fn follow_own_list(session: &Arc<Session>) {
    let own = session.user.self_group();
    let subscription = until_done(|| session.core.subscriptions.subscribe(own)).await;
    if session.recipient.bumps && add_listed(session).await.is_err() {
        // Keep retrying: the `Welcome` may have lacked the list too, and then the session has no
        // passive groups.
        let retrying = Arc::clone(session);
        session.spawn(async move { until_done(|| add_listed(&retrying)).await });
    }
    // The session owns the subscription, so that no task has to hold it until the session ends.
    let _ = session.own_list.set(subscription);
}

/// Repeats `attempt` with growing pauses until it succeeds.
async fn until_done<T, F>(attempt: impl Fn() -> F) -> T
where
    F: Future<Output = Result<T, Fault>>,
{
    let mut pause = RETRY.0;
    loop {
        if let Ok(done) = attempt().await {
            return done;
        }
        sleep(pause).await;
        pause = (pause * 2).min(RETRY.1);
    }
}

/// Registers as passive each listed group that the session does not know yet.
async fn add_listed(session: &Session) -> Result<(), Fault> {
    let (fanout, recipient) = (&session.core.fanout, &session.recipient);
    for (group, listed) in whole_list(session).await?.0 {
        let is_known = recipient.groups.lock().passive.contains(&group);
        if listed.listed && !is_known {
            fanout.add_passive(recipient, group, None, None);
        }
    }
    Ok(())
}

/// Converts a page token into the row key after which the page begins.
fn page_after(page: &[u8]) -> Result<Bytes, Fault> {
    if page.is_empty() {
        return Ok(Bytes::new());
    }
    GroupId::from_slice(page)
        .map(|group| RowKey::Listed(group).to_bytes())
        .map_err(|_| invalid("page: use the token of the previous reply"))
}

impl Audience for Session {
    fn shows(&self, group: &GroupId) -> bool {
        self.recipient.outbound.shows(group)
    }

    fn with_newest_cursor(&self, group: &GroupId, state: ReadState<Counts>) -> ReadState<Counts> {
        advance_cursor(self, group, state)
    }
}

/// The user's conversations that match `filter`, or all of them without one.
fn matching<'a>(session: &'a Session, filter: Option<&GroupFilter>) -> Conversations<'a> {
    Conversations {
        cluster_port: session.port(),
        user: session.user,
        audience: session,
        most: session.core.most_listed(),
        filter: filter.cloned().unwrap_or_default(),
    }
}

/// The unread counts of up to [`limits::UNREAD_GROUPS`] groups. The count of a group is the
/// running count at its head minus the one at the user's cursor, without what is deleted.
pub(super) async fn get_unread(session: &Session, request: &GetUnread) -> Reply {
    if request.total {
        let list = matching(session, request.filter.as_ref());
        return Ok(Body::Unread(Unread {
            total: Some(list.unread_total().await?),
            ..Unread::default()
        }));
    }
    if request.filter.is_some() {
        return Err(invalid("filter: requires `total`"));
    }
    let mut after = page_after(&request.page)?;
    let (mut groups, mut next) = (Vec::new(), Bytes::new());
    while groups.len() < limits::UNREAD_GROUPS {
        let left = (limits::UNREAD_GROUPS - groups.len()) as u32;
        let limit = left.min(limits::PAGE_ROWS);
        let (page, more) = list_page(session.port(), session.user, after, limit).await?;
        groups.extend(page);
        next = match groups.last() {
            Some((last, _)) if !more.is_empty() => last.to_bytes(),
            _ => Bytes::new(),
        };
        if next.is_empty() {
            break;
        }
        after = more;
    }
    let listed = groups.iter().filter(|(_, value)| value.listed);
    let listed: Vec<GroupId> = listed.map(|(group, _)| *group).collect();
    let counts = session.port().counts(session.user, &listed).await;
    let mut unread = Unread {
        next,
        ..Unread::default()
    };
    let mut with_unread = Vec::new();
    for (group, known) in listed.iter().zip(counts) {
        let known = known.filter(|known| known.head.is_some());
        match known.map(|known| advance_cursor(session, group, known)) {
            None => unread.unknown.push(group.to_bytes()),
            Some(known) if known.unread() > 0 => with_unread.push((*group, known)),
            Some(_) => {}
        }
    }
    let cluster_port = session.port();
    unread.groups = unread_counts(cluster_port, session.user, &mut with_unread).await;
    unread.groups.retain(|count| count.unread > 0);
    Ok(Body::Unread(unread))
}

pub(super) async fn list_groups(session: &Session, request: &ListGroups) -> Reply {
    if request.only_deleted {
        check_count("groups", request.groups.len(), NAMED_GROUPS)?;
        return Box::pin(super::deleted_groups::find(session, &request.groups)).await;
    }
    let limit = page_limit(request.limit, PAGE_GROUPS as u32);
    if request.newest_first
        && let Some(page) = Box::pin(newest_first(session, request, limit)).await?
    {
        return Ok(Body::Groups(page));
    }
    if request.filter.is_some() {
        return Err(invalid("filter: requires `newest_first`"));
    }
    let (groups, mut next) = match request.groups.is_empty() {
        true => {
            let after = page_after(&request.page)?;
            let (groups, more) = list_page(session.port(), session.user, after, limit).await?;
            let next = match groups.last() {
                Some((last, _)) if !more.is_empty() => last.to_bytes(),
                _ => Bytes::new(),
            };
            (groups, next)
        }
        false => (named_groups(session, &request.groups).await?, Bytes::new()),
    };
    let listed: Vec<_> = groups
        .into_iter()
        .filter(|(_, value)| value.listed)
        .collect();
    let count = listed.len();
    let groups = summaries(session, request, listed).await;
    if let Some(last) = groups.last().filter(|_| groups.len() < count) {
        next = last.group.clone();
    }
    Ok(Body::Groups(Groups {
        groups,
        next,
        ..Groups::default()
    }))
}

/// Reads a page of the user's groups, sorted by their newest message. Returns `None` if the homes
/// cannot sort during an upgrade, and the caller must answer in the order of ids.
async fn newest_first(
    session: &Session,
    request: &ListGroups,
    limit: u32,
) -> Result<Option<Groups>, Fault> {
    if !request.groups.is_empty() {
        return Err(invalid("groups: not together with `newest_first`"));
    }
    let list = matching(session, request.filter.as_ref());
    let page = list.page(&request.page, limit).await?;
    // A home of an older release cannot sort. A client's own list must still have its groups.
    let is_upgrading = list.cluster_port.placement().state().apply_version < version::APPLY_18;
    let begins_own_list = request.filter.is_none() && request.page.is_empty();
    if is_upgrading && begins_own_list && !page.missing.is_empty() {
        return Ok(None);
    }
    let listed: Vec<_> = (page.conversations.iter())
        .map(|one| (one.group, one.listed.clone()))
        .collect();
    let groups = summaries(session, request, listed).await;
    Ok(Some(Groups {
        next: page.next(groups.len()),
        groups,
        newest_first: true,
        missing: missing_groups(list.cluster_port, &page.missing).map(Box::new),
        ..Groups::default()
    }))
}

/// Builds the summaries of as many `listed` groups as fit into a frame. Only a page of many groups
/// with long names and much data is too large. A request by id has fewer groups.
async fn summaries(
    session: &Session,
    request: &ListGroups,
    listed: Vec<(GroupId, ListedValue)>,
) -> Vec<GroupSummary> {
    let ids: Vec<GroupId> = listed.iter().map(|(group, _)| *group).collect();
    let with_threads = request.threads || request.unread_mentions;
    let mut groups = with_read_states(session, listed, with_threads).await;
    correct_counts(session, &mut groups).await;
    let summary = |one: ListedGroup| match request.unread_mentions {
        true => one.summary_with_mentions(),
        false => one.summary(),
    };
    let mut groups: Vec<GroupSummary> = groups.into_iter().map(summary).collect();
    if request.last_messages || request.newest_first {
        add_last_messages(session, &ids, &mut groups).await;
    }
    if !request.groups.is_empty() {
        drop_entries_beyond_page(&mut groups);
    }
    let mut bytes = 0;
    let fitting = groups.iter().take_while(|summary| {
        bytes += prost::Message::encoded_len(*summary);
        bytes <= limits::PAGE_BYTES
    });
    let fitting = fitting.count();
    groups.truncate(fitting.max(1));
    groups
}

pub(super) async fn get_group(session: &Session, group: &[u8]) -> Reply {
    let info = group_info(session, group_id(group)?).await?;
    Ok(Body::Group(info))
}

pub(super) async fn group_info(session: &Session, group: GroupId) -> Result<GroupInfo, Fault> {
    let viewer = session.viewer(group).await?;
    let placement = session.port().placement();
    let home = session
        .port()
        .home_of(&group)
        .and_then(|shard| placement.region_name(shard.region))
        .unwrap_or_default()
        .to_owned();
    Ok(GroupInfo {
        group: group.to_bytes(),
        value: Some(viewer.shown(session.group_value(group).await?)),
        head: Some(session.head(group).await?),
        home,
        cursor: match viewer.is_watcher() {
            true => None,
            false => session.own_cursor(group).await?,
        },
        me: viewer.member,
    })
}
