use std::fs;
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicU32, Ordering};

use folkmoot_cluster::join::CERTIFICATE_LIFE;
use folkmoot_ops::Kind;
use folkmoot_storage::{RocksOptions, Store};
use folkmoot_transport::{Connection, NodeIdentity, NodeKey};
use folkmoot_wire::proto::{NodeRecord, NodeReply, NodeRequest, NodeStatus, node_reply};
use prost::Message;
use rustls::pki_types::UnixTime;
use tempfile::TempDir;

use super::*;
use crate::boot;
use crate::config::{Config, Layers};

const LOCAL: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const OLD_FORMAT: &str = "folkmoot store 7\n";
const TOO_OLD: u32 = APPLY_LAST_RELEASE - 1;
const SILENT: u32 = 0;

/// The old folder of node 1, and a node 2 that only reports its apply version.
struct Pair {
    config: Config,
    folder: Folder,
    version: Arc<AtomicU32>,
    _data: TempDir,
}

impl Pair {
    fn new(version: u32) -> Self {
        let data = tempfile::tempdir().unwrap();
        let ports = ["listen", "gossip", "admin", "local_http"];
        let ports = ports.map(|key| (key, "127.0.0.1:0".to_owned()));
        let path = ("data", data.path().display().to_string());
        let layers = Layers {
            flags: ports.into_iter().chain([path]).collect(),
            ..Layers::default()
        };
        let config = Config::load(layers).unwrap();
        let region = boot::init(&config, Kind::Cluster).unwrap().region;
        let folder = Folder::new(data.path());
        let version = Arc::new(AtomicU32::new(version));
        let other = start_other(&folder, &region, Arc::clone(&version));

        let record = |id, quic_addr| NodeRecord {
            id,
            region: region.clone(),
            quic_addr,
            ..NodeRecord::default()
        };
        let meta = MetaState {
            nodes: vec![record(1, String::new()), record(2, other.to_string())],
            ..MetaState::default()
        };
        let store = RocksStore::open(folder.store(), &RocksOptions::default()).unwrap();
        MetaShard::keep(&store, &meta).unwrap();
        store.sync().unwrap();
        store.close().unwrap();
        fs::write(folder.store().join("FORMAT"), OLD_FORMAT).unwrap();
        Self {
            config,
            folder,
            version,
            _data: data,
        }
    }

    async fn passes_beside(&self, version: u32) -> bool {
        self.version.store(version, Ordering::Relaxed);
        check(&self.folder, NodeId(1), LOCAL).await.is_ok()
    }
}

fn start_other(folder: &Folder, region: &str, version: Arc<AtomicU32>) -> SocketAddr {
    let (ca, key) = (folder.ca().unwrap().unwrap(), NodeKey::generate().unwrap());
    let request = key.request().unwrap();
    let issued = ca.issue(&request, NodeId(2), region, boot::now(), CERTIFICATE_LIFE);
    let root = ca.certificate().clone();
    let identity = NodeIdentity::new(&key, issued.unwrap(), root, UnixTime::now());
    let quic = QuicEndpoint::bind(QuicConfig {
        bind: SocketAddr::new(LOCAL, 0),
        edge: None,
        identity: Some(Arc::new(identity.unwrap())),
        trust: None,
        options: QuicOptions::default(),
    })
    .unwrap();
    let addr = quic.local();
    tokio::spawn(async move {
        while let Some(connection) = quic.accept().await {
            tokio::spawn(answer(connection, version.load(Ordering::Relaxed)));
        }
    });
    addr
}

async fn answer(connection: Arc<dyn Connection>, apply_version: u32) {
    let mut stream = connection.accept().await.unwrap().unwrap();
    let _open = stream.rx.recv().await.unwrap();
    let request = NodeRequest::decode(stream.rx.recv().await.unwrap().unwrap()).unwrap();
    let status = NodeStatus {
        node: 2,
        apply_version,
        ..NodeStatus::default()
    };
    let reply = NodeReply {
        id: request.id,
        reply: Some(node_reply::Reply::Status(status)),
    };
    if apply_version != SILENT {
        stream.tx.send(reply.encode_to_vec().into()).await.unwrap();
    }
    connection.closed().await;
}

#[tokio::test]
async fn a_node_refuses_to_start_beside_an_older_one_and_keeps_its_format() {
    let pair = Pair::new(TOO_OLD);
    let refused = boot::start(&pair.config).await.err().expect("a refusal");
    let why = refused.to_string();
    assert!(
        why.contains("older than the last release: node 2 at"),
        "{why}"
    );
    assert_eq!(pair.folder.read("db/FORMAT").unwrap(), OLD_FORMAT);
    assert!(!pair.passes_beside(TOO_OLD).await, "a second attempt");
    assert!(pair.passes_beside(APPLY_LAST_RELEASE).await);
}

#[tokio::test]
async fn a_dead_old_node_prevents_no_start_even_after_it_has_returned() {
    let pair = Pair::new(SILENT);
    assert!(pair.passes_beside(SILENT).await);
    assert!(pair.passes_beside(TOO_OLD).await);
}
