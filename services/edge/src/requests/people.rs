//! What others see of users: name, picture, status and data. Each user's self group keeps them.

pub(super) mod faces;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::commands;
use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_ports::ClusterPort;
use folkmoot_ports::media::picture_id;
use folkmoot_wire::proto::{
    Content, FindUser, GetDetails, GetPeople, People, Person, PersonValue, QuietTime, SetCard,
    SetDetails, SetPerson, SetQuietTime, UpdateDetails, command, row, server_frame,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, text};
use futures_util::stream::{self, StreamExt};
use tokio::time::{Instant, sleep};

use super::arguments::{invalid, too_many, user_id};
use super::blocks::shown_status;
use super::files::check_form;
use crate::session::Session;
use crate::session::files::FileUse;

/// Number of names that are read at the same time.
const AT_ONCE: usize = 32;
/// Maximum number of attempts to store the name of a new user, and the pause between them.
const TRIES: (u32, Duration) = (5, Duration::from_secs(2));
/// The pauses after attempts to store the `sub` of a user. The first ones are short, because the
/// events of a new user wait for it.
const SUB_PAUSES_MS: [u64; 7] = [50, 150, 400, 1_000, 2_000, 4_000, 8_000];

pub(super) async fn person(
    cluster_port: &dyn ClusterPort,
    user: UserId,
) -> Result<Option<PersonValue>, Fault> {
    match cluster_port.row(user.self_group(), RowKey::Person).await {
        Ok(row) => Ok(match row.and_then(|row| row.value) {
            Some(row::Value::Person(person)) => Some(person),
            _ => None,
        }),
        Err(fault) if fault.code == Code::NotFound => Ok(None),
        Err(fault) => Err(fault),
    }
}

/// The names of users, as far as their homes can be reached.
pub(super) async fn names(session: &Session, users: Vec<UserId>) -> BTreeMap<UserId, String> {
    let read = |user: UserId| async move { Some((user, session.core.faces.name(user).await?)) };
    let reads = stream::iter(users.into_iter().map(read));
    let names: Vec<_> = reads.buffered(AT_ONCE).collect().await;
    names.into_iter().flatten().collect()
}

pub(super) async fn get_people(
    session: &Session,
    request: &GetPeople,
) -> Result<server_frame::Body, Fault> {
    Ok(people_found(
        names(session, user_ids(&request.users)?).await,
    ))
}

pub(super) async fn get_details(
    session: &Session,
    request: &GetDetails,
) -> Result<server_frame::Body, Fault> {
    let people = details(session, user_ids(&request.users)?).await;
    Ok(server_frame::Body::People(People { people }))
}

/// The details of the session's user, with the name that [`learn_name`] is about to store.
pub(super) async fn own_details(session: &Session) -> Result<Person, Fault> {
    let me = details(session, vec![session.user]).await.pop();
    let mut me = me.ok_or(Code::Unavailable)?;
    let stored = person(&*session.core.cluster_port, session.user).await?;
    if !session.token_nick.is_empty() && !stored.is_some_and(|person| person.chosen) {
        me.name.clone_from(&session.token_nick);
    }
    Ok(me)
}

