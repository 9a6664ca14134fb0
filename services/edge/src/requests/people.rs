//! What others see of users: name, picture, status and data. Each user's self group keeps them.

pub(super) mod faces;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::commands;
use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_ports::ClusterPort;
use folkmoot_ports::media::picture_id;
use folkmoot_wire::limits::names::{LATE_JOIN_MS, PAUSE_PER_ROW_MS, ROWS_WITHOUT_PAUSE};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Content, FindUser, GetDetails, GetPeople, People, Person, PersonValue, QuietTime, Row, SetCard,
    SetDetails, SetPerson, SetQuietTime, UpdateDetails, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, text};
use futures_util::stream::{self, StreamExt};
use tokio::time::{Instant, sleep};

use super::answer::Reply;
use super::arguments::{check_list, invalid, too_many, user_id};
use super::blocks::shown_status;
use super::files::check_form;
use crate::session::files::FileUse;
use crate::session::{Session, not_yet, refuse_rejected};

/// Number of names that are read at the same time.
const AT_ONCE: usize = 32;
/// The pauses after attempts to store a user's name and `sub`, their id in the application. The
/// first ones are short, because the events of a new user wait for the `sub`.
const PAUSES_MS: [u64; 7] = [50, 150, 400, 1_000, 2_000, 4_000, 8_000];

/// Reads a user's `Person` row. `None` if the row or the user's self group does not exist.
pub(super) async fn person(
    cluster_port: &dyn ClusterPort,
    user: UserId,
) -> Result<Option<PersonValue>, Fault> {
    match cluster_port.row(user.self_group(), RowKey::Person).await {
        Ok(row) => Ok(row.and_then(Row::content)),
        Err(fault) if fault.code == Code::NotFound => Ok(None),
        Err(fault) => Err(fault),
    }
}

/// Returns the names of users. Leaves out those whose homes cannot be reached.
pub(super) async fn get_people(session: &Session, request: &GetPeople) -> Reply {
    let read = |user: UserId| async move { Some((user, session.core.faces.name(user).await?)) };
    let reads = stream::iter(user_ids(&request.users)?.into_iter().map(read));
    let names: Vec<_> = reads.buffered(AT_ONCE).collect().await;
    Ok(people_found(names.into_iter().flatten().collect()))
}

pub(super) async fn get_details(session: &Session, request: &GetDetails) -> Reply {
    let people = details(session, user_ids(&request.users)?).await;
    Ok(Body::People(People { people }))
}

/// The details of the session's user, with the name that [`store_name_and_sub`] is about to store.
pub(super) async fn own_details(session: &Session) -> Result<Person, Fault> {
    let me = details(session, vec![session.user]).await.pop();
    let mut me = me.ok_or(Code::Unavailable)?;
    let stored = person(session.port(), session.user).await?;
    if !session.token_nick.is_empty() && !stored.is_some_and(|held| wins_over_token(session, &held))
    {
        me.name.clone_from(&session.token_nick);
    }
    Ok(me)
}

/// Whether to keep the stored name although the session's token has another one. True if the user
/// chose the name, or if the token predates the last rename and has a former name. Otherwise two
/// devices would undo each other's name in all groups whenever they connect.
fn wins_over_token(session: &Session, held: &PersonValue) -> bool {
    let is_token_older = match session.token_issued_ms {
        Some(issued_ms) => issued_ms / 1_000 <= held.renamed_ms / 1_000,
        None => session.port().wall_ms() < held.renamed_ms + LATE_JOIN_MS,
    };
    held.chosen || (is_token_older && held.former_names.contains(&session.token_nick))
}

/// What the session's user may see of these users. Leaves out those whose row cannot be read.
async fn details(session: &Session, users: Vec<UserId>) -> Vec<Person> {
    let (placement, own) = (session.port().placement(), session.own_person().await);
    let (state, own) = (placement.state(), own.as_ref());
    let read = |user: UserId| async move {
        let value = person(session.port(), user).await.ok()?;
        let value = value.unwrap_or_default();
        if value.erased_ms > 0 {
            return Some(Person {
                user: user.to_bytes(),
                disabled: true,
                erased: true,
                ..Person::default()
            });
        }
        let (kind, is_own) = (kinds::kind_of(state, &value), user == session.user);
        let is_reached = is_own || own.is_ok_and(|own| kinds::reaches(state, own, Some(kind)));
        let kind = kinds::are_in_use(state).then(|| kind.to_owned());
        // The name and picture are always returned, because users who share a group see them
        // anyway.
        let face = Person {
            user: user.to_bytes(),
            name: value.name,
            picture: value.picture,
            ..Person::default()
        };
        if !is_reached {
            return Some(face);
        }
        Some(Person {
            status: shown_status(session, user, value.status).await,
            data: value.data,
            disabled: value.disabled || (1..=session.port().wall_ms()).contains(&value.until_ms),
            kind: kind.unwrap_or_default(),
            until_ms: value.until_ms,
            hides_receipts: value.hides_receipts && is_own,
            quiet_time: value.quiet_time.filter(|_| is_own),
            ..face
        })
    };
    let reads = stream::iter(users.into_iter().map(read));
    let people: Vec<_> = reads.buffered(AT_ONCE).collect().await;
    people.into_iter().flatten().collect()
}

