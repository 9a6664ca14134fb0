//! The interface of the forwarder (SFU) for the rest of the node. A *seat* is one device's place in
//! a call.

use std::collections::HashMap;
use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::thread::JoinHandle;
use std::time::Instant;

use folkmoot_wire::proto::{CallSeat, CallTraffic, SeatEnd};
use folkmoot_wire::{Code, Fault, NodeId, UserId};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::oneshot;

use crate::api::{CallId, Joining, Options, Rights, Roster, Stats};
use crate::connection::Connection;
use crate::demux::{Arrival, ConnectionEndpoint, ReplyPath, Secrets};
use crate::inbox::{Command, Inbox};
use crate::peer::{self, Peer};
use crate::relay::Relay;
use crate::seat::SeatConnection;
use crate::shared::Shared;
use crate::{call, offer, threads};

/// Forwards the calls of one node. Dropping it closes all connections, and stops its threads.
#[derive(Debug)]
pub struct Forwarder {
    addresses: Vec<SocketAddr>,
    shared: Arc<Shared>,
    inboxes: Vec<Arc<Inbox>>,
    threads: Vec<JoinHandle<()>>,
    /// The index of each call's thread. Commands are queued under this lock, so no command follows
    /// the end of its call.
    calls: Mutex<HashMap<CallId, usize>>,
    relay: Relay,
}

/// Converts an IPv4-mapped IPv6 address, as a dual-stack socket reports it, back to IPv4.
fn unmapped(mut address: SocketAddr) -> SocketAddr {
    address.set_ip(address.ip().to_canonical());
    address
}

impl Forwarder {
    /// Starts the threads, which sleep until somebody joins. `socket` is a non-blocking clone of
    /// the UDP socket of QUIC, and is used only for sending.
    ///
    /// # Errors
    ///
    /// There is no address, or one that no client can send to; or a thread cannot start.
    pub fn start(options: Options, socket: UdpSocket) -> io::Result<Arc<Self>> {
        Self::start_with(options, socket, threads::cpu_time)
    }

