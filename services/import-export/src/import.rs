//! Imports a pack, a ZIP archive with people, groups and messages. Every step first looks at what
//! the cluster has, so a second run, also after an interruption, adds only the rest.

mod access;
mod content;
mod damage;
mod group;
mod key;
mod log;
mod messages;
mod people;
mod twins;

use std::fs::File;

use folkmoot_wire::{Code, Fault};
use parking_lot::Mutex;

use crate::archive::Archive;
use crate::format::{self, Group, Manifest, Person};
use crate::json;
use crate::report::Report;
use crate::services::{Services, wait};
use people::People;

/// How much of its pack an import has read.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Progress {
    pub(crate) groups: u64,
    pub(crate) messages: u64,
}

/// What all groups of an import share.
struct Import<'a> {
    services: &'a Services,
    pack: Archive,
    source: String,
    people: People,
    /// The time of the newest message in the pack; 0: unknown.
    latest_ms: u64,
    /// Whether to take away the rights that an earlier import gave and this pack no longer gives.
    revokes: bool,
    /// Whether direct chats get back the messages that a retention period has deleted.
    bring_back: bool,
    report: Mutex<Report>,
    progress: &'a Mutex<Progress>,
}

impl Import<'_> {
    fn skip(&self, reason: &str, example: &str) {
        self.report.lock().skipped.add(reason, example);
    }

    /// Reports that the group at this position in the pack gets no messages.
    fn leave_out(&self, position: usize, reason: &str, example: &str) {
        self.report.lock().leave_out(position, reason, example);
    }

    /// Reads the members of the group at this position in the pack.
    fn members(&self, position: usize) -> anyhow::Result<Vec<format::Member>> {
        self.pack.read(&format::members_path(position), json::lines)
    }

    fn note(&self, group: &Group, what: &str) {
        self.report.lock().note(&group.title(), what);
    }
}

/// The time before which retention deletes the messages of a group with the period `keep_ms`, in
/// milliseconds since 1970; 0: it deletes none.
pub(crate) fn kept_since_ms(services: &Services, keep_ms: u64) -> u64 {
    let periods = [services.keep_ms(), keep_ms].into_iter();
    let shortest = periods.filter(|period| *period > 0).min();
    shortest.map_or(0, |period| {
        services.cluster_port.wall_ms().saturating_sub(period)
    })
}

/// Refuses to take exported data out of a jurisdiction. An export names only regions that have one.
fn check_jurisdictions(
    services: &Services,
    people: &[Person],
    groups: &[Group],
) -> anyhow::Result<()> {
    let placement = services.cluster_port.placement();
    let names = people.iter().map(|person| &person.region);
    for name in names.chain(groups.iter().map(|group| &group.region)) {
        let region = placement.region_id(name);
        anyhow::ensure!(
            region.is_none_or(|region| placement.jurisdiction(region).is_some()),
            "the pack comes from a jurisdiction, but region {name} has none in this cluster: run `folkmoot region set {name} --jurisdiction NAME` first. If the data may rest anywhere, remove `region` from groups.jsonl and people.jsonl in the pack"
        );
    }
    Ok(())
}

/// Imports `pack`. With `is_trial`, it changes nothing and only reports what it would do.
pub(crate) fn run(
    services: &Services,
    pack: File,
    is_trial: bool,
    progress: &Mutex<Progress>,
) -> anyhow::Result<Report> {
    let mut pack = Archive::of_zip(pack)?;
    let Manifest {
        source,
        latest_ms,
        bring_back,
        revoke,
        ..
    } = Manifest::read(&mut pack)?;
    let people: Vec<Person> = pack.read(format::PEOPLE, json::lines)?;
    let groups: Vec<Group> = pack.read(format::GROUPS, json::lines)?;
    if source.starts_with(format::EXPORTED) {
        check_jurisdictions(services, &people, &groups)?;
    }
    let mut plans = wait(people::plan(services, &source, people))?;
    let mut import = Import {
        services,
        pack,
        source,
        people: People::new(&plans),
        latest_ms,
        revokes: revoke == Some(true),
        bring_back,
        report: Mutex::default(),
        progress,
    };
    if is_trial || revoke.is_none() {
        let mut trial = Report::default();
        for leaver in wait(people::leavers(services, &plans))? {
            if leaver.may_disable {
                trial.lose(&leaver.title, "disable the account");
            }
        }
        for (position, group) in groups.iter().enumerate() {
            for step in group::lost_rights(&import, position, group)? {
                trial.lose(&group.title(), &step.to_string());
            }
            if let Some(reason) = group::obstacle(&import, position, group)? {
                trial.leave_out(position, reason, &group.name);
            }
        }
        if is_trial {
            trial.people = plans.iter().map(people::Plan::report).collect();
            return Ok(trial);
        }
        trial.require_no_lost_rights()?;
    }
    wait(people::create(services, &mut plans))?;
    import.people = People::new(&plans);
    import.report.lock().people = plans.iter().map(people::Plan::report).collect();
    for leaver in wait(people::leavers(services, &plans))? {
        let what = if leaver.may_disable && import.revokes {
            wait(services.disable(leaver.user))?;
            "has left the source, and is disabled now"
        } else {
            "has left the source, but is not disabled here"
        };
        import.report.lock().note(&leaver.title, what);
    }
    for (position, group) in groups.iter().enumerate() {
        match group::import(&import, position, group) {
            Ok(imported) => import.report.lock().groups.extend(imported),
            Err(error) => match error.downcast_ref::<Fault>().map(|fault| fault.code) {
                Some(Code::Dissolved) => import.leave_out(position, group::DISSOLVED, &group.name),
                Some(Code::Forbidden) => import.leave_out(position, group::TAKEN, &group.name),
                _ => {
                    return Err(error.context(format!(
                        "the import has stopped in group {}: run it again to add the rest",
                        group.id
                    )));
                }
            },
        }
        progress.lock().groups += 1;
    }
    Ok(import.report.into_inner())
}
