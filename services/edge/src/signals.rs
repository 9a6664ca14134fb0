//! Accepts signals from senders, and runs this node's [`Exchange`] of signals and viewers. Each
//! group has a *hub*: the node that collects its signals, passes them on, and sums up its viewers.
//! [`folkmoot_actions::signals`] describes how signals travel.

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::atomic::Ordering;
use std::time::Duration;

use folkmoot_actions::signals::{Due, Exchange};
use folkmoot_actions::watching::group_of;
use folkmoot_chat::may_signal;
use folkmoot_wire::limits::live::{
    SIGNAL_COUNT_MAX, SIGNAL_INTERVAL, SIGNAL_NAME_MAX, SIGNAL_VALUE_MAX, VIEWERS_INTERVAL,
};
use folkmoot_wire::proto::send_signal::Signal;
use folkmoot_wire::proto::signal_request::What;
use folkmoot_wire::proto::{
    GetStreamText, MemberAuthority, MemberStatus, MemberValue, Row, SignalCount, SignalDelivery,
    SignalReply, SignalRequest, SignalValue, Signals, StreamPiece,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId};
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::state::Core;
use crate::stats::Counters;

/// Checks a signal, and passes it on. `sender` is a member or a watcher, or `None` for the
/// application.
///
/// # Errors
/// `invalid` or `too_large` for its form; as [`may_signal`] and the word lists for its sender.
pub(crate) async fn send(
    core: &Core,
    group: GroupId,
    sender: Option<UserId>,
    name: String,
    signal: Signal,
) -> Result<(), Fault> {
    check_form(&name, &signal, sender.is_some())?;
    if let Some(user) = sender {
        check_sender(core, group, user, &name, &signal).await?;
    }
    let mut signals = Signals::default();
    match signal {
        Signal::Count(count) => {
            let count = u64::from(count);
            signals.counts.push(SignalCount { name, count });
        }
        Signal::Value(value) => signals.values.push(SignalValue {
            sender: sender.map(|user| user.to_bytes()).unwrap_or_default(),
            name,
            value,
        }),
    }
    Counters::add(&core.counters.signals);
    change(core, |exchange, now| exchange.send(group, signals, now));
    Ok(())
}

/// Checks the name and size of a signal. Only a user's count is limited, because the application
/// may send the sum for many people.
fn check_form(name: &str, signal: &Signal, is_of_user: bool) -> Result<(), Fault> {
    let too_large = |detail: String| Err(Fault::new(Code::TooLarge, detail));
    if name.len() > SIGNAL_NAME_MAX {
        let len = name.len();
        return too_large(format!("name: {len} bytes, at most {SIGNAL_NAME_MAX}"));
    }
    if name.is_empty() || name.contains(char::is_control) {
        let detail = "name: must not be empty, or contain control characters";
        return Err(Fault::new(Code::Invalid, detail));
    }
    match signal {
        Signal::Count(0) => Err(Fault::new(Code::Invalid, "count: must be at least 1")),
        Signal::Count(count) if is_of_user && *count > SIGNAL_COUNT_MAX => {
            too_large(format!("count: {count}, at most {SIGNAL_COUNT_MAX}"))
        }
        Signal::Value(value) if value.len() > SIGNAL_VALUE_MAX => {
            let len = value.len();
            too_large(format!("value: {len} bytes, at most {SIGNAL_VALUE_MAX}"))
        }
        _ => Ok(()),
    }
}