    fn start_with(
        options: Options,
        socket: UdpSocket,
        cpu_time: fn() -> u64,
    ) -> io::Result<Arc<Self>> {
        let addresses: Vec<_> = options.addresses.iter().copied().map(unmapped).collect();
        if addresses.is_empty() || !addresses.iter().copied().all(peer::is_candidate) {
            let text = format!("calls need addresses that clients can reach, not {addresses:?}");
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        let shared = Arc::new(Shared::new(&options, socket, cpu_time)?);
        let inboxes: Vec<Arc<Inbox>> = shared.seats.iter().map(|_| Arc::default()).collect();
        let mut forwarder = Self {
            addresses,
            shared,
            inboxes,
            threads: Vec::new(),
            calls: Mutex::default(),
            relay: Relay::default(),
        };
        for (index, inbox) in forwarder.inboxes.iter().enumerate() {
            forwarder.threads.push(threads::start(
                index,
                inbox.clone(),
                forwarder.shared.clone(),
            )?);
        }
        Ok(Arc::new(forwarder))
    }

    /// Handles a datagram that is not QUIC. Never blocks: it drops packets that belong to no seat,
    /// or whose queue is full. Answers are sent from `to`, the address at which the socket got the
    /// datagram.
    pub fn receive(&self, from: SocketAddr, to: Option<IpAddr>, packet: &[u8]) {
        let from = unmapped(from);
        self.deliver(self.shared.demux.find(from, packet).and_then(|endpoint| {
            // Behind a router (NAT), `to` is none of our ICE candidates. Then any candidate of the
            // same IP family will do.
            let ours = self.addresses.iter().min_by_key(|ours| {
                (
                    Some(ours.ip()) != to.map(|to| to.to_canonical()),
                    ours.is_ipv4() != from.is_ipv4(),
                )
            })?;
            Arrival::new(endpoint, from, *ours, ReplyPath::Udp(to), packet)
        }));
    }

    fn deliver(&self, arrival: Option<Arrival>) {
        if !arrival.is_some_and(|arrival| self.inboxes[arrival.endpoint.thread].deliver(arrival)) {
            self.shared.count_drop();
        }
    }

    /// Serves one TURN client on a TCP stream, after the TLS handshake, until the connection ends.
    /// The client reaches only the seat whose password it has. Without a password, it is
    /// disconnected after 5 seconds.
    pub async fn relay<S: AsyncRead + AsyncWrite + Unpin + Send>(
        &self,
        stream: S,
        from: SocketAddr,
    ) {
        let deliver = |arrival| self.deliver(arrival);
        if let Err(error) = self
            .relay
            .serve(
                stream,
                unmapped(from),
                &self.addresses,
                &self.shared.demux,
                deliver,
            )
            .await
        {
            tracing::trace!(%error, "a TURN connection ended");
        }
    }

    /// Connects a device, and creates the call if needed. Sets all fields of the result except
    /// `relay_url`.
    ///
    /// # Errors
    ///
    /// `invalid` or `too_large` for the offer; `group_full`; `busy`; `too_many_requests` for a
    /// user with too many seats on this node; `forbidden` after an admin removed the user;
    /// `not_found` for an unknown seat; `target_not_found` after an admin ended the call.
    pub async fn join(&self, mut joining: Joining) -> Result<CallSeat, Fault> {
        let (text, addresses) = (std::mem::take(&mut joining.offer), self.addresses.clone());
        // Parsing an offer takes milliseconds, which must block neither the chat nor running calls.
        let accept = tokio::task::spawn_blocking(move || {
            let (offer, secrets) = (offer::clean(&text)?, Secrets::random());
            let (peer, answer) = Peer::accept(&offer, &secrets, &addresses, Instant::now())?;
            Ok::<_, Fault>((peer, answer, secrets, offer))
        });
        let (peer, answer, secrets, offer) = accept
            .await
            .map_err(|_| Fault::new(Code::Invalid, "the offer cannot be read"))??;

        let (reply, seat) = oneshot::channel();
        {
            let (id, mut calls) = (joining.call, self.calls.lock());
            if joining.seat != 0 && !calls.contains_key(&id) {
                return Err(call::unknown_seat());
            }
            let thread = self.thread_of(&mut calls, id);
            let connection = Connection::new(
                peer,
                ConnectionEndpoint::new(id, thread, &secrets),
                self.shared.clone(),
                &offer.password,
                Instant::now(),
            );
            self.inboxes[thread].command(
                id,
                Command::Join(
                    Box::new((joining, SeatConnection::new(connection, Instant::now()))),
                    reply,
                ),
            );
        }
        let seat = seat
            .await
            .map_err(|_| Fault::new(Code::Busy, "the forwarder has failed"))??;
        Ok(CallSeat {
            seat,
            answer,
            relay_url: String::new(),
            relay_user: secrets.name,
            relay_password: secrets.relay_password,
        })
    }

    /// Returns the index of the call's thread. A new call is assigned to the thread with the fewest
    /// seats.
    fn thread_of(&self, calls: &mut HashMap<CallId, usize>, call: CallId) -> usize {
        *calls.entry(call).or_insert_with(|| {
            let seats = |thread: &usize| self.shared.seats[*thread].load(Relaxed);
            (0..self.inboxes.len()).min_by_key(seats).unwrap_or(0)
        })
    }

    fn create_and_command(&self, call: CallId, command: Command) {
        let mut calls = self.calls.lock();
        self.inboxes[self.thread_of(&mut calls, call)].command(call, command);
    }

    /// Shares a call with another node, for as long as that node answers. Creates the call if
    /// needed.
    pub fn link(&self, call: CallId, node: NodeId) {
        self.create_and_command(call, Command::Link(node));
    }

    /// Handles traffic from another node, and links the call to that node. Creates the call if
    /// needed.
    pub fn receive_traffic(&self, call: CallId, traffic: CallTraffic) {
        self.create_and_command(call, Command::Traffic(Box::new(traffic)));
    }

    /// Waits for the next traffic to send to another node. The caller sets its field `node`.
    pub async fn next_traffic(&self) -> Option<(CallId, NodeId, CallTraffic)> {
        self.shared.traffic.lock().await.recv().await
    }

    fn command(&self, call: CallId, command: Command) {
        let calls = self.calls.lock();
        if let Some(thread) = calls.get(&call) {
            self.inboxes[*thread].command(call, command);
        }
    }

    /// Removes the device with the number `seat` from the call, if that seat belongs to `user`.
    pub fn leave(&self, call: CallId, user: UserId, seat: u64) {
        self.command(call, Command::Leave(user, seat));
    }

    /// Changes what a seat may do, from its next packet on.
    pub fn set_rights(&self, call: CallId, seat: u64, rights: Rights) {
        self.command(call, Command::SetRights(seat, rights));
    }

    /// Ends a seat with `SEAT_END_REMOVED`. Unlike after a removal by an admin, the user may join
    /// again.
    pub fn remove(&self, call: CallId, seat: u64) {
        self.command(call, Command::Remove(seat));
    }

    /// Tells all seats that the call has ended, and removes it. Nothing else removes a call, even
    /// if it is empty or its first join was refused.
    pub fn end(&self, call: CallId, why: SeatEnd) {
        let mut calls = self.calls.lock();
        if let Some(thread) = calls.remove(&call) {
            self.inboxes[thread].command(call, Command::End(why));
        }
    }

    /// Lists the participants, once all earlier commands have been processed. `None` if there is no
    /// such call.
    pub async fn roster(&self, call: CallId) -> Option<Roster> {
        let (reply, roster) = oneshot::channel();
        self.command(call, Command::Roster(reply));
        roster.await.ok()
    }

    /// The numbers for the metrics.
    pub fn stats(&self) -> Stats {
        self.shared.stats(self.calls.lock().len())
    }
}

impl Drop for Forwarder {
    fn drop(&mut self) {
        self.inboxes.iter().for_each(|inbox| inbox.stop());
        for thread in self.threads.drain(..) {
            // A thread catches and logs its own panics.
            _ = thread.join();
        }
    }
}

#[cfg(test)]
mod tests;
