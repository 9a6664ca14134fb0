mod lossy;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use folkmoot_transport::sim::{SimNet, SimOptions, StreamWindow};
use folkmoot_transport::{Dial, Listener};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{GroupId, RegionId, Slot};
use tokio::time::{sleep, timeout};

use super::*;
use crate::outbound::Limits;

const STALL: Duration = Duration::from_secs(30);

/// A connection between a client and an edge, whose streams hold one frame each.
async fn ends() -> [Arc<dyn Connection>; 2] {
    let net = SimNet::new(|_, _| Duration::from_millis(20));
    let options = SimOptions {
        window: StreamWindow {
            frames: 1,
            ..StreamWindow::default()
        },
        ..SimOptions::default()
    };
    let host = |n| IpAddr::V4(Ipv4Addr::new(10, 0, 0, n));
    let edge = net.host(host(1), None, options.clone());
    let listener = edge.listen(7300).unwrap();
    let client = net.host(host(2), None, options);
    let address = SocketAddr::new(host(1), 7300);
    let (client, edge) = tokio::join!(client.dial_client(address, "edge"), listener.accept());
    [client.unwrap(), edge.unwrap()]
}

fn push(outbound: &Outbound, group: u8, seq: u64, frame: Bytes) {
    let head = Head {
        seq,
        ..Head::default()
    };
    let group = GroupId::new(RegionId(1), Slot(0), [group; 11]);
    outbound.push(group, &head, frame);
}

/// A blocked stream does not end the session while another one makes progress, even slowly. It
/// does not delay new group streams either.
#[tokio::test(start_paused = true)]
async fn a_client_is_too_slow_when_no_stream_makes_progress() {
    let [client, edge] = ends().await;
    let mut main = client.open().await.unwrap();
    main.tx.send(Bytes::from("Hello")).await.unwrap();
    let tx = edge.accept().await.unwrap().unwrap().tx;
    let outbound = Arc::new(Outbound::new(Limits::default(), true));
    let writer = tokio::spawn(write(Arc::clone(&outbound), edge, tx, STALL));

    for seq in 1..=20 {
        for group in [1, 2] {
            push(&outbound, group, seq, vec![0; 16 * 1024].into());
        }
    }
    for _ in ["one", "other", "barrier", "barrier"] {
        main.rx.recv().await.unwrap().unwrap();
    }
    // From now on, the main stream is blocked, too.
    outbound.reply(Bytes::from("a")).await;
    outbound.reply(Bytes::from("b")).await;
    let blocked = client.accept_one_way().await.unwrap().unwrap();
    let mut slow = client.accept_one_way().await.unwrap().unwrap();
    for _ in 0..12 {
        sleep(STALL * 2 / 3).await;
        slow.recv().await.unwrap().unwrap();
    }
    assert!(timeout(STALL / 2, outbound.failed()).await.is_err());
    assert_eq!(outbound.failed().await, Code::SlowConsumer);
    assert!(writer.await.unwrap().is_none());
    drop((main, blocked));
}
