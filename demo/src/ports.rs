//! Finds free ports for the nodes.
//!
//! The ports are below the range that systems use for outgoing connections. A port is
//! therefore still free when its node starts again.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};

use anyhow::bail;

const FIRST: u16 = 20_000;
/// The nodes in `tests/released/` have fixed ports above these.
const PORTS: u16 = 8_000;

/// Returns a loopback address whose port is free for UDP and TCP. As long as this process runs, no
/// other call returns that port, not even in another process.
///
/// # Errors
/// When no port is free.
pub fn free() -> anyhow::Result<SocketAddr> {
    // Processes begin at different places, so that a port is not used again at once.
    let begin = (std::process::id().wrapping_mul(61) % u32::from(PORTS)) as u16;
    for port in (0..PORTS).map(|step| FIRST + (begin + step) % PORTS) {
        let addr = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        if reserve(addr)? {
            return Ok(addr);
        }
    }
    bail!("no port from {FIRST} to {} is free", FIRST + PORTS - 1)
}

/// The reservation comes first, because trying a port could disturb the node for which it is
/// reserved.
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

/// An abstract socket needs no file, and ends with its process. `None`: the name is taken.
#[cfg(target_os = "linux")]
fn claim(name: &str) -> std::io::Result<Option<std::os::unix::net::UnixDatagram>> {
    use std::os::linux::net::SocketAddrExt;
    use std::os::unix::net::{self as unix, UnixDatagram};

    match UnixDatagram::bind_addr(&unix::SocketAddr::from_abstract_name(name)?) {
        Err(error) if error.kind() == std::io::ErrorKind::AddrInUse => Ok(None),
        bound => bound.map(Some),
    }
}

/// The lock of a file ends with its process too. `None`: the name is taken.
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
mod tests {
    use super::*;

    #[test]
    fn each_port_is_free_and_returned_once() {
        let a = free().expect("a port");
        let b = free().expect("another");
        assert_ne!(a, b);
        assert!(TcpListener::bind(a).is_ok());
    }

    #[test]
    fn a_port_in_use_is_skipped() {
        let udp = UdpSocket::bind("127.0.0.1:0").expect("a port");
        let tcp = TcpListener::bind("127.0.0.1:0").expect("a port");
        for taken in [udp.local_addr(), tcp.local_addr()] {
            assert!(!reserve(taken.expect("bound")).expect("an answer"));
        }
    }
}