fn user_ids(users: &[Bytes]) -> Result<Vec<UserId>, Fault> {
    check_list("users", users, limits::PEOPLE)?;
    users.iter().map(|user| user_id(user)).collect()
}

fn people_found(people: BTreeMap<UserId, String>) -> Body {
    let person = |(user, name): (UserId, String)| Person {
        user: user.to_bytes(),
        name,
        ..Person::default()
    };
    Body::People(People {
        people: people.into_iter().map(person).collect(),
    })
}

/// Finds a user of the same issuer of tokens. The answer is the same for a missing user and
/// for one who does not want to be found.
pub(super) async fn find_user(session: &Session, request: &FindUser) -> Reply {
    let (core, nobody) = (&session.core, || Ok(people_found(BTreeMap::new())));
    if let Err(wait) = session.quota.may_look_up(Instant::now()) {
        return Err(too_many("look-ups", wait));
    }
    if !core.finds_users() {
        return nobody();
    }
    let counted = core.cluster_port.count_look_up(session.user).await;
    let counted = counted.unwrap_or_else(|| {
        let nodes = core.cluster_port.placement().nodes().count() as u32;
        session.quota.may_find(nodes, Instant::now())
    });
    if let Err(wait) = counted {
        return Err(too_many("the daily number of look-ups", wait));
    }
    let subject = match session.recipient.account_session {
        // Sign-in names are in lower case.
        Some(_) => request.subject.to_lowercase(),
        None => request.subject.clone(),
    };
    let found = core.cluster_port.find_user(&session.realm, &subject);
    let Some(user) = found.await? else {
        return nobody();
    };
    if !session.reaches(user).await? {
        return nobody();
    }
    match person(&*core.cluster_port, user).await? {
        Some(person) if person.unlisted && user != session.user => nobody(),
        person => {
            let name = person.map_or_else(String::new, |person| person.name);
            Ok(people_found(BTreeMap::from([(user, name)])))
        }
    }
}

/// Sets the user's name, whether others can find them, and whether only friends can reach them.
pub(super) async fn set_card(session: &Session, request: SetCard) -> Reply {
    let name = request.name.trim();
    text::check_length("name", name, limits::NICK_MAX).map_err(|fault| invalid(fault.detail))?;
    if name.chars().any(char::is_control) {
        return Err(invalid("name: control characters are not allowed"));
    }
    let name = text::clean_name(name);
    let may_rename = session.may(UserRight::Rename).await?;
    let held = person(session.port(), session.user).await?;
    let held = held.unwrap_or_default();
    // An empty name resets the name to the one in the token.
    let keeps_name = match name.is_empty() {
        true => !held.chosen,
        false => name == held.name,
    };
    if !may_rename && !keeps_name {
        session.require(UserRight::Rename).await?;
    }
    let card = PersonValue {
        name: match name.as_str() {
            "" => session.token_nick.clone(),
            name => name.to_owned(),
        },
        chosen: !name.is_empty() && (may_rename || held.chosen),
        unlisted: request.unlisted.unwrap_or(held.unlisted),
        friends_only: request.friends_only.unwrap_or(held.friends_only),
        ..PersonValue::default()
    };
    let name = card.name.clone();
    if name != held.name {
        check_rename_pause(session, &held).await?;
    }
    let op = set_person(session, card, false)?;
    let answer = session.change_own(op).await?;
    name_stored(session, name);
    Ok(answer)
}

/// Refuses a change of name that follows the last one too soon. Each change costs a command in
/// every group of the user, so the pause grows with their number.
async fn check_rename_pause(session: &Session, held: &PersonValue) -> Result<(), Fault> {
    if held.renamed_ms == 0 {
        return Ok(());
    }
    let cluster_port = session.port();
    let head = cluster_port.head(session.user.self_group()).await?;
    let rows = head.map_or(0, |head| head.rows_count);
    let pause_ms = rows.saturating_sub(ROWS_WITHOUT_PAUSE) * PAUSE_PER_ROW_MS;
    let passed_ms = cluster_port.wall_ms().saturating_sub(held.renamed_ms);
    if passed_ms >= pause_ms {
        return Ok(());
    }
    let detail = "the name has just changed in many groups: change it again later";
    Err(Fault::new(Code::TooManyRequests, detail).retry_after(pause_ms - passed_ms))
}

