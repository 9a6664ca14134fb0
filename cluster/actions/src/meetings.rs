//! Lets people meet who are at the same place and type the same four digits.
//!
//! The meetings are in the memory of one leader: that of the shard that keeps the
//! directory slot of the digits. All people with these digits therefore ask the
//! same node, whichever edges they use. A new leader starts without meetings, and
//! the next requests of the people begin them again.
//!
//! A meeting is at the place of its first person. The others are close to this
//! person, so a meeting cannot grow along a street.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{Attendee, Door, Meeting as Seen, Place, Visit, VisitKind, Visited};
use folkmoot_wire::{Code, Fault, limits};

/// Bands of latitude per degree. A band is 111 metres high, which is more than the
/// maximum distance: the people of a meeting are in neighbouring bands.
const BANDS_PER_DEGREE: f64 = 1_000.0;
/// Mean radius of the earth in metres.
const EARTH_RADIUS: f64 = 6_371_000.0;

/// The key under which meetings are stored: token issuer, the four digits, and band of latitude.
type Key = (String, String, i32);

/// The meetings that the leader of a shard has in memory, for one term.
#[derive(Debug, Default)]
pub struct Meetings {
    /// The meetings by issuer, digits and band of latitude.
    at: BTreeMap<Key, Vec<Meeting>>,
    /// Number of people in all meetings.
    people: usize,
}

#[derive(Debug)]
struct Meeting {
    place: Place,
    /// The id and the invitation secret of the meeting's group.
    door: Door,
    /// The people in the meeting, in order of arrival.
    people: Vec<Person>,
    /// When the meeting's group closes to new people. `None`: nobody has entered the group yet.
    until: Option<Duration>,
}

#[derive(Debug)]
struct Person {
    user: Bytes,
    name: String,
    last_seen: Duration,
    /// Whether the person has joined the meeting's group.
    entered: bool,
}

/// Checks what a user typed, and the position of the user's device.
///
/// # Errors
/// `invalid`, with the reason.
pub fn check(digits: &str, place: Option<&Place>) -> Result<Place, Fault> {
    let invalid = |detail: &str| Err(Fault::new(Code::Invalid, detail));
    if digits.len() != 4 || !digits.bytes().all(|digit| digit.is_ascii_digit()) {
        return invalid("digits: type four digits");
    }
    let place = place.copied().unwrap_or(Place {
        latitude: f64::NAN,
        ..Place::default()
    });
    // This also rejects NaN, because every comparison with NaN is false.
    if !(place.latitude.abs() <= 90.0 && place.longitude.abs() <= 180.0 && place.accuracy >= 0.0) {
        return invalid("place: this is no position on earth");
    }
    if place.accuracy > limits::PLACE_ACCURACY_MAX {
        return invalid("place: the position is too inaccurate to find people nearby");
    }
    Ok(place)
}

/// The distance of two places in metres.
fn distance(one: &Place, other: &Place) -> f64 {
    let [from, to] = [one, other].map(|place| place.latitude.to_radians());
    let east = (other.longitude - one.longitude).to_radians();
    let (north, east) = (((to - from) / 2.0).sin(), (east / 2.0).sin());
    let half = north * north + from.cos() * to.cos() * east * east;
    2.0 * EARTH_RADIUS * half.sqrt().min(1.0).asin()
}

/// Whether two people at these places can meet.
fn is_near(one: &Place, other: &Place) -> bool {
    let added = (one.accuracy + other.accuracy).min(limits::MEETING_METRES_ADDED);
    distance(one, other) <= limits::MEETING_METRES + added
}

impl Meeting {
    /// Removes the people who have not entered the group and whose last request is older than
    /// `MEETING_PRESENCE`. Returns whether the meeting continues: it has people, and its group has
    /// not closed.
    fn continues(&mut self, now: Duration) -> bool {
        let since = now.saturating_sub(limits::MEETING_PRESENCE);
        self.people
            .retain(|person| person.entered || person.last_seen >= since);
        self.until.is_none_or(|until| until > now) && !self.people.is_empty()
    }

    fn has(&self, user: &Bytes) -> bool {
        self.people.iter().any(|person| person.user == user)
    }

    /// Builds the response for `user`: the other people in the meeting, and how to join its group.
    fn visited(&self, user: &Bytes) -> Visited {
        let others = self.people.iter().filter(|person| person.user != user);
        let shown = others.take(limits::MEETING_SHOWN).map(|person| Attendee {
            user: person.user.clone(),
            name: person.name.clone(),
            entered: person.entered,
        });
        Visited {
            meeting: Some(Seen {
                people: shown.collect(),
                count: self.people.len() as u32,
            }),
            door: Some(self.door.clone()),
        }
    }
}

