//! Friends, friend requests and blocked users. They are rows in the user's self group.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::consent::is_friend;
use folkmoot_actions::kinds;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ContactState, ContactValue, Contacts, GetContacts, Row, SetCard, SetContact, UpdateContact,
    command,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::text::{check_length, clean_name};
use folkmoot_wire::{Code, Fault, UserId, limits};
use prost::Message;
use tokio::time::{Instant, sleep};

use super::answer::Reply;
use super::arguments::{invalid, too_soon, user_id};
use super::create::exists;
use super::people::person;
use crate::fanout::contact;
use crate::session::Session;
use crate::session::rights::no_such_user;

/// Maximum number of contacts in one reply. A reply also ends after `PAGE_BYTES`, so that it fits
/// into a frame.
const PAGE_CONTACTS: u32 = 300;
const PAGE_BYTES: usize = limits::CLIENT_FRAME_MAX / 2;
/// Maximum number of checks whether this node follows the user's self group, and the interval
/// between them.
const FOLLOWED: (u32, Duration) = (100, Duration::from_millis(30));
/// Changes from this many milliseconds before `GetContacts.since` are sent again, because the
/// clocks of two homes can differ, and contacts can change between two pages.
const REPEATED_MS: u64 = 60_000;

/// Changes the user's relation to another user: friendship, remark or block.
pub(super) async fn update(session: &Arc<Session>, request: UpdateContact) -> Reply {
    let user = user_id(&request.user)?;
    if user == session.user {
        return Err(invalid("user: nobody is their own contact"));
    }
    let text = text("text", &request.text, limits::GREETING_MAX)?;
    let remark = request.remark.as_deref();
    let remark = remark
        .map(|remark| text_line("remark", remark))
        .transpose()?;
    let cluster_port = session.port();
    session.require_known_region(user)?;
    if request.friend == Some(true) {
        may_ask(session, user).await?;
    }
    let own = session.user.self_group();
    let (mut blocked, mut turn) = (request.blocked, None);
    if blocked.is_some() {
        turn = Some(session.block_order.lock().await);
        // A repetition would get a new timestamp, and so cause another event for hooks.
        if blocked == stored_block(session, user).await {
            blocked = None;
        }
    }
    let set = command::Op::SetContact(SetContact {
        user: user.to_bytes(),
        hlc: cluster_port.stamp()?.as_u64(),
        wants: request.friend,
        text,
        name: session.recipient.name.lock().clone(),
        remark,
        blocked,
        decline: request.decline,
    });
    session.change_own(set).await?;
    drop(turn);
    let now = cluster_port.row_at_home(own, RowKey::Contact(user)).await?;
    let now = now
        .and_then(Row::content::<ContactValue>)
        .unwrap_or_default();
    Ok(Body::Contacts(Contacts {
        contacts: vec![contact(user, &now)],
        ..Contacts::default()
    }))
}

/// Whether the session's user blocks `user`. `None` if the home cannot confirm it now.
async fn stored_block(session: &Session, user: UserId) -> Option<bool> {
    let (own, key) = (session.user.self_group(), RowKey::Contact(user));
    let row = session.port().confirmed_row(own, key).await.ok()?;
    let stored = row.and_then(Row::content::<ContactValue>);
    Some(stored.is_some_and(|stored| stored.blocked))
}

/// Trims a text and checks its length. `field` names it in the error.
pub(super) fn text(field: &str, text: &str, max: usize) -> Result<String, Fault> {
    let text = text.trim();
    check_length(field, text, max)?;
    Ok(text.to_owned())
}

/// Cleans and checks a name-like text: it has no control characters, and at most the length of a
/// nick. `field` names it in the error.
pub(super) fn text_line(field: &str, line: &str) -> Result<String, Fault> {
    match line.chars().any(char::is_control) {
        true => Err(invalid(format!(
            "{field}: control characters are not allowed"
        ))),
        false => text(field, &clean_name(line), limits::NICK_MAX),
    }
}

