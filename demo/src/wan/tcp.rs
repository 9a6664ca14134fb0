//! The TCP port of a proxy. A node dials TCP at the address where it reaches its peer over QUIC.

use std::io;
use std::net::{IpAddr, SocketAddr};

use folkmoot_transport::quic::{TCP_STALL, prepare_socket};
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::JoinSet;

/// Number of attempts to find a port that is free for UDP and for TCP.
const TRIES: usize = 16;
/// Largest number of connections per proxy. The proxy closes further ones.
const CONNECTIONS_MAX: usize = 1_024;

/// Binds UDP and TCP to the same free port number.
pub(super) async fn bind_both(ip: IpAddr) -> io::Result<(UdpSocket, TcpListener)> {
    let mut tries = TRIES;
    loop {
        let listener = TcpListener::bind((ip, 0)).await?;
        match UdpSocket::bind(listener.local_addr()?).await {
            Ok(socket) => return Ok((socket, listener)),
            Err(error) if tries == 1 => return Err(error),
            Err(_) => tries -= 1,
        }
    }
}

/// Forwards all connections to `target`. Dropping the future closes them. If the listener fails,
/// the nodes use QUIC for new streams.
pub(super) async fn forward(listener: TcpListener, target: SocketAddr) {
    let mut connections = JoinSet::new();
    while let Ok((outer, _)) = listener.accept().await {
        while connections.try_join_next().is_some() {}
        if connections.len() < CONNECTIONS_MAX {
            connections.spawn(copy(outer, target));
        }
    }
    drop(listener);
    connections.join_all().await;
}

async fn copy(mut outer: TcpStream, target: SocketAddr) -> io::Result<()> {
    let mut inner = TcpStream::connect(target).await?;
    // The chaos test injects its faults on the outer socket, so that socket must be configured like
    // a node's.
    prepare_socket(&outer, TCP_STALL)?;
    inner.set_nodelay(true)?;
    copy_bidirectional(&mut outer, &mut inner).await.map(drop)
}