async fn check_sender(
    core: &Core,
    group: GroupId,
    user: UserId,
    name: &str,
    signal: &Signal,
) -> Result<(), Fault> {
    let cluster_port = &core.cluster_port;
    let found = cluster_port.row(group, RowKey::Group).await?;
    let settings = group_of(found).ok_or(Code::NotFound)?;
    let is_value = matches!(signal, Signal::Value(_));
    let key = RowKey::Member(user);
    let mut authority = authority_in(cluster_port.row(group, key).await?);
    // Ask the home, because the user may have joined a moment ago. Skip this in a watchable group,
    // so that a crowd of watchers does not load the home.
    if is_value && authority.status() != MemberStatus::Member && !settings.watchable {
        authority = authority_in(cluster_port.row_at_home(group, key).await?);
    }
    may_signal(&settings, authority, is_value, cluster_port.wall_ms())?;
    let moderation = core.options.moderation.as_ref();
    let Some(moderation) = moderation.filter(|service| service.is_on()) else {
        return Ok(());
    };
    match signal {
        Signal::Count(_) => moderation.admit_anonymous(group, name),
        Signal::Value(value) => {
            let texts = [name, value.as_str()];
            moderation.admit_texts(user, Some(group), &texts).await
        }
    }
}

fn authority_in(found: Option<Row>) -> MemberAuthority {
    let member: MemberValue = found.and_then(Row::content).unwrap_or_default();
    member.authority.unwrap_or_default()
}

/// Passes a piece of a streamed message on to the viewers. The group need not be active here. This
/// edge sends the text again if the hub lacks a part of it.
pub(crate) fn publish_piece(core: &Core, group: GroupId, piece: StreamPiece) {
    let signals = Signals {
        pieces: vec![piece],
        ..Signals::default()
    };
    change(core, |exchange, now| exchange.send(group, signals, now));
}

/// Returns the text of a streamed message so far, from the hub or else from this node. The caller
/// checks who may read it, and that the message is not recalled.
pub(crate) async fn text_so_far(core: &Core, group: GroupId, seq: u64) -> Option<StreamPiece> {
    let wanted = GetStreamText {
        group: group.to_bytes(),
        seq,
    };
    let reply = ask_hub(core, group, What::TextOf(wanted)).await;
    let text = reply.ok().and_then(|reply| reply.text);
    text.or_else(|| core.exchange.lock().text(group, seq))
}

/// Returns the number of sessions that have a group active, across all nodes that reach its hub.
pub(crate) async fn viewers(core: &Core, group: GroupId) -> Result<u64, Fault> {
    let reply = ask_hub(core, group, What::ViewersOf(group.to_bytes())).await;
    let detail = "the node that counts the viewers did not answer: try again";
    let reply = reply.map_err(|_| Fault::new(Code::Unavailable, detail))?;
    Ok(reply.viewers.first().map_or(0, |sum| sum.viewers))
}

/// Handles a request about signals or viewers from the node `from`, which may be this one.
pub(crate) fn answer(
    core: &Core,
    from: NodeId,
    request: SignalRequest,
) -> Result<SignalReply, Fault> {
    change(core, |exchange, now| exchange.answer(from, request, now))
}

/// Runs `work` with the locked exchange and the time since the edge started. Requests a tick if the
/// exchange then has work to do.
fn change<T>(core: &Core, work: impl FnOnce(&mut Exchange, Duration) -> T) -> T {
    let mut exchange = core.exchange.lock();
    let result = work(&mut exchange, core.started.elapsed());
    if exchange.has_work() {
        core.fanout.signals_due.notify_one();
    }
    result
}

fn hub_of(core: &Core, group: &GroupId) -> NodeId {
    match &core.options.signals {
        Some(port) => port.hub_of(group),
        None => core.cluster_port.node(),
    }
}

async fn ask_hub(core: &Core, group: GroupId, what: What) -> Result<SignalReply, Fault> {
    let request = SignalRequest { what: Some(what) };
    ask(core, hub_of(core, &group), request).await
}

async fn ask(core: &Core, node: NodeId, request: SignalRequest) -> Result<SignalReply, Fault> {
    match &core.options.signals {
        Some(port) if node != core.cluster_port.node() => port.ask(node, request).await,
        _ => answer(core, node, request),
    }
}

