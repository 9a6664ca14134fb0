//! Answers other nodes' requests for reports about this node, and keeps statistics for the console.

pub(crate) mod answers;
pub mod day;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_cluster::questions;
use folkmoot_node_core::boot::Running;
use folkmoot_ports::push::Connected;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::StoreError;
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId};
use parking_lot::Mutex;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_util::task::AbortOnDropHandle;

use crate::expired_report;
use crate::health::Health;
use answers::{
    ArrivedGroups, BackupPart, Certificate, Disk, GroupReport, LargeGroup, NodeReport,
    PersonReport, Wanted, by_name,
};
use day::{Day, STEP_MS, Step};

/// Interval between two samples of the statistics.
const SAMPLE_EVERY: Duration = Duration::from_secs(20);
/// Number of groups in the lists of the busiest and the largest ones.
pub(crate) const TOP_GROUPS: usize = 10;
/// Maximum number of unconfirmed people that a report lists for each identity provider.
const UNCONFIRMED_LISTED: usize = 10;
/// How long a report waits for a new list of the largest groups before it uses the previous list.
const SURVEY_WAIT: Duration = Duration::from_secs(1);
/// The interval between two scans for the largest groups, as a multiple of the last scan's
/// duration.
const SURVEY_PAUSE: u32 = 50;

/// The counters at the last sample.
struct Sampled {
    at: Instant,
    entries: BTreeMap<ShardId, u64>,
    deliveries: u64,
    delivery_ms: u64,
}

/// Keeps this node's statistics, and builds its [`NodeReport`].
struct Reporter {
    running: Weak<Running>,
    figures: Mutex<(Day, Sampled)>,
    /// When the next scan for the largest groups may start. A running scan holds the lock.
    next_survey: tokio::sync::Mutex<Instant>,
    largest_groups: Mutex<Vec<LargeGroup>>,
}

/// Samples the statistics and answers requests for reports, until the returned handle is dropped.
pub fn start(running: &Arc<Running>) -> AbortOnDropHandle<()> {
    let sampled = Sampled {
        at: Instant::now(),
        entries: BTreeMap::new(),
        deliveries: 0,
        delivery_ms: 0,
    };
    let reporter = Arc::new(Reporter {
        running: Arc::downgrade(running),
        figures: Mutex::new((Day::default(), sampled)),
        next_survey: tokio::sync::Mutex::new(Instant::now()),
        largest_groups: Mutex::default(),
    });
    serve(running, answers::BUSIEST, |running, shard: u32| {
        busiest_groups(&running.node.cluster, ShardId(shard))
    });
    serve(running, answers::GROUP, |running, group: String| {
        group_report(running, &group)
    });
    serve(running, expired_report::TOPIC, |running, question| {
        expired_report::of_shard(&running.node.cluster, question)
    });
    serve(running, answers::PERSON, |running, user: String| {
        person_report(running, &user)
    });
    let shared = Arc::clone(&reporter);
    questions::serve(&running.node.cluster, answers::NODE, move |wanted| {
        Arc::clone(&shared).answer(wanted)
    });
    AbortOnDropHandle::new(tokio::spawn(async move {
        while let Some(running) = reporter.running.upgrade() {
            reporter.sample(&running);
            let next = running.node.cluster.view.next_beat(SAMPLE_EVERY);
            drop(running);
            sleep_until(next).await;
        }
    }))
}

/// Registers `answer` as the handler of `topic`. It runs on a blocking thread, so it may wait for
/// the disk.
pub(crate) fn serve<Q, A>(
    running: &Arc<Running>,
    topic: &'static str,
    answer: fn(&Running, Q) -> Result<A, Fault>,
) where
    Q: DeserializeOwned + Send + 'static,
    A: Serialize + Send + 'static,
{
    let weak = Arc::downgrade(running);
    questions::serve(&running.node.cluster, topic, move |question: Q| {
        let weak = weak.clone();
        blocking(move || answer(&*weak.upgrade().ok_or(Code::Unavailable)?, question))
    });
}

/// Runs `work` on a blocking thread, so that it does not delay this node's messages.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Fault> + Send + 'static,
) -> Result<T, Fault> {
    let done = spawn_blocking(work).await;
    done.map_err(|error| Fault::new(Code::Internal, error.to_string()))?
}

