//! The threads that forward media. Each has its own calls, and sleeps while they need nothing.

use std::collections::HashMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::thread::JoinHandle;
use std::time::Instant;

use folkmoot_wire::limits::calls::NODE_SEATS;
use folkmoot_wire::proto::SeatEnd;

use crate::api::CallId;
use crate::call::Call;
use crate::connection::Farewell;
use crate::demux::Arrival;
use crate::inbox::{Command, Inbox};
use crate::load::{Load, Meter};
use crate::shared::Shared;

/// Starts the thread with that index. It ends after [`Inbox::stop`].
pub fn start(
    index: usize,
    inbox: Arc<Inbox>,
    shared: Arc<Shared>,
) -> std::io::Result<JoinHandle<()>> {
    std::thread::Builder::new().name(format!("calls-{index}")).spawn(move || {
        // Lower this thread's priority, so that the chat comes first. Only on Linux does `nice`
        // affect one thread, and not the process. This crate's tests skip it, since there the
        // thread has to keep up with clients on a busy machine.
        #[cfg(all(target_os = "linux", not(test)))]
        let _ = rustix::process::nice(5);
        let run = || {
            let cpu = Meter::starting_at((shared.cpu_time)(), Instant::now());
            Worker { index, shared: &shared, calls: HashMap::new(), farewells: Vec::new(), cpu }.run(&inbox);
        };
        while catch_unwind(AssertUnwindSafe(run)).is_err() {
            tracing::error!("a thread of the forwarder panicked, and its people have to join their calls again; please report this");
        }
    })
}

/// Returns the CPU time of this thread, in nanoseconds, or 0 if the system does not report it.
pub fn cpu_time() -> u64 {
    // Only the first number counts. The second is the time spent waiting for a core, which is not
    // our load.
    let text = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    text.split(' ')
        .next()
        .and_then(|time| time.parse().ok())
        .unwrap_or(0)
}

struct Worker<'a> {
    index: usize,
    shared: &'a Shared,
    calls: HashMap<CallId, Call>,
    farewells: Vec<Farewell>,
    cpu: Meter,
}

impl Worker<'_> {
    fn run(mut self, inbox: &Inbox) {
        loop {
            let wake = self.do_what_is_due();
            let work = inbox.take(wake);
            for (call, command) in work.commands {
                self.run_command(call, command, Instant::now());
            }
            for arrival in work.packets {
                self.receive(&arrival, Instant::now());
            }
            if work.is_last {
                // The last commands may have left messages to send.
                self.do_what_is_due();
                return;
            }
        }
    }

    fn load(&mut self, now: Instant) -> Load {
        self.shared.load(now).max(Load::of(
            self.cpu.rate(now, self.shared.cpu_time),
            1_000_000_000,
        ))
    }

    fn count_seats(&self) {
        self.shared.seats[self.index].store(self.calls.values().map(Call::seats).sum(), Relaxed);
    }

    /// Runs the calls and farewells that are due. Returns when the next one is due.
    fn do_what_is_due(&mut self) -> Option<Instant> {
        let now = Instant::now();
        let load = self.load(now);
        for (id, call) in &mut self.calls {
            if call.wake.is_some_and(|wake| wake <= now) {
                call.run(load, Instant::now());
                self.farewells.append(&mut call.farewells);
                self.shared.send_traffic(*id, &mut call.traffic);
            }
        }
        self.count_seats();
        let mut wake = self.calls.values().filter_map(|call| call.wake).min();
        self.farewells.retain_mut(|farewell| {
            let next = farewell.run(Instant::now());
            wake = wake.into_iter().chain(next).min();
            next.is_some()
        });
        wake
    }

    fn receive(&mut self, arrival: &Arrival, now: Instant) {
        if self
            .calls
            .get_mut(&arrival.endpoint.call)
            .is_some_and(|call| call.receive(arrival, now))
        {
            return;
        }
        match self
            .farewells
            .iter_mut()
            .find(|farewell| farewell.connection.has_endpoint(&arrival.endpoint))
        {
            Some(farewell) => _ = farewell.connection.receive(arrival, now, &mut Vec::new()),
            None => self.shared.count_drop(),
        }
    }

    fn run_command(&mut self, id: CallId, command: Command, now: Instant) {
        let has_room = self.load(now) < Load::Full && self.shared.all_seats() < NODE_SEATS;
        // Commands come only for calls that the forwarder has given to this thread.
        let call = self
            .calls
            .entry(id)
            .or_insert_with(|| Call::new(self.shared.users.clone(), now));
        match command {
            Command::Join(join, answer) => {
                let (joining, connection) = *join;
                let is_new = joining.seat == 0;
                let result = call.join(joining, connection, has_room, now);
                self.count_seats();
                // If the request was cancelled, no client knows of the new seat, so remove it.
                if let (Err(Ok(number)), true) = (answer.send(result), is_new) {
                    self.run_command(id, Command::Remove(number), now);
                }
            }
            Command::Leave(user, number) => {
                call.free(|seat| seat.number == number && seat.user == user, None, now)
            }
            Command::SetRights(number, rights) => call.set_rights(number, rights, now),
            Command::Remove(number) => {
                call.free(|seat| seat.number == number, Some(SeatEnd::Removed), now)
            }
            Command::End(why) => {
                call.end(why, now);
                self.shared.send_traffic(id, &mut call.traffic);
                self.farewells.append(&mut call.farewells);
                self.calls.remove(&id);
            }
            Command::Link(node) => call.link(node, now),
            Command::Traffic(traffic) => call.receive_traffic(*traffic, now),
            Command::Roster(answer) => _ = answer.send(call.roster(now)),
        }
    }
}