/// Checks the limits of the session's user, who sends or accepts a friend request.
async fn may_ask(session: &Session, user: UserId) -> Result<(), Fault> {
    let cluster_port = session.port();
    let own = session.user.self_group();
    let known = cluster_port.row(own, RowKey::Contact(user)).await;
    let known = match known {
        Err(fault) if fault.code != Code::NotFound => return Err(fault),
        known => known
            .ok()
            .flatten()
            .and_then(Row::content::<ContactValue>)
            .unwrap_or_default(),
    };
    if is_friend(&known) {
        return Ok(());
    }
    let asks = known.theirs.is_some_and(|theirs| theirs.wants);
    if !asks {
        session
            .quota
            .may_look_up(Instant::now())
            .map_err(too_soon)?;
        if !exists(cluster_port, user).await?
            || kinds::person(cluster_port, user).await?.erased_ms > 0
        {
            return Err(no_such_user());
        }
        session.require_reach(user).await?;
    }
    let (mut friends, mut asked) = (0, 0);
    let (mut after, now) = (Bytes::new(), cluster_port.wall_ms());
    loop {
        let (contacts, next) = page(session, after).await?;
        for (other, value) in &contacts {
            let contact = contact(*other, value);
            match contact.state() {
                ContactState::Friend => friends += 1,
                ContactState::Asked if contact.until_ms > now && *other != user => asked += 1,
                _ => {}
            }
        }
        match contacts.last() {
            Some((last, _)) if next => after = RowKey::Contact(*last).to_bytes(),
            _ => break,
        }
    }
    if friends >= limits::FRIENDS {
        let detail = format!("a user can have at most {} friends", limits::FRIENDS);
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if !asks && asked >= limits::FRIEND_REQUESTS {
        let detail = format!("{asked} friend requests wait for an answer: withdraw one first");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

/// A page of the user's contacts. Also returns whether there are more.
async fn page(
    session: &Session,
    after: Bytes,
) -> Result<(Vec<(UserId, ContactValue)>, bool), Fault> {
    let page = session.own_rows(RowKind::Contact, after, PAGE_CONTACTS);
    let (rows, has_more) = page.await?;
    let contact = |row: Row| match RowKey::from_slice(&row.key) {
        Ok(RowKey::Contact(user)) => Some((user, row.content()?)),
        _ => None,
    };
    Ok((rows.into_iter().filter_map(contact).collect(), has_more))
}

/// Returns a page of the contacts that have changed since `request.since`. The first page also has
/// the user's own card: their name and privacy settings.
pub(super) async fn list(session: &Session, request: &GetContacts) -> Result<Contacts, Fault> {
    let (is_first, mut after) = (request.page.is_empty(), Bytes::new());
    if is_first {
        // Otherwise the session could miss a change between this reply and the first push.
        wait_until_followed(session).await;
    } else {
        after = RowKey::Contact(user_id(&request.page)?).to_bytes();
    }
    let (mut contacts, mut more) = page(session, after).await?;
    let mut bytes = 0;
    let last = contacts.iter().position(|(_, value)| {
        bytes += value.encoded_len();
        bytes > PAGE_BYTES
    });
    if let Some(last) = last {
        contacts.truncate(last + 1);
        more = true;
    }
    let next = contacts.last().filter(|_| more);
    let since = since_before(request.since);
    let changed = contacts.iter().filter(|(_, value)| value.changed > since);
    let latest = contacts.iter().map(|(_, value)| value.changed).max();
    let card = match is_first {
        true => person(session.port(), session.user).await?,
        false => None,
    };
    Ok(Contacts {
        contacts: changed.map(|(user, value)| contact(*user, value)).collect(),
        since: latest.unwrap_or_default().max(request.since),
        next: next.map(|(user, _)| user.to_bytes()).unwrap_or_default(),
        card: card.map(|card| SetCard {
            name: if card.chosen {
                card.name
            } else {
                String::new()
            },
            unlisted: Some(card.unlisted),
            friends_only: Some(card.friends_only),
        }),
    })
}

/// Returns the timestamp after which changes are sent to a client that knows those up to `since`.
/// It is [`REPEATED_MS`] earlier.
pub(super) fn since_before(since: u64) -> u64 {
    let since = Hlc::from_u64(since).millis();
    Hlc::from_parts(since.saturating_sub(REPEATED_MS), 0).as_u64()
}

/// Waits until this node follows the user's self group, so that its changes are pushed. Returns at
/// once for a client without the feature `bumps`. Gives up after the checks of [`FOLLOWED`], and
/// the caller then reads from the nearest replica.
pub(super) async fn wait_until_followed(session: &Session) {
    for _ in 0..FOLLOWED.0 {
        if !session.recipient.bumps || session.own_list.get().is_some() {
            return;
        }
        sleep(FOLLOWED.1).await;
    }
}
