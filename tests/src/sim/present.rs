//! Checks presence: every person watches all others in every group, and must see who is
//! connected.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_client::{GroupId, Presence, UserId};

use super::book::{Book, PersonId};
use super::person::Person;

/// The presence that people were shown.
#[derive(Debug, Default)]
pub struct Told {
    /// The members that a person's client showed as online last.
    now: BTreeMap<(PersonId, GroupId), BTreeSet<UserId>>,
    /// All members that it ever showed.
    pub ever: BTreeSet<(PersonId, GroupId, UserId)>,
}

impl Told {
    /// Records the presence that a person's client shows.
    pub fn take(&mut self, who: PersonId, group: GroupId, people: &[Presence]) {
        let now = self.now.entry((who, group)).or_default();
        for one in people {
            if one.online {
                now.insert(one.user);
                self.ever.insert((who, group, one.user));
            } else {
                now.remove(&one.user);
            }
        }
    }

    /// A new client of the person, which shows nobody yet.
    pub fn forget(&mut self, who: PersonId) {
        self.now.retain(|(of, _), _| *of != who);
    }
}

/// Every person watches all others again, because the edge checks the membership at
/// that moment.
pub async fn watch(people: &[Person], book: &Book) {
    let users: Vec<UserId> = book.pages().users.values().copied().collect();
    for person in people {
        for group in &person.groups {
            let Some(group) = person.group(*group) else {
                continue;
            };
            // A closed client watches nobody.
            let _ = group.watch_presence([]).await;
            let _ = group.watch_presence(users.iter().copied()).await;
        }
    }
}

/// A person who does not see a connected member, or sees one who was only added.
/// `shows`: whether a member is visible to a viewer, according to the homes; `None`: is not a
/// member.
pub fn unseen(
    people: &[Person],
    book: &Book,
    shows: impl Fn(Option<UserId>, Option<UserId>, &GroupId) -> Option<bool>,
) -> Option<String> {
    let pages = book.pages();
    let connected = people.iter().filter(|person| person.client().is_some());
    let connected: Vec<&Person> = connected.collect();
    for person in &connected {
        let me = pages.users.get(&person.id).copied();
        let groups = person.groups.iter();
        for group in groups.filter(|group| shows(me, me, group).is_some()) {
            let shown = pages.present.now.get(&(person.id, *group));
            for other in &connected {
                let Some(user) = pages.users.get(&other.id).copied() else {
                    continue;
                };
                let shows = shows(Some(user), me, group).filter(|_| other.groups.contains(group));
                let seen = shown.is_some_and(|shown| shown.contains(&user));
                if shows.is_some_and(|shows| shows != seen) {
                    let (me, other) = (person.id, other.id);
                    let sees = if seen { "sees" } else { "does not see" };
                    return Some(format!(
                        "person {me} {sees} person {other} as online in {group}"
                    ));
                }
            }
        }
    }
    None
}