/// Runs the ticks of the exchange for as long as the edge runs. Without signals, it wakes only for
/// the periodic rounds that count viewers. The deadline of calls to other nodes limits how many are
/// open.
pub(crate) async fn run(core: &Core) {
    let (mut requests, mut deliveries) = (FuturesUnordered::new(), FuturesUnordered::new());
    let mut ticks = Ticks::default();
    let mut round = core.cluster_port.next_beat(VIEWERS_INTERVAL);
    loop {
        let mut next_tick = pin!(wait_for_tick(core, round));
        loop {
            tokio::select! {
                biased;
                () = &mut next_tick => break,
                Some(()) = requests.next() => {}
                Some(()) = deliveries.next() => {}
            }
        }
        let is_round = Instant::now() >= round;
        if is_round {
            round = core.cluster_port.next_beat(VIEWERS_INTERVAL);
        }
        let due = ticks.tick(core, is_round);
        for (hub, request) in due.requests {
            requests.push(send_request(core, hub, request));
        }
        if !due.deliveries.is_empty() {
            deliveries.push(deliver(core, due.deliveries));
        }
    }
}

/// Waits until `round`, or, if the exchange gets work before that, until the next beat of
/// [`SIGNAL_INTERVAL`].
async fn wait_for_tick(core: &Core, round: Instant) {
    let has_work = timeout_at(round, core.fanout.signals_due.notified());
    if has_work.await.is_ok() {
        sleep_until(core.cluster_port.next_beat(SIGNAL_INTERVAL)).await;
    }
}

async fn send_request(core: &Core, hub: NodeId, request: SignalRequest) {
    let is_report = matches!(request.what, Some(What::Report(_)));
    let reply = ask(core, hub, request).await;
    if let Err(fault) = &reply {
        tracing::debug!(node = hub.0, %fault, "a hub did not take signals or viewers");
    }
    change(core, |exchange, _| {
        exchange.answered(hub, is_report, reply.as_ref().ok());
    });
}

async fn deliver(core: &Core, deliveries: Vec<SignalDelivery>) {
    if let Some(port) = &core.options.signals {
        port.deliver(deliveries).await;
    }
}

/// State that is carried from one tick to the next.
#[derive(Default)]
struct Ticks {
    /// The port's `routes_version` at the last round. A change means that hubs may have moved.
    routes_version: u64,
    /// The groups in which sessions wait for the next round to learn the number of viewers.
    lacking_viewers: BTreeSet<GroupId>,
}

impl Ticks {
    /// Runs one tick, and pushes signals to the sessions of this node. With `is_round`, the tick
    /// also counts viewers. Returns what remains to be sent to other nodes.
    fn tick(&mut self, core: &Core, is_round: bool) -> Due {
        let port = core.options.signals.as_ref();
        let version = port.map_or(0, |port| port.routes_version());
        let must_reroute =
            is_round && std::mem::replace(&mut self.routes_version, version) != version;
        let viewers = core.fanout.take_changed_viewers();
        // A group that has just begun to show its viewers may get no new total from the hub, so
        // tell its sessions in the next round anyway.
        self.lacking_viewers
            .extend(viewers.iter().map(|(group, ..)| *group));
        let find_hub = |group: &GroupId| hub_of(core, group);
        let mut due = change(core, |exchange, now| {
            if must_reroute {
                exchange.reroute(&find_hub);
            }
            for (group, all, hidden) in viewers {
                exchange.set_viewers(group, all, hidden, find_hub(&group));
            }
            exchange.tick(now, is_round, &find_hub)
        });
        let mut arrived = std::mem::take(&mut due.arrived);
        if is_round {
            for group in std::mem::take(&mut self.lacking_viewers) {
                arrived.entry(group).or_default();
            }
        }
        let (now, counters) = (Instant::now(), &core.counters);
        for (group, signals) in arrived {
            let pushed = core.fanout.push_signals(group, &signals, is_round, now);
            if pushed.lacks_viewers {
                self.lacking_viewers.insert(group);
            }
            let (sent, dropped) = (&counters.signal_frames, &counters.dropped_signal_frames);
            sent.fetch_add(pushed.sent, Ordering::Relaxed);
            dropped.fetch_add(pushed.dropped, Ordering::Relaxed);
        }
        due
    }
}
