//! Groups made face to face: people at the same place type the same digits, see each other, and
//! enter one group.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::commands::{self, NewGroup};
use folkmoot_actions::kinds::UserRight;
use folkmoot_actions::meetings::check;
use folkmoot_actions::team;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ChangeInvite, Door, EnterMeeting, JoinBy, LeaveMeeting, Meet, Meeting, Ok as Done, Place,
    Visit, VisitKind, Visited,
};
use folkmoot_wire::{ClientMsgId, Code, Fault, limits};
use tokio::time::{Instant, sleep};

use super::answer::Reply;
use super::arguments::{group_id, too_soon};
use super::create::{create, created, home, random_group_id};
use super::invites;
use crate::session::{Session, not_yet};

/// Pauses between attempts to join. The invitation link is created a moment after the group.
const JOIN_PAUSES: [Duration; 4] = [
    Duration::from_millis(50),
    Duration::from_millis(200),
    Duration::from_millis(750),
    Duration::from_secs(2),
];
/// Maximum number of people's names in the name of a new group.
const NAMES: usize = 3;

/// Joins or stays in the meeting with these digits at this place, and returns who is there.
pub(super) async fn meet(session: &Session, request: &Meet) -> Reply {
    let (digits, place) = (&request.digits, request.place.as_ref());
    let visited = visit(session, digits, place, VisitKind::Stay).await?;
    Ok(Body::Meeting(visited.meeting.unwrap_or_default()))
}

pub(super) async fn leave(session: &Session, request: &LeaveMeeting) -> Reply {
    let (digits, place) = (&request.digits, request.place.as_ref());
    visit(session, digits, place, VisitKind::Leave).await?;
    *session.meeting.lock() = None;
    Ok(Body::Ok(Done {}))
}

/// Enters the group of a meeting. The first user creates it, and a link with which the others
/// join. All use the same id, so there is only one group, and a repeated request changes nothing.
pub(super) async fn enter(session: &Session, request: &EnterMeeting) -> Reply {
    let (digits, place) = (&request.digits, request.place.as_ref());
    let visited = visit(session, digits, place, VisitKind::Enter).await?;
    let door = visited.door.unwrap_or_default();
    let group = group_id(&door.group)?;
    let first = commands::create_group(NewGroup {
        name: &group_name(session, &visited.meeting.unwrap_or_default()),
        member_cap: limits::MEETING_PEOPLE,
        in_team: session.is_in_team(),
        ..NewGroup::default()
    })?;
    let id = ClientMsgId::new(session.port().stamp()?, session.core.random());
    match create(session, group, id.to_bytes(), first).await {
        Err(fault) if fault.code != Code::AlreadyExists => return Err(fault),
        _ => {}
    }
    match create_link(session, &door).await {
        // The group belongs to somebody else.
        Err(fault) if matches!(fault.code, Code::NotFound | Code::Forbidden) => {
            join(session, &door).await?;
        }
        opened => opened?,
    }
    Ok(created(group, 1))
}

/// Builds the name of a new group from the names of the first people in the meeting.
fn group_name(session: &Session, meeting: &Meeting) -> String {
    let own = session.recipient.name.lock().clone();
    let others = meeting.people.iter().map(|one| one.name.clone());
    let mut names = std::iter::once(own).chain(others);
    let mut first: Vec<String> = names
        .by_ref()
        .filter(|name| !name.is_empty())
        .take(NAMES)
        .collect();
    // The name of one person alone would look like a direct chat.
    if first.len() < 2 || names.next().is_some() {
        first.push("…".into());
    }
    first.join(", ")
}

/// Creates the invitation link with which the others join the meeting's group, unless it exists.
/// Only the group's owner can do this.
async fn create_link(session: &Session, door: &Door) -> Result<(), Fault> {
    // The link outlasts the meeting, because somebody who enters at the last moment joins a little
    // later.
    let valid = limits::MEETING_OPEN + limits::MEETING_PRESENCE;
    let link = ChangeInvite {
        group: door.group.clone(),
        secret: door.secret.clone(),
        valid_ms: valid.as_millis() as u64,
        ..ChangeInvite::default()
    };
    invites::change(session, link).await.map(drop)
}

/// Joins the meeting's group with its link, and retries while the link does not exist yet.
async fn join(session: &Session, door: &Door) -> Result<(), Fault> {
    for pause in JOIN_PAUSES {
        let by = JoinBy {
            group: door.group.clone(),
            secret: door.secret.clone(),
            ..JoinBy::default()
        };
        match invites::join(session, by).await {
            Err(fault) if fault.code == Code::NotFound => sleep(pause).await,
            joined => return joined.map(|_| ()),
        }
    }
    Err(not_yet())
}

/// Tells the node that keeps the meeting that the user stays, enters its group or leaves. Each
/// visit proposes a random `Door`: the id and the invitation secret for the meeting's group.
async fn visit(
    session: &Session,
    digits: &str,
    place: Option<&Place>,
    kind: VisitKind,
) -> Result<Visited, Fault> {
    let place = check(digits, place)?;
    if kind != VisitKind::Leave {
        team::require_on(session.port().placement().state(), team::NEARBY)?;
        // Require both rights, because it is not yet known who will create the group with its link,
        // and who will join.
        session.require(UserRight::Invite).await?;
        session.require(UserRight::Join).await?;
        count_meeting(session, digits, place)?;
    }
    let mut secret = [0; limits::SECRET_LEN];
    session.port().random(&mut secret);
    let door = Door {
        group: random_group_id(session, home(session, "", "")?).to_bytes(),
        secret: Bytes::copy_from_slice(&secret),
    };
    let visit = Visit {
        issuer: session.realm.clone(),
        digits: digits.to_owned(),
        place: Some(place),
        user: session.user.to_bytes(),
        name: session.recipient.name.lock().clone(),
        door: Some(door),
        kind: kind as i32,
        ..Visit::default()
    };
    session.port().visit(visit).await
}

/// Charges the user's quota for a new attempt if the digits or the place have changed. Otherwise a
/// script could try all combinations.
fn count_meeting(session: &Session, digits: &str, place: Place) -> Result<(), Fault> {
    let meeting = Some((digits.to_owned(), place));
    let mut last = session.meeting.lock();
    if *last == meeting {
        return Ok(());
    }
    session.quota.may_meet(Instant::now()).map_err(too_soon)?;
    *last = meeting;
    Ok(())
}