impl Meetings {
    /// Handles the request of a person at `now` (time since any fixed start): finds or begins the
    /// meeting, and answers with its people and the `Door` (id and invitation secret) of its group.
    /// With `VisitKind::Leave`, removes the person instead, unless they have entered the group, and
    /// returns an empty response.
    ///
    /// # Errors
    /// `invalid` for a wrong place or wrong digits, `group_full` when the meeting has no room,
    /// `busy` when this leader has too many people in memory.
    pub fn visit(&mut self, visit: Visit, now: Duration) -> Result<Visited, Fault> {
        let place = check(&visit.digits, visit.place.as_ref())?;
        let band = (place.latitude * BANDS_PER_DEGREE).floor() as i32;
        let key = |band| (visit.issuer.clone(), visit.digits.clone(), band);
        for band in band - 1..=band + 1 {
            self.remove_expired(&key(band), now);
        }
        let found = (band - 1..=band + 1)
            .flat_map(|band| {
                let meetings = self.at.get(&key(band)).into_iter().flatten();
                meetings.enumerate().map(move |at| (band, at))
            })
            .filter(|(_, (_, meeting))| is_near(&meeting.place, &place))
            // The meeting in which the person already is, or the nearest one.
            .min_by(|(_, (_, one)), (_, (_, other))| {
                let is_elsewhere = |meeting: &Meeting| !meeting.has(&visit.user);
                let far = |meeting: &Meeting| distance(&meeting.place, &place);
                let order = is_elsewhere(one).cmp(&is_elsewhere(other));
                order.then(far(one).total_cmp(&far(other)))
            })
            .map(|(band, (at, _))| (band, at));
        if visit.kind() == VisitKind::Leave {
            if let Some((band, at)) = found {
                self.leave(&key(band), at, &visit.user);
            }
            return Ok(Visited::default());
        }
        let key = key(found.map_or(band, |(band, _)| band));
        let meetings = self.at.entry(key).or_default();
        let at = found.map_or(meetings.len(), |(_, at)| at);
        if at == meetings.len() {
            meetings.push(Meeting {
                place,
                door: visit.door.clone().unwrap_or_default(),
                people: Vec::new(),
                until: None,
            });
        }
        let meeting = &mut meetings[at];
        if !meeting.has(&visit.user) {
            if meeting.people.len() >= limits::MEETING_PEOPLE as usize {
                let detail = format!("{} people are here", limits::MEETING_PEOPLE);
                return Err(Fault::new(Code::GroupFull, detail));
            }
            if self.people >= limits::MEETINGS_PEOPLE {
                return Err(Fault::from(Code::Busy).retry_after(limits::BUSY_RETRY_MS));
            }
            self.people += 1;
            meeting.people.push(Person {
                user: visit.user.clone(),
                name: String::new(),
                last_seen: now,
                entered: false,
            });
        }
        let enters = visit.kind() == VisitKind::Enter;
        for person in &mut meeting.people {
            if person.user == visit.user {
                person.name.clone_from(&visit.name);
                person.last_seen = now;
                person.entered |= enters;
            }
        }
        if enters {
            meeting.until.get_or_insert(now + limits::MEETING_OPEN);
        }
        Ok(meeting.visited(&visit.user))
    }

    fn leave(&mut self, key: &Key, at: usize, user: &Bytes) {
        let Some(meeting) = self.at.get_mut(key).and_then(|all| all.get_mut(at)) else {
            return;
        };
        let before = meeting.people.len();
        // Members of the group stay visible.
        meeting.people.retain(|one| one.entered || one.user != user);
        self.people -= before - meeting.people.len();
    }

    /// Removes the ended meetings and the absent people under one key.
    fn remove_expired(&mut self, key: &Key, now: Duration) {
        let Some(meetings) = self.at.get_mut(key) else {
            return;
        };
        let count = |all: &[Meeting]| all.iter().map(|one| one.people.len()).sum::<usize>();
        let before = count(meetings);
        meetings.retain_mut(|meeting| meeting.continues(now));
        self.people -= before - count(meetings);
        if meetings.is_empty() {
            self.at.remove(key);
        }
    }

    /// Removes all ended meetings and absent people. Returns whether any meeting continues.
    pub fn tidy_all(&mut self, now: Duration) -> bool {
        let keys: Vec<Key> = self.at.keys().cloned().collect();
        for key in keys {
            self.remove_expired(&key, now);
        }
        !self.at.is_empty()
    }
}