async fn details(session: &Session, users: Vec<UserId>) -> Vec<Person> {
    let (placement, own) = (
        session.core.cluster_port.placement(),
        session.own_person().await,
    );
    let (state, own) = (placement.state(), own.as_ref());
    let read = |user: UserId| async move {
        let value = person(&*session.core.cluster_port, user).await.ok()?;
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
            disabled: value.disabled
                || (1..=session.core.cluster_port.wall_ms()).contains(&value.until_ms),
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
    if users.len() > limits::PEOPLE {
        return Err(invalid(format!("users: at most {}", limits::PEOPLE)));
    }
    users.iter().map(|user| user_id(user)).collect()
}

fn people_found(people: BTreeMap<UserId, String>) -> server_frame::Body {
    let person = |(user, name): (UserId, String)| Person {
        user: user.to_bytes(),
        name,
        ..Person::default()
    };
    server_frame::Body::People(People {
        people: people.into_iter().map(person).collect(),
    })
}

/// Finds a user of the same issuer of tokens. The answer is the same for a missing user and
/// for one who does not want to be found.
pub(super) async fn find_user(
    session: &Session,
    request: &FindUser,
) -> Result<server_frame::Body, Fault> {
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

pub(super) async fn set_card(
    session: &Session,
    request: SetCard,
) -> Result<server_frame::Body, Fault> {
    let name = request.name.trim();
    text::check_length("name", name, limits::NICK_MAX).map_err(|fault| invalid(fault.detail))?;
    if name.chars().any(char::is_control) {
        return Err(invalid("name: control characters are not allowed"));
    }
    let name = text::clean_name(name);
    let may_rename = session.may(UserRight::Rename).await?;
    let held = match (request.unlisted, request.friends_only) {
        (Some(_), Some(_)) if may_rename => None,
        _ => person(&*session.core.cluster_port, session.user).await?,
    };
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
    store_person(session, card, false).await
}

pub(super) async fn update_details(
    session: &Session,
    request: UpdateDetails,
) -> Result<server_frame::Body, Fault> {
    let (cluster_port, self_group) = (&session.core.cluster_port, session.user.self_group());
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

async fn store_person(
    session: &Session,
    person: PersonValue,
    by_token: bool,
) -> Result<server_frame::Body, Fault> {
    let cluster_port = &session.core.cluster_port;
    let name = person.name.clone();
    let op = command::Op::SetPerson(SetPerson {
        person: Some(PersonValue {
            hlc: cluster_port.stamp()?.as_u64(),
            node: cluster_port.node().0,
            ..person
        }),
        by_token,
    });
    let answer = session.change_own(op).await?;
    session.core.faces.expire(session.user);
    *session.recipient.name.lock() = name;
    Ok(answer)
}

/// Stores the `sub` of the token in the row of the user, where events and the HTTP API find it. If
/// this fails, the next session tries again.
pub(crate) async fn store_sub(session: &Session) {
    let cluster_port = &*session.core.cluster_port;
    for pause_ms in SUB_PAUSES_MS {
        match person(cluster_port, session.user).await {
            Ok(held) if held.as_ref().is_none_or(|held| held.sub.is_empty()) => {}
            _ => return,
        }
        let Ok(op) = commands::set_sub(&session.subject) else {
            return;
        };
        match session.change(session.user.self_group(), op).await {
            // Retry on `NotFound`, because the self group is created a moment after its user. Retry
            // on `UnknownRequest`, because a leader of the previous release serves a new shard
            // before it has raised the apply version.
            Err(fault) if [Code::NotFound, Code::UnknownRequest].contains(&fault.code) => {}
            _ => return,
        }
        sleep(Duration::from_millis(pause_ms)).await;
    }
}

/// Reads the user's name for the messages of this session. Stores the token's name as the user's
/// name, unless the user has chosen another one.
pub(crate) async fn learn_name(session: &Arc<Session>) {
    for _ in 0..TRIES.0 {
        let held = person(&*session.core.cluster_port, session.user).await;
        if let Ok(Some(held)) = &held {
            // The application may have disabled the user before this node followed the row.
            session
                .recipient
                .update(held, session.core.cluster_port.wall_ms());
        }
        match held {
            Ok(Some(held)) if held.chosen || held.name == session.token_nick => {
                *session.recipient.name.lock() = held.name;
                return;
            }
            Ok(_) if session.token_nick.is_empty() => return,
            Ok(held) => {
                let named = PersonValue {
                    name: session.token_nick.clone(),
                    ..held.unwrap_or_default()
                };
                // Retry for the reasons given in `store_sub`: the self group may not exist yet, or
                // its shard's apply version may still be too low.
                match store_person(session, named, true).await {
                    Err(fault) if fault.code.temporary() || fault.code == Code::UnknownRequest => {}
                    _ => return,
                }
            }
            Err(_) => {}
        }
        sleep(TRIES.1).await;
    }
}
