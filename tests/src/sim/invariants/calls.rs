//! One device of a user answers a ring, a banned user keeps no seat, and every call ends.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_ports::calls::{CallId, group_of};
use folkmoot_storage::log;
use folkmoot_wire::limits::calls::{CONFIRM_EVERY, UNCONFIRMED};
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use crate::sim::calls::Forwarders;
use crate::sim::findings::Findings;
use crate::sim::oracle::Oracle;
use crate::sim::quiet;
use crate::sim::sometimes::{Sometimes, State};
use crate::sim::world::World;

/// Without faults, a seat ends this soon after a ban: the copy gets the row, and the edge reads it.
const SOON: Duration = Duration::from_secs(10);
/// With faults: a node that is cut off keeps the seat, and its request may have been under way.
const AT_LAST: Duration = UNCONFIRMED.saturating_add(Duration::from_secs(30));
/// After the last person and the last fault, calls end within this time: nodes find each other
/// again, silent seats become free, the home asks twice, and a clock may have been a minute ahead.
const END_WITHIN: Duration = Duration::from_mins(4);

/// Checks the answers to two devices of a user, which have answered a new ring at the same time.
pub fn check_answers(oracle: &Oracle, call: CallId, user: UserId, answers: [Result<(), Code>; 2]) {
    match answers {
        [Ok(()), Err(Code::AlreadyExists)] | [Err(Code::AlreadyExists), Ok(())] => {
            oracle.sometimes.saw(State::OtherDeviceFirst);
        }
        [Ok(()), Ok(())] | [Err(Code::AlreadyExists), Err(Code::AlreadyExists)] => {
            let CallId { group, seq } = call;
            let what = format!("two devices of {user} answer call {seq} of {group}: {answers:?}");
            oracle.findings.under("rings").add(what);
        }
        _ => {}
    }
}

struct Ban {
    /// When it was acknowledged. `None`: it is planned, or under way.
    since: Option<Instant>,
    /// How long a seat may outlast it.
    limit: Duration,
    is_reported: bool,
}

/// The bans of a history. None is lifted.
pub struct Bans {
    findings: Findings,
    sometimes: Sometimes,
    all: Mutex<BTreeMap<(GroupId, UserId), Ban>>,
}

impl Bans {
    /// Nobody is banned.
    #[must_use]
    pub fn new(findings: Findings, sometimes: Sometimes) -> Self {
        Self {
            findings,
            sometimes,
            all: Mutex::default(),
        }
    }

    /// Announces a ban. False: the user has one already.
    pub fn plan(&self, group: GroupId, user: UserId, has_faults: bool) -> bool {
        let mut all = self.all.lock();
        let ban = all.entry((group, user)).or_insert(Ban {
            since: None,
            limit: if has_faults { AT_LAST } else { SOON },
            is_reported: false,
        });
        ban.since.is_none()
    }

    /// Records the outcome of a planned ban. One without an acknowledgement promises nothing.
    pub fn settle(&self, group: GroupId, user: UserId, is_acknowledged: bool) {
        let mut all = self.all.lock();
        match all.get_mut(&(group, user)) {
            Some(ban) if is_acknowledged => ban.since = Some(Instant::now()),
            _ => _ = all.remove(&(group, user)),
        }
    }

    /// Whether this user must keep a seat for as long as possible, to put a ban to the test.
    #[must_use]
    pub fn is_tested(&self, group: GroupId, user: UserId) -> bool {
        (self.all.lock().get(&(group, user))).is_some_and(|ban| !ban.is_reported)
    }

    /// Checks a seat that a forwarder has now.
    pub fn check_seat(&self, CallId { group, seq }: CallId, user: UserId, machine: usize) {
        if let Some(ban) = self.all.lock().get_mut(&(group, user))
            && let Some(age) = ban.since.map(|since| since.elapsed())
            && age > ban.limit
            && !ban.is_reported
        {
            ban.is_reported = true;
            self.findings.add(format!(
                "{age:?} after a ban, {user} has a seat at machine {machine} in call {seq} of {group}"
            ));
        }
    }

    /// Counts a seat that an edge has ended, if its user is banned.
    pub fn count_removal(&self, call: CallId, user: UserId) {
        let all = self.all.lock();
        if let Some(since) = all.get(&(call.group, user)).and_then(|ban| ban.since) {
            self.sometimes
                .saw(match since.elapsed() > 2 * CONFIRM_EVERY {
                    true => State::SeatUnconfirmed,
                    false => State::SeatBanned,
                });
        }
    }
}

/// Waits until no group has a running call, the line of each `started` one has its end, and no
/// forwarder has a call.
pub async fn all_end(world: &World, oracle: &Oracle, forwarders: &Forwarders, started: &[CallId]) {
    let end = Instant::now() + END_WITHIN;
    while let Some(what) = unended(world, forwarders, started) {
        if Instant::now() > end {
            let what = format!("{END_WITHIN:?} after the last person and fault, {what}");
            return oracle.findings.under("calls end").add(what);
        }
        sleep(Duration::from_secs(1)).await;
    }
}

fn unended(world: &World, forwarders: &Forwarders, started: &[CallId]) -> Option<String> {
    let homes: BTreeMap<_, _> = quiet::homes(world).into_iter().collect();
    let placement = quiet::placement(world).unwrap_or_default();
    let read = |group: &GroupId, key: RowKey| -> Option<Row> {
        let home = homes.get(group)?;
        let disk = quiet::home_disk(world, placement.shard(home.shard)?)?;
        log::read_row(&home.place.keyspace(disk), group, &key).ok()?
    };
    for group in homes.keys() {
        if let Some(call) = group_of(read(group, RowKey::Group)).call {
            return Some(format!("{group} has {call:?}"));
        }
    }
    for CallId { group, seq } in started {
        let line = match read(group, RowKey::Reactions(*seq)).and_then(|row| row.value) {
            Some(row::Value::Reactions(all)) => all.call,
            _ => None,
        };
        if line.as_ref().is_none_or(|line| line.ended_ms == 0) {
            return Some(format!("the line of call {seq} of {group} is {line:?}"));
        }
    }
    let (machine, CallId { group, seq }) = forwarders.any_call()?;
    Some(format!("machine {machine} forwards call {seq} of {group}"))
}
