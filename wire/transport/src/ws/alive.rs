//! Detects dead peers. TCP reports the end of a process, but reports a machine that
//! disappears only if keepalive is enabled.

use std::io;
use std::time::Duration;

use folkmoot_wire::limits;
use socket2::{SockRef, TcpKeepalive};

/// Number of unanswered probes after which the connection ends. `PROBES` times the interval
/// `PROBE_EVERY` is at most [`limits::KEEP_ALIVE_ANSWER`].
const PROBES: u32 = 3;
const PROBE_EVERY: Duration = Duration::from_secs(3);
/// Idle time after which an edge probes a client. A probe wakes a phone, so it is sent only when
/// the client's heartbeat is late.
const EDGE_PROBES_AFTER: Duration = Duration::from_secs(limits::HEARTBEAT.as_secs() + 3);

/// Enables TCP keepalive for the connections that a listener accepts.
///
/// # Errors
/// If the system does not support this.
pub fn keep_alive<'a>(socket: impl Into<SockRef<'a>>) -> io::Result<()> {
    probe(&socket.into(), EDGE_PROBES_AFTER)
}

fn probe(socket: &SockRef<'_>, after: Duration) -> io::Result<()> {
    let keep_alive = TcpKeepalive::new()
        .with_time(after)
        .with_interval(PROBE_EVERY);
    #[cfg(any(unix, windows))]
    let keep_alive = keep_alive.with_retries(PROBES);
    socket.set_tcp_keepalive(&keep_alive)
}

/// Enables TCP keepalive on a client's socket, after an idle time of `every`. On Linux, also sets a
/// deadline for the acknowledgement of sent data. An edge uses its own deadlines for clients
/// instead.
///
/// # Errors
/// If the system does not support this.
pub fn keep_dialled_alive<'a>(socket: impl Into<SockRef<'a>>, every: Duration) -> io::Result<()> {
    let socket = socket.into();
    #[cfg(any(target_os = "android", target_os = "linux"))]
    socket.set_tcp_user_timeout(Some(every + limits::KEEP_ALIVE_ANSWER))?;
    probe(&socket, every)
}

#[cfg(test)]
mod tests;
