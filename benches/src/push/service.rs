//! A push service that only counts.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};

#[derive(Default)]
struct Counts {
    notifications: AtomicUsize,
    /// Processor time of the threads of this service, in microseconds.
    cpu: AtomicU64,
}

pub(super) struct BrowserService {
    addr: SocketAddr,
    counts: Arc<Counts>,
}

impl BrowserService {
    /// Runs until this process ends. Each answer comes after `delay`.
    pub(super) fn start(delay: Duration) -> std::io::Result<Self> {
        // The node opens hundreds of connections at once, which the default backlog would drop.
        let socket = tokio::net::TcpSocket::new_v4()?;
        socket.bind(SocketAddr::from(([127, 0, 0, 1], 0)))?;
        let listener = socket.listen(4_096)?.into_std()?;
        listener.set_nonblocking(false)?;
        let service = Self {
            addr: listener.local_addr()?,
            counts: Arc::default(),
        };
        let counts = Arc::clone(&service.counts);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let counts = Arc::clone(&counts);
                std::thread::spawn(move || serve(stream, &counts, delay));
            }
        });
        Ok(service)
    }

    pub(super) fn url(&self) -> String {
        format!("http://{}", self.addr)
    }

    pub(super) fn count(&self) -> usize {
        self.counts.notifications.load(Ordering::Relaxed)
    }

    pub(super) fn cpu_time(&self) -> Duration {
        Duration::from_micros(self.counts.cpu.load(Ordering::Relaxed))
    }
}

fn of_this_thread() -> u64 {
    let time = clock_gettime(ClockId::ThreadCPUTime);
    (time.tv_sec * 1_000_000 + time.tv_nsec / 1_000).unsigned_abs()
}

/// Reads requests until the node closes the connection.
fn serve(mut stream: TcpStream, counts: &Counts, delay: Duration) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream.try_clone()?);
    let mut used = 0;
    loop {
        let mut length = 0;
        loop {
            let mut line = String::new();
            if reader.read_line(&mut line)? == 0 {
                return Ok(());
            }
            let line = line.trim().to_ascii_lowercase();
            if line.is_empty() {
                break;
            }
            if let Some(value) = line.strip_prefix("content-length:") {
                length = value.trim().parse().unwrap_or(0);
            }
        }
        let mut body = vec![0; length];
        reader.read_exact(&mut body)?;
        std::thread::sleep(delay);
        stream.write_all(b"HTTP/1.1 201 Created\r\ncontent-length: 0\r\n\r\n")?;
        counts.notifications.fetch_add(1, Ordering::Relaxed);
        let now = of_this_thread();
        counts.cpu.fetch_add(now - used, Ordering::Relaxed);
        used = now;
    }
}
