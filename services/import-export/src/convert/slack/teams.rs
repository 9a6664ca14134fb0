//! Finds out who belongs to the exported workspace, which no file names. A list of people also has
//! those who only share a channel with it: partners of Slack Connect, and people of other
//! workspaces of Enterprise Grid.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::has_any;
use crate::convert::draft::Draft;
use crate::format::Person;
use crate::json::{first_text, list, text};

/// The organization and the workspaces to which a person belongs.
pub(super) struct Affiliation {
    id: String,
    /// The id of the person's Enterprise Grid organization. Empty without Enterprise Grid.
    organization: String,
    teams: BTreeSet<String>,
    /// 2 for the primary owner, 1 for other owners and admins.
    rank: u8,
}

impl Affiliation {
    pub(super) fn new(user: &Value) -> Self {
        let grid = &user["enterprise_user"];
        let organization = first_text(&[&grid["enterprise_id"], &user["enterprise_id"]]);
        let team = first_text(&[&user["team_id"], &user["profile"]["team"]]);
        let teams = list(&grid["teams"]).iter().chain(list(&user["teams"]));
        let teams = teams.map(text).chain([team]);
        let teams = teams.filter(|team| !team.is_empty() && *team != organization);
        Self {
            id: text(&user["id"]).to_owned(),
            organization: organization.to_owned(),
            teams: teams.map(str::to_owned).collect(),
            rank: match user["is_primary_owner"] == true {
                true => 2,
                false => u8::from(has_any(user, &["is_owner", "is_admin"])),
            },
        }
    }
}

/// Guesses which workspace or organization was exported. Each item of `places` has the id of one,
/// and the rank of a person in it. Returns the ids with the highest rank, and of these the ones
/// with most people.
fn likeliest_ids<'a>(places: impl Iterator<Item = (&'a str, u8)>) -> Vec<&'a str> {
    let mut scores: BTreeMap<&str, (u8, usize)> = BTreeMap::new();
    for (place, rank) in places {
        let score = scores.entry(place).or_default();
        *score = (score.0.max(rank), score.1 + 1);
    }
    let best = scores.values().max().copied();
    scores.retain(|_, score| Some(*score) == best);
    scores.into_keys().collect()
}

/// Returns the people of a list who are not in its workspace. If several workspaces could be the
/// list's own, a member must be in all of them.
pub(super) fn visitors(people: &[Affiliation]) -> BTreeSet<&str> {
    let own = likeliest_ids(people.iter().flat_map(|person| {
        let teams = person.teams.iter();
        teams.map(|team| (team.as_str(), person.rank))
    }));
    let visitors = people.iter().filter(|person| {
        let is_known = !person.teams.is_empty() || !person.organization.is_empty();
        is_known && !own.iter().all(|team| person.teams.contains(*team))
    });
    visitors.map(|person| person.id.as_str()).collect()
}

/// Returns the people who are not in the exported Enterprise Grid organization. `None` if the lists
/// name no organization.
fn outside_organization(lists: &[Vec<Affiliation>]) -> Option<BTreeSet<&str>> {
    let people = || lists.iter().flatten();
    let own = likeliest_ids(people().map(|person| (person.organization.as_str(), person.rank)));
    let own = match own[..] {
        [] | [""] => return None,
        [own] => own,
        _ => return Some(people().map(|person| person.id.as_str()).collect()),
    };
    let inside = people().filter(|person| person.organization == own);
    let teams: BTreeSet<&String> = inside.flat_map(|person| &person.teams).collect();
    let outside = people().filter(|person| match person.organization.as_str() {
        "" => !(person.teams.iter()).all(|team| team == own || teams.contains(team)),
        organization => organization != own,
    });
    Some(outside.map(|person| person.id.as_str()).collect())
}

/// Returns the people who are outside the workspace of every list that contains them.
fn outside_workspaces(lists: &[Vec<Affiliation>]) -> BTreeSet<&str> {
    let (mut outside, mut inside) = (BTreeSet::new(), BTreeSet::new());
    for people in lists {
        let visitors = visitors(people);
        let ids = people.iter().map(|person| person.id.as_str());
        inside.extend(ids.filter(|id| !visitors.contains(id)));
        outside.extend(visitors);
    }
    &outside - &inside
}

/// Marks the people from other workspaces or organizations as guests. `is_grid`: the export is of a
/// whole organization.
pub(super) fn mark_guests(
    draft: &mut Draft,
    lists: &[Vec<Affiliation>],
    is_grid: bool,
) -> anyhow::Result<()> {
    let outside = outside_organization(lists).filter(|_| is_grid);
    let mut count = 0_usize;
    for id in outside.unwrap_or_else(|| outside_workspaces(lists)) {
        if let Some(person) = draft.person(id).cloned() {
            count += usize::from(!person.guest && !person.disabled);
            draft.add_person(Person {
                guest: true,
                admin: false,
                ..person
            })?;
        }
    }
    if count > 0 {
        draft.notes.push(format!(
            "{count} × person who counts as a guest: the archive does not show that they belong to \
             the exported workspace or organization"
        ));
    }
    Ok(())
}