impl Reporter {
    /// Adds what has happened since the last sample to the statistics of the day.
    fn sample(&self, running: &Running) {
        let cluster = &running.node.cluster;
        let deliveries = running.node.edge.delivery_times();
        let free_bytes = running.disk.size_and_free().map(|(_, free)| free);
        let (day, sampled) = &mut *self.figures.lock();
        let mut entries = 0;
        for shard in cluster.view.placement().shards() {
            let Some(feed) = cluster.feed(shard.id) else {
                continue;
            };
            let total = feed.traffic.lock().total();
            let before = sampled.entries.insert(shard.id, total).unwrap_or(0);
            // Every voter sees the entries, and only one of them may count them.
            if cluster.leads(shard.id) {
                entries += total.saturating_sub(before);
            }
        }
        day.add(Step {
            number: cluster.wall_ms() / STEP_MS,
            counted_ms: sampled.at.elapsed().as_millis() as u64,
            entries,
            deliveries: deliveries.count().saturating_sub(sampled.deliveries),
            delivery_ms: deliveries.sum_ms.saturating_sub(sampled.delivery_ms),
            online: cluster.figures().online as u64,
            free_bytes,
        });
        sampled.at = Instant::now();
        (sampled.deliveries, sampled.delivery_ms) = (deliveries.count(), deliveries.sum_ms);
    }

    async fn answer(self: Arc<Self>, wanted: Wanted) -> Result<NodeReport, Fault> {
        let running = self.running.upgrade().ok_or(Code::Unavailable)?;
        if wanted.largest_groups {
            let survey = tokio::spawn(Arc::clone(&self).survey(Arc::clone(&running)));
            let _ = timeout(SURVEY_WAIT, survey).await;
        }
        blocking(move || Ok(self.report(&running, wanted))).await
    }

    /// Refreshes the list of the largest groups, unless a refresh ran recently or is running.
    async fn survey(self: Arc<Self>, running: Arc<Running>) {
        let (Ok(mut next), start) = (self.next_survey.try_lock(), Instant::now()) else {
            return;
        };
        if start < *next {
            return;
        }
        match blocking(move || largest_groups(&running).map_err(|error| failed(&error))).await {
            Ok(groups) => *self.largest_groups.lock() = groups,
            Err(fault) => tracing::warn!(%fault, "cannot find the largest groups"),
        }
        *next = start + start.elapsed() * SURVEY_PAUSE;
    }

    fn report(&self, running: &Running, wanted: Wanted) -> NodeReport {
        let cluster = &running.node.cluster;
        self.sample(running);
        let (steps, growth_per_day) = {
            let (day, _) = &*self.figures.lock();
            (wanted.day.then(|| day.steps()), day.growth_per_day())
        };
        let disk = running.disk.size_and_free().map(|(size, free)| Disk {
            size,
            free,
            reserve: running.disk.reserve,
            store: cluster.store.approximate_bytes() + cluster.journal.approximate_bytes(),
            growth_per_day,
        });
        let mut report = NodeReport {
            disk,
            round_trips: round_trips(cluster),
            day: steps.unwrap_or_default(),
            key_calls: by_name(running.key_calls.range(..)),
            ..brief(running)
        };
        if wanted.largest_groups {
            report.largest_groups = self.largest_groups.lock().clone();
        }
        let placement = cluster.view.placement();
        let votes = |shard: &&Shard| shard.voters.contains(&cluster.me());
        for shard in placement.shards().filter(votes) {
            if let Some(feed) = cluster.feed(shard.id) {
                let rate = feed.traffic.lock().per_minute(Instant::now());
                report.entries_per_minute.insert(shard.id.0, rate);
            }
            if wanted.shard_bytes
                && let Ok(bytes) = running.disk.shard_bytes(shard)
            {
                report.shard_bytes.insert(shard.id.0, bytes);
            }
        }
        report
    }
}

/// Builds the cheap part of a report, which needs no new measurement.
pub(crate) fn brief(running: &Running) -> NodeReport {
    let (cluster, backup) = (&running.node.cluster, running.backups.figures());
    let certificate = running.certificate_state();
    // Certificates follow the system clock, and not the time of the cluster.
    let now = Duration::from_millis(SystemClock.wall_ms());
    let (problem, missing_names) = match certificate.problem {
        Some(problem) => (Some(problem.why), problem.missing_names),
        None => (None, Vec::new()),
    };
    let moderation = running.node.moderation.figures();
    let check_calls = moderation.last_calls.map(|calls| ("", calls));
    let mut report = NodeReport {
        unready: Health::of(running).unready,
        warnings: Vec::from_iter(cluster.clock_warning()),
        unrepaired_logs: cluster.reads.damaged.unrepaired(),
        hook_calls: by_name(running.hooks.last_calls()),
        bot_calls: by_name(running.commands.last_calls()),
        check_calls: by_name(Vec::from_iter(check_calls)),
        check_unanswered: moderation.unanswered,
        word_matches: moderation.matches,
        bucket_failure: running.bucket.failure(),
        folder_copy: running.copies.copy(),
        provider_calls: by_name(running.oidc.log.last_calls()),
        backup: BackupPart {
            failure: running.backups.failure().map(|(why, _)| why),
            age_ms: backup.age_ms,
            checked_age_ms: backup.checked_age_ms,
            is_replaced: running.backups.is_replaced() || running.node.is_replaced(),
        },
        archive_failures: cluster.archive_failures(),
        archive_loss: (running.archive.as_ref())
            .map(|bucket| bucket.lost())
            .filter(|lost| lost.objects > 0)
            .map(|lost| lost.to_string()),
        lost_files: backup.lost_files,
        uploaders_of_lost_files: backup.uploaders_of_lost_files,
        certificate: Some(Certificate {
            source: certificate.source.to_owned(),
            left_ms: certificate.ends.saturating_sub(now).as_millis() as u64,
            problem,
            missing_names,
        }),
        ..NodeReport::default()
    };
    for (provider, last) in running.oidc.log.last_groups() {
        let arrived = ArrivedGroups {
            at_ms: last.at_ms,
            groups: last.groups,
            allowed: last.turned_away == 0,
            turned_away: last.turned_away,
        };
        report.provider_groups.insert(provider, arrived);
    }
    for (provider, people) in running.oidc.unconfirmed.people(cluster.wall_ms()) {
        let people = people
            .iter()
            .take(UNCONFIRMED_LISTED)
            .map(UserId::to_string);
        report
            .provider_unconfirmed
            .insert(provider, people.collect());
    }
    if let Some(push) = &running.node.push {
        report.push_services = push.services().into_iter().map(str::to_owned).collect();
        report.push_retrying = push.retrying() as u64;
        report.push_calls = by_name(push.last_calls());
    }
    report
}

