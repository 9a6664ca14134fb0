use tokio::sync::oneshot::error::TryRecvError;

use super::*;

#[test]
fn a_further_stranger_replaces_the_oldest() {
    let relay = Relay::default();
    let admit = |address: usize| relay.admit(Ipv4Addr::from_bits(address as u32).into());
    let evicted = |strangers: &mut [Stranger]| -> Vec<usize> {
        (0..strangers.len())
            .filter(|index| strangers[*index].eviction.try_recv() == Err(TryRecvError::Closed))
            .collect()
    };
    let mut strangers = vec![admit(0)];
    strangers.extend((0..=STRANGERS_OF_ADDRESS).map(|_| admit(1)));
    assert_eq!(evicted(&mut strangers), [1]);
    strangers.extend((STRANGERS_OF_ADDRESS..STRANGERS).map(admit));
    assert_eq!(evicted(&mut strangers), [0, 1]);
    drop(strangers);
    assert!(relay.strangers.lock().is_empty());
}

#[tokio::test]
async fn an_evicted_connection_ends() {
    let (relay, demux) = (Relay::default(), Demux::default());
    let (_ours, theirs) = tokio::io::duplex(64);
    let from = SocketAddr::from(([127, 0, 0, 1], 1));
    let (result, _others) = tokio::join!(biased; relay.serve(theirs, from, &[], &demux, drop), async {
        [(); STRANGERS_OF_ADDRESS].map(|()| relay.admit(from.ip()))
    });
    assert_eq!(result.unwrap_err().kind(), io::ErrorKind::ConnectionAborted);
}

#[tokio::test]
async fn small_frames_use_up_the_allowance() {
    let (mut ours, theirs) = tokio::io::duplex(64);
    let frame = stun::channel_frame(0x4000, &[]);
    ours.write_all(&frame.repeat(2)).await.unwrap();
    // At this rate, the first frame is paid for after 200 seconds.
    let mut frames = Frames::new(theirs, 8);
    assert_eq!(frames.read().await.unwrap(), frame);
    assert!(frames.allowance.debt(Instant::now()) > Duration::from_secs(frame.len() as u64));
    assert!(timeout(Duration::ZERO, frames.read()).await.is_err());
}
