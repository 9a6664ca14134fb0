//! The bucket and the backup, which hold the data of all regions outside the nodes. The operator
//! states that they lie in the cluster's jurisdiction, so a cluster with either has at most one.

use std::collections::BTreeSet;

use folkmoot_backup::settings::Settings;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::residency::CopyMedium;
use folkmoot_replication::meta::shared_config::values;
use folkmoot_wire::{Code, Fault};

/// A bucket or a backup.
pub(super) struct OutsideStorage {
    pub(super) medium: CopyMedium,
    /// The name of the bucket, or the URL of the backup.
    pub(super) name: String,
}

impl OutsideStorage {
    fn describe(&self) -> String {
        match self.medium {
            CopyMedium::Backup => format!("the backup at {}", self.name),
            _ => format!("the bucket {}", self.name),
        }
    }
}

/// The bucket that this node uses, the one that the nodes use after their next start, and the
/// backup unless it is turned off.
pub(super) fn all(running: &Running) -> Vec<OutsideStorage> {
    let placement = running.placement();
    let own = running.config.optional("s3_bucket").map(str::to_owned);
    let shared = values(placement.state()).remove("s3_bucket");
    let buckets: BTreeSet<String> = own.into_iter().chain(shared).collect();
    let backup = Settings::of(placement.state()).filter(|settings| settings.series.is_some());
    let backup = backup.map(|settings| settings.location.url);
    let buckets = buckets.into_iter().map(|name| (CopyMedium::Bucket, name));
    let places = buckets.chain(backup.map(|url| (CopyMedium::Backup, url)));
    places
        .map(|(medium, name)| OutsideStorage { medium, name })
        .collect()
}

/// Checks that a cluster with these `places` and `existing` jurisdictions can have the jurisdiction
/// `name`. Returns the sentences to which the operator must agree.
pub(super) fn check_new_jurisdiction(
    places: &[OutsideStorage],
    existing: &BTreeSet<&str>,
    name: &str,
) -> Result<Vec<String>, Fault> {
    let other = existing.iter().find(|other| **other != name);
    if let Some((place, other)) = places.first().zip(other) {
        let detail = format!(
            "{} has the data of all regions, so the cluster can have only one jurisdiction, and it has {other}",
            place.describe()
        );
        return Err(Fault::new(Code::Invalid, detail));
    }
    let statement = |place: &OutsideStorage| {
        let place = place.describe();
        format!("You state that {place} lies in jurisdiction {name}. Folkmoot cannot check that.")
    };
    Ok(places.iter().map(statement).collect())
}

/// Checks that the operator has `stated` that a new bucket or backup lies in the jurisdiction of a
/// cluster with these `existing` ones.
///
/// # Errors
/// `invalid`, with what the operator must state.
pub fn check_new_place(
    place: &str,
    existing: &BTreeSet<&str>,
    stated: Option<&str>,
) -> Result<(), Fault> {
    let names = Vec::from_iter(existing.iter().copied());
    let detail = match (&names[..], stated) {
        ([], None) => return Ok(()),
        ([name], Some(stated)) if *name == stated => return Ok(()),
        ([], Some(stated)) => format!(
            "no region belongs to jurisdiction {stated}: run `folkmoot region set` first, or leave out --jurisdiction"
        ),
        ([name], _) => format!(
            "{place} gets the data of all regions, so it must lie in jurisdiction {name}. If it does, say so on the command line with --jurisdiction {name}"
        ),
        _ => format!(
            "{place} would get the data of all regions, so it needs a cluster with only one jurisdiction, and this one has {}",
            names.join(" and ")
        ),
    };
    Err(Fault::new(Code::Invalid, detail))
}

#[cfg(test)]
mod tests;