pub(super) async fn update_details(session: &Session, request: UpdateDetails) -> Reply {
    let (cluster_port, self_group) = (session.port(), session.user.self_group());
    // Take the timestamp before the slow check of the picture: a later request must get a later
    // timestamp.
    let hlc = cluster_port.stamp()?.as_u64();
    text::check_length("status", request.status(), limits::STATUS_MAX)?;
    if let Some(quiet_time) = request.quiet_time {
        check_quiet_time(&quiet_time)?;
        let quiet_time = Some(quiet_time);
        let op = command::Op::SetQuietTime(SetQuietTime { hlc, quiet_time });
        session.change_own(op).await?;
    }
    let picture = match request.picture {
        None => None,
        Some(picture) if picture.object.is_empty() => Some(Bytes::new()),
        Some(picture) => {
            let id = picture_id(&picture)?;
            let content = Content {
                attachments: vec![picture],
                ..Content::default()
            };
            check_form(&content)?;
            let files = FileUse::Names(content.attachments);
            session.prepare_files(self_group, &files).await?;
            Some(id)
        }
    };
    let op = command::Op::SetDetails(SetDetails {
        hlc,
        picture,
        status: request.status.as_deref().map(text::clean_name),
        data: None,
        hides_receipts: request.hides_receipts,
    });
    let answer = session.change_own(op).await?;
    if let Some(hides) = request.hides_receipts {
        // Update the session now, because the changed row may reach this node only after the
        // session's next request.
        session
            .recipient
            .hides_receipts
            .store(hides, Ordering::Relaxed);
    }
    Ok(answer)
}

fn check_quiet_time(time: &QuietTime) -> Result<(), Fault> {
    const DAY_MINUTES: u32 = 24 * 60;
    if time.from_minute.max(time.to_minute) >= DAY_MINUTES {
        return Err(invalid("quiet_time: a minute of the day is 0 to 1439"));
    }
    if time.zone.len() > limits::team::ZONE_MAX
        || time.utc_offset_minutes.unsigned_abs() >= DAY_MINUTES
    {
        return Err(invalid("quiet_time: this is no time zone"));
    }
    Ok(())
}

/// Builds the command that stores `person`. `by_token` says that the name comes from a token, and
/// so must not replace one that the user has chosen.
fn set_person(
    session: &Session,
    person: PersonValue,
    by_token: bool,
) -> Result<command::Op, Fault> {
    let cluster_port = session.port();
    Ok(command::Op::SetPerson(SetPerson {
        person: Some(PersonValue {
            hlc: cluster_port.stamp()?.as_u64(),
            node: cluster_port.node().0,
            ..person
        }),
        by_token,
    }))
}

/// Makes the session use the name that was just stored, and expires the user's cached name.
fn name_stored(session: &Session, name: String) {
    session.core.faces.expire(session.user);
    *session.recipient.name.lock() = name;
}

/// Reads the user's name for the messages of this session, and stores what the user's row lacks:
/// the token's name, unless the user has chosen another one, and the token's `sub`, which events
/// and the HTTP API need. If this fails, the next session tries again.
pub(crate) async fn store_name_and_sub(session: &Session) {
    let mut has_name = false;
    for pause_ms in PAUSES_MS {
        match store_missing(session, &mut has_name).await {
            Err(fault) if is_worth_retrying(&fault) => {}
            _ => return,
        }
        sleep(Duration::from_millis(pause_ms)).await;
    }
}

/// Whether the fault is temporary or one of two that pass by themselves: `NotFound`, because the
/// self group is created a moment after its user, and `UnknownRequest`, because a leader of the
/// previous release serves a new shard before it has raised the apply version.
fn is_worth_retrying(fault: &Fault) -> bool {
    fault.code.temporary() || [Code::NotFound, Code::UnknownRequest].contains(&fault.code)
}

/// One attempt of [`store_name_and_sub`], with at most one proposal. Sets `has_name` once the name
/// needs no further attempt.
async fn store_missing(session: &Session, has_name: &mut bool) -> Result<(), Fault> {
    let (cluster_port, own) = (session.port(), session.user.self_group());
    let held = person(cluster_port, session.user).await;
    let held = held.map_err(|_| not_yet())?;
    // Do not spend a Raft round on commands that the shard would refuse.
    if held.is_none() && cluster_port.head(own).await?.is_none() {
        return Err(not_yet());
    }
    if !*has_name && let Some(held) = &held {
        // The application may have disabled the user before this node followed the row.
        session.recipient.update(held, cluster_port.wall_ms());
        *has_name = wins_over_token(session, held) || held.name == session.token_nick;
        if *has_name {
            session.recipient.name.lock().clone_from(&held.name);
        }
    }
    *has_name |= session.token_nick.is_empty();
    let held = held.unwrap_or_default();
    let lacks_sub = held.sub.is_empty();
    let mut ops = Vec::new();
    if !*has_name {
        check_rename_pause(session, &held).await?;
        let name = session.token_nick.clone();
        ops.push(set_person(session, PersonValue { name, ..held }, true)?);
    }
    if lacks_sub {
        ops.extend(commands::set_sub(&session.subject).ok());
    }
    if ops.is_empty() {
        return Ok(());
    }
    let mut outcomes = cluster_port.propose_many(own, ops, false).await.into_iter();
    if !*has_name && let Some(outcome) = outcomes.next() {
        match outcome.and_then(refuse_rejected) {
            Ok(_) => name_stored(session, session.token_nick.clone()),
            Err(fault) if is_worth_retrying(&fault) => return Err(fault),
            Err(_) => {}
        }
        *has_name = true;
    }
    outcomes.try_for_each(|outcome| outcome.and_then(refuse_rejected).map(drop))
}
