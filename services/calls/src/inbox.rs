//! The queue of commands and packets for one forwarding thread.

use std::time::{Duration, Instant};

use folkmoot_wire::proto::{CallTraffic, SeatEnd};
use folkmoot_wire::{Fault, NodeId, UserId};
use parking_lot::{Condvar, Mutex};
use tokio::sync::oneshot;

use crate::api::{CallId, Joining, Rights, Roster};
use crate::demux::Arrival;
use crate::seat::SeatConnection;

/// Maximum number of packets that wait for one thread. Further ones are dropped.
const PACKETS: usize = 8_192;
/// While at least this many commands are queued, traffic from other nodes is dropped.
const COMMANDS: usize = 2_048;
/// An RTCP packet does not wake a thread that will wake within this time anyway. Each viewer
/// reports up to 20 times a second, and waking costs more than the report.
const REPORTS_WAIT: Duration = Duration::from_millis(20);

/// A command for the thread that runs a call.
#[derive(Debug)]
pub enum Command {
    Join(
        Box<(Joining, SeatConnection)>,
        oneshot::Sender<Result<u64, Fault>>,
    ),
    Leave(UserId, u64),
    SetRights(u64, Rights),
    Remove(u64),
    End(SeatEnd),
    Link(NodeId),
    Traffic(Box<CallTraffic>),
    Roster(oneshot::Sender<Roster>),
}

#[derive(Debug, Default)]
pub struct Work {
    /// The queued commands. Only `Command::Traffic` is ever dropped; the node limits the requests
    /// that cause the other commands.
    pub commands: Vec<(CallId, Command)>,
    pub packets: Vec<Arrival>,
    /// Whether the thread has to stop after this work.
    pub is_last: bool,
    /// When the sleeping thread wakes by itself.
    alarm: Option<Instant>,
}

#[derive(Debug, Default)]
pub struct Inbox {
    work: Mutex<Work>,
    has_work: Condvar,
}

impl Inbox {
    pub fn command(&self, call: CallId, command: Command) {
        let mut work = self.work.lock();
        if work.commands.len() < COMMANDS || !matches!(command, Command::Traffic(_)) {
            work.commands.push((call, command));
        }
        drop(work);
        self.has_work.notify_one();
    }

    /// Queues a packet. Returns false if the queue is full.
    pub fn deliver(&self, arrival: Arrival) -> bool {
        let mut work = self.work.lock();
        let has_room = work.packets.len() < PACKETS;
        if has_room {
            let can_wait = arrival.is_rtcp()
                && work
                    .alarm
                    .is_some_and(|alarm| alarm <= arrival.at + REPORTS_WAIT);
            work.packets.push(arrival);
            drop(work);
            if !can_wait {
                self.has_work.notify_one();
            }
        }
        has_room
    }

    pub fn stop(&self) {
        self.work.lock().is_last = true;
        self.has_work.notify_one();
    }

    /// Takes all queued work. If there is none, first sleeps until some arrives, or at most until
    /// `until`.
    pub fn take(&self, until: Option<Instant>) -> Work {
        let mut work = self.work.lock();
        let is_last = work.is_last;
        if work.commands.is_empty() && work.packets.is_empty() && !is_last {
            work.alarm = until;
            match until {
                Some(until) => _ = self.has_work.wait_until(&mut work, until),
                None => self.has_work.wait(&mut work),
            }
        }
        let next = Work {
            is_last: work.is_last,
            ..Work::default()
        };
        std::mem::replace(&mut work, next)
    }
}
