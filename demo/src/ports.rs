//! Finds free ports for the nodes.
//!
//! The ports are below the range that systems use for outgoing connections. A port is
//! therefore still free when its node starts again.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};

use anyhow::bail;

const FIRST: u16 = 20_000;
/// Number of ports in the range that begins at `FIRST`. The nodes in `tests/released/` have fixed
/// ports above this range.
const PORTS: u16 = 8_000;

/// Returns a loopback address whose port is free for UDP and TCP. As long as this process runs, no
/// other call returns that port, not even in another process.
///
/// # Errors
/// When no port is free.
pub fn free() -> anyhow::Result<SocketAddr> {
    // Each process begins at a different offset, so that a port is not reused at once.
    let begin = (std::process::id().wrapping_mul(61) % u32::from(PORTS)) as u16;
    for port in (0..PORTS).map(|step| FIRST + (begin + step) % PORTS) {
        let addr = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        if reserve(addr)? {
            return Ok(addr);
        }
    }
    bail!("no port from {FIRST} to {} is free", FIRST + PORTS - 1)
}

/// Reserves the port for this process, and returns whether it is free. It claims the port before
/// the test bind, which could otherwise disturb a node for which the port is already reserved.
fn reserve(addr: SocketAddr) -> std::io::Result<bool> {
    let Some(reservation) = claim(&format!("folkmoot-port-{}", addr.port()))? else {
        return Ok(false);
    };
    let is_free = UdpSocket::bind(addr).is_ok() && TcpListener::bind(addr).is_ok();
    if is_free {
        std::mem::forget(reservation);
    }
    Ok(is_free)
}

/// Claims a machine-wide name by binding an abstract socket, which needs no file and is released
/// when the process ends. Returns `None` if the name is taken.
#[cfg(target_os = "linux")]
fn claim(name: &str) -> std::io::Result<Option<std::os::unix::net::UnixDatagram>> {
    use std::os::linux::net::SocketAddrExt;
    use std::os::unix::net::{self as unix, UnixDatagram};

    match UnixDatagram::bind_addr(&unix::SocketAddr::from_abstract_name(name)?) {
        Err(error) if error.kind() == std::io::ErrorKind::AddrInUse => Ok(None),
        bound => bound.map(Some),
    }
}

/// Claims a machine-wide name by locking a file. The lock is released when the process ends.
/// Returns `None` if the name is taken.
#[cfg(not(target_os = "linux"))]
fn claim(name: &str) -> std::io::Result<Option<std::fs::File>> {
    let file = std::fs::File::create(std::env::temp_dir().join(name))?;
    match file.try_lock() {
        Ok(()) => Ok(Some(file)),
        Err(std::fs::TryLockError::WouldBlock) => Ok(None),
        Err(std::fs::TryLockError::Error(error)) => Err(error),
    }
}

#[cfg(test)]
mod tests;
