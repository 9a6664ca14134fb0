//! Answers queries over UDP and TCP.

use std::hash::{BuildHasher, RandomState};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use folkmoot_steering::Steering;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::time::timeout;

use crate::answer::{Transport, Zone, answer, use_tcp};
use crate::rate_limit::{AnswerLimit, Verdict};

/// Maximum length of a query, in bytes.
const QUERY_MAX: usize = 4_096;
/// Maximum number of concurrent TCP connections.
const CONNECTIONS: usize = 256;
/// A TCP connection ends when its client does nothing for this time.
const IDLE: Duration = Duration::from_secs(10);
/// Maximum number of queries over one TCP connection.
const QUERIES: usize = 100;
/// The pause after `accept` has failed.
const PAUSE: Duration = Duration::from_millis(100);

/// The state that the UDP and the TCP listener share.
struct Server {
    zone: Zone,
    steering: Arc<Steering>,
    seeds: RandomState,
    queries: AtomicU64,
}

impl Server {
    fn answer(&self, packet: &[u8], from: IpAddr, transport: Transport) -> Option<Vec<u8>> {
        let number = self.queries.fetch_add(1, Ordering::Relaxed);
        let seed = self.seeds.hash_one(number);
        answer(packet, from, transport, &self.zone, &self.steering, seed)
    }
}

/// Answers queries for a zone until it is dropped.
pub async fn serve(udp: UdpSocket, tcp: TcpListener, zone: Zone, steering: Arc<Steering>) {
    let server = Arc::new(Server {
        zone,
        steering,
        seeds: RandomState::new(),
        queries: AtomicU64::new(0),
    });
    tokio::join!(serve_udp(&udp, &server), serve_tcp(&tcp, &server));
}

async fn serve_udp(socket: &UdpSocket, server: &Server) {
    let started = Instant::now();
    let mut limiter = AnswerLimit::default();
    let mut packet = [0; QUERY_MAX];
    loop {
        let (length, from) = match socket.recv_from(&mut packet).await {
            Ok(received) => received,
            // The operating system can report here that an earlier answer was not delivered.
            Err(error) => {
                tracing::debug!(%error, "cannot receive a DNS query");
                continue;
            }
        };
        let query = &packet[..length];
        let reply = match limiter.query(from.ip(), started.elapsed().as_secs()) {
            Verdict::Answer => server.answer(query, from.ip(), Transport::Udp),
            Verdict::UseTcp => use_tcp(query),
            Verdict::Drop => None,
        };
        if let Some(reply) = reply
            && let Err(error) = socket.send_to(&reply, from).await
        {
            tracing::debug!(%error, %from, "cannot answer a DNS query");
        }
    }
}

async fn serve_tcp(listener: &TcpListener, server: &Arc<Server>) {
    let mut connections = tokio::task::JoinSet::new();
    loop {
        while connections.try_join_next().is_some() {}
        if connections.len() >= CONNECTIONS {
            connections.join_next().await;
        }
        match listener.accept().await {
            Ok((stream, from)) => {
                let server = Arc::clone(server);
                connections.spawn(async move {
                    if let Err(error) = serve_connection(stream, from, &server).await {
                        tracing::debug!(%error, %from, "a DNS connection ended");
                    }
                });
            }
            Err(error) => {
                tracing::debug!(%error, "cannot accept a DNS connection");
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
}

/// Answers the queries on one TCP connection, where each message is prefixed with its length.
async fn serve_connection(
    mut stream: TcpStream,
    from: SocketAddr,
    server: &Server,
) -> io::Result<()> {
    for _ in 0..QUERIES {
        let length = timeout(IDLE, stream.read_u16()).await??.into();
        if length > QUERY_MAX {
            return Ok(());
        }
        let mut query = vec![0; length];
        timeout(IDLE, stream.read_exact(&mut query)).await??;
        let Some(reply) = server.answer(&query, from.ip(), Transport::Tcp) else {
            return Ok(());
        };
        let mut message = Vec::with_capacity(reply.len() + 2);
        message.extend((reply.len() as u16).to_be_bytes());
        message.extend(reply);
        timeout(IDLE, stream.write_all(&message)).await??;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