fn failed(error: &StoreError) -> Fault {
    Fault::new(Code::StorageFailed, error.to_string())
}

fn invalid(error: &impl ToString) -> Fault {
    Fault::new(Code::Invalid, error.to_string())
}

/// The shortest round trip to each other region, in milliseconds.
fn round_trips(cluster: &Cluster) -> BTreeMap<String, f64> {
    let placement = cluster.view.placement();
    let here = placement.region_of_node(cluster.me());
    let mut shortest = BTreeMap::new();
    for (id, record) in placement.nodes() {
        if here != Some(&record.region)
            && cluster.reaches(id)
            && let Some(round_trip) = cluster.peers.round_trip(id)
        {
            let ms = round_trip.as_secs_f64() * 1_000.0;
            let known = shortest.entry(record.region.clone()).or_insert(ms);
            *known = ms.min(*known);
        }
    }
    shortest
}

fn largest_groups(running: &Running) -> Result<Vec<LargeGroup>, StoreError> {
    let cluster = &running.node.cluster;
    let placement = cluster.view.placement();
    let led = placement.shards().filter(|shard| cluster.leads(shard.id));
    let led: Vec<Shard> = led.cloned().collect();
    let mut groups = Vec::new();
    // Entries differ in size, so measure several times as many of the longest logs as the list
    // needs.
    for (entries, place) in running.disk.longest_logs(&led, 5 * TOP_GROUPS)? {
        groups.push(LargeGroup {
            group: place.group.to_string(),
            entries,
            bytes: running.disk.group_bytes(&place)?,
        });
    }
    groups.sort_by_key(|group| std::cmp::Reverse(group.bytes));
    groups.truncate(TOP_GROUPS);
    Ok(groups)
}

/// Returns the entries per minute of the groups in a shard.
fn rates_in(cluster: &Cluster, shard: ShardId) -> Result<BTreeMap<GroupId, f64>, Fault> {
    let feed = cluster.feed(shard).ok_or(Code::Unavailable)?;
    let rates = feed.traffic.lock().groups_per_minute(Instant::now());
    Ok(rates)
}

fn busiest_groups(cluster: &Cluster, shard: ShardId) -> Result<Vec<(String, f64)>, Fault> {
    let mut rates = Vec::from_iter(rates_in(cluster, shard)?);
    rates.sort_by(|a, b| b.1.total_cmp(&a.1));
    let busiest = rates.into_iter().take(TOP_GROUPS);
    Ok(busiest
        .map(|(group, rate)| (group.to_string(), rate))
        .collect())
}

fn group_report(running: &Running, group: &str) -> Result<GroupReport, Fault> {
    let cluster = &running.node.cluster;
    let group: GroupId = group.parse().map_err(|error| invalid(&error))?;
    let home = cluster.view.home_of(&group).ok_or(Code::NotFound)?;
    let rate = rates_in(cluster, home.id)?.remove(&group);
    let bytes = running.disk.group_bytes(&home.place(group));
    Ok(GroupReport {
        entries_per_minute: rate.unwrap_or(0.0),
        bytes: bytes.map_err(|error| failed(&error))?,
    })
}

fn person_report(running: &Running, user: &str) -> Result<PersonReport, Fault> {
    let user: UserId = user.parse().map_err(|error| invalid(&error))?;
    let push = running.node.push.as_ref();
    let calls = push.map(|push| push.last_calls_for(user));
    Ok(PersonReport {
        is_in_use: match running.node.cluster.connected(&user) {
            Connected::InUse => Some(true),
            Connected::Away => Some(false),
            Connected::Unknown | Connected::Elsewhere => None,
        },
        push_calls: by_name(calls.unwrap_or_default()),
    })
}
