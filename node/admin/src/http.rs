//! The HTTP servers for clients: HTTPS on the same port number as QUIC, and HTTP without TLS for
//! this machine, because browsers disable many features on pages whose certificate they do not
//! trust. [`routes()`] says what both serve. Nodes of the same region connect to the HTTPS port
//! too, and so do calls that cannot use UDP.

mod api;
mod api_audit;
mod connection_gate;
mod file_permits;
mod first_byte_timeout;
mod http_sessions;
mod idle_connections;
mod media;
mod new_cluster;
mod own_export;
mod relay;
mod replaced;
mod routes;

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;

use axum::Router;
use axum::extract::ConnectInfo;
use axum::middleware::AddExtension;
use axum_server::accept::{Accept, NoDelayAcceptor};
use axum_server::{Address, Handle, Server};
use folkmoot_node_core::boot::{NodeForwarder, Running};
use folkmoot_transport::tls::TlsAcceptor;
use folkmoot_transport::{NodeAcceptor, ws};
use folkmoot_wire::limits;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::task::JoinHandle;

use crate::admin::{self, Admin};
use crate::app::{self, App, Pages, Reach};
use connection_gate::ConnectionGate;
pub use connection_gate::Socket;
use relay::RelayAcceptor;
pub use routes::routes;

/// The running HTTP servers.
pub struct Servers(Vec<(Handle<SocketAddr>, JoinHandle<io::Result<()>>)>);

/// Serves clients on the socket `https`, and without TLS on `local` if it is given.
///
/// # Errors
/// When a socket or the certificate cannot be used.
pub fn serve(
    https: TcpListener,
    local: Option<TcpListener>,
    running: &Running,
    app: Option<&Arc<App>>,
    admin: &Arc<Admin>,
    pages: Pages,
) -> anyhow::Result<Servers> {
    let routes = routes(running, pages);
    let with_app = |reach| match app {
        Some(app) => routes.clone().merge(app::routes(app, reach, pages)),
        None => routes.clone(),
    };
    let with_app = |reach| replaced::guarded(with_app(reach), &running.node);
    let with_app = |reach| new_cluster::guarded(admin::beside(with_app(reach), admin), admin);
    let tls = TlsAcceptor::new(&running.certificate, limits::HANDSHAKE_TIME)?;
    let tls = tls.with_challenges(running.challenge_answers());
    let tls = NodeAcceptor::before(tls, Arc::clone(&running.tcp));
    let https = with_limits(server_on(https)?, tls, running.calls.clone(), running);
    let mut servers = vec![spawn(https, with_app(Reach::Anywhere))];
    if let Some(local) = local {
        let local = with_limits(server_on(local)?, NoDelayAcceptor::new(), None, running);
        servers.push(spawn(local, with_app(Reach::Loopback)));
    }
    Ok(Servers(servers))
}

type Service = AddExtension<Router, ConnectInfo<SocketAddr>>;

fn server_on(listener: TcpListener) -> anyhow::Result<Server<SocketAddr>> {
    ws::keep_alive(&listener)?;
    Ok(axum_server::from_tcp(listener)?)
}

fn spawn<A>(
    server: Server<SocketAddr, RelayAcceptor<ConnectionGate<A>>>,
    routes: Router,
) -> (Handle<SocketAddr>, JoinHandle<io::Result<()>>)
where
    A: Accept<TcpStream, Service, Service = Service> + Clone + Send + Sync + 'static,
    A::Future: Send,
    A::Stream: AsyncRead + AsyncWrite + Unpin + Send + 'static,
{
    let handle = Handle::new();
    let server = server.map(ws::DirectAcceptor).handle(handle.clone());
    let service = routes.into_make_service_with_connect_info::<SocketAddr>();
    (handle, tokio::spawn(server.serve(service)))
}

/// Applies the node's connection limits to a server, which may use any [`Socket`]. Connections
/// within the limits go to `acceptor`, and then to `calls` if they belong to a call.
pub fn with_limits<At: Address, A>(
    mut server: Server<At>,
    acceptor: A,
    calls: Option<Arc<NodeForwarder>>,
    running: &Running,
) -> Server<At, RelayAcceptor<ConnectionGate<A>>> {
    server
        .http_builder()
        .http1()
        .header_read_timeout(limits::HTTP_IDLE);
    let gate = ConnectionGate::before(acceptor, running.node.edge.handshakes());
    server.acceptor(RelayAcceptor { gate, calls })
}

impl Servers {
    /// Serves the monitoring routes without TLS. They have reserved file descriptors, so they work
    /// even when clients have used up theirs.
    ///
    /// # Errors
    /// When the socket cannot be used.
    pub fn add_monitoring(
        &mut self,
        listener: TcpListener,
        running: &Running,
        routes: Router,
    ) -> anyhow::Result<()> {
        let mut server = with_limits(server_on(listener)?, NoDelayAcceptor::new(), None, running);
        server.get_mut().gate.use_reserved_files();
        self.0.push(spawn(server, routes));
        Ok(())
    }

    /// Stops the servers. Drain the sessions first.
    pub async fn stop(self) {
        for (handle, task) in self.0 {
            handle.shutdown();
            let _ = task.await;
        }
    }
}
