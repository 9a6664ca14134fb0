use std::io::Write;
use std::net::TcpStream;

use rand::{RngExt, SeedableRng, rngs::StdRng};
use tokio::io::AsyncWriteExt;
use tokio::task::spawn_blocking;

use super::*;
use crate::simple_client::wire::Turn;
use crate::stun::{self, Draft};

fn bystander() -> (UdpSocket, SocketAddr) {
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.set_nonblocking(true).unwrap();
    let address = socket.local_addr().unwrap();
    (socket, address)
}

fn has_got_nothing(socket: &UdpSocket) -> bool {
    socket.recv(&mut [0; 9]).is_err()
}

#[tokio::test]
async fn the_packets_of_a_batch_arrive_one_by_one_at_both_doors() {
    let node = Node::start().await;
    let mut viewers = Vec::new();
    for mark in [2, 3] {
        let mut viewer = Client::new(Setup {
            pictures: 1,
            ..Setup::voice(mark)
        })
        .unwrap();
        let offer = viewer.offer_without_reports();
        let seat = node.join(mark, offer, 0, MEMBER).await.unwrap();
        let relay = (mark == 3).then(|| TcpStream::connect(node.tcp).unwrap());
        let connect = move || match relay {
            Some(relay) => viewer.connect_through(&seat, relay).map(|()| viewer),
            None => viewer.connect(&seat).map(|()| viewer),
        };
        viewers.push(spawn_blocking(connect).await.unwrap().unwrap());
    }
    let bursts = Setup {
        camera_layers: 1,
        picture_packets: [6; 3],
        ..Setup::video(1)
    };
    let (_ann, _) = node.connect(bursts, 0, MEMBER).await;
    for viewer in &viewers {
        // The voice is the clock: 100 of its packets last as long as 300 of the picture.
        let first = gets(viewer, 1, Track::Camera).await;
        let since = |seen: &Seen, track| seen.count(1, track) - first.count(1, track);
        let seen = viewer.wait_for(|seen| since(seen, Track::Microphone) >= 100);
        let seen = seen.await.unwrap();
        assert!(since(&seen, Track::Camera) > 200, "{seen:?}");
    }
}

#[tokio::test]
async fn sound_and_picture_pass_the_relay_until_the_seat_ends() {
    let node = Node::start().await;
    let (ann, _) = node.connect(Setup::video(1), 0, MEMBER).await;
    let mut ben = Client::new(Setup::video(2)).unwrap();
    let seat = node.join(2, ben.offer(), 0, MEMBER).await.unwrap();
    let (number, stream) = (seat.seat, TcpStream::connect(node.tcp).unwrap());
    let ben = spawn_blocking(move || ben.connect_through(&seat, stream).map(|()| ben))
        .await
        .unwrap()
        .unwrap();
    for track in [Track::Microphone, Track::Camera] {
        gets(&ann, 2, track).await;
        gets(&ben, 1, track).await;
    }
    node.forwarder.leave(node.call, user(2), number);
    ben.wait_for(|seen| seen.is_closed).await.unwrap();
}

#[tokio::test]
async fn the_relay_needs_the_password_and_leads_nowhere_else() {
    let node = Node::start().await;
    let seat = node.join(1, small_offer(), 0, MEMBER).await.unwrap();
    let (tcp, udp, forwarder) = (node.tcp, node.udp, node.forwarder.clone());
    let test = spawn_blocking(move || {
        let allocate = |seat: &CallSeat| {
            Turn::allocate(TcpStream::connect(tcp).unwrap(), seat).map(|(turn, _)| turn)
        };
        let refusal = |error: Option<io::Error>| error.unwrap().to_string();
        assert!(
            refusal(
                allocate(&CallSeat {
                    relay_password: "guess".into(),
                    ..seat.clone()
                })
                .err()
            )
            .ends_with("401")
        );
        let (mut stream, (socket, other)) = (TcpStream::connect(tcp).unwrap(), bystander());
        let (mut turn, _) = Turn::allocate(stream.try_clone().unwrap(), &seat).unwrap();
        assert!(refusal(turn.bind(other).err()).ends_with("403"));
        // The endpoint would take this check, so only its destination can be why it is dropped.
        let mut passwords = seat
            .answer
            .lines()
            .flat_map(|line| line.strip_prefix("a=ice-pwd:"));
        let check = Draft::new(stun::BINDING)
            .signed(&stun::key(passwords.next().unwrap().as_bytes()))
            .finish();
        let indication = Draft::new(stun::SEND_INDICATION)
            .with_address(stun::PEER_ADDRESS, other)
            .with(stun::DATA, &check);
        stream.write_all(&indication.finish()).unwrap();
        stream
            .write_all(&stun::channel_frame(0x4000, &check))
            .unwrap();
        // Its answer shows that the relay has read both.
        turn.bind(udp).unwrap();
        assert_eq!(forwarder.stats().packets_dropped, 2);
        let further: Vec<_> = (0..8).map(|_| allocate(&seat)).collect();
        assert_eq!(further.iter().flatten().count(), 7);
        assert!(has_got_nothing(&socket));
    });
    test.await.unwrap();
}

#[tokio::test]
async fn noise_gets_no_answer_and_disturbs_nobody() {
    let node = Node::start().await;
    let (socket, stranger) = bystander();
    let mut ann = Client::new(Setup::voice(1)).unwrap();
    let candidate = format!(
        "a=candidate:1 1 udp 2130706431 127.0.0.1 {} typ host\r\na=mid:",
        stranger.port()
    );
    let seat = node
        .join(1, ann.offer().replacen("a=mid:", &candidate, 1), 0, MEMBER)
        .await
        .unwrap();
    ann.connect(&seat).unwrap();
    let (ben, _) = node.connect(Setup::voice(2), 0, MEMBER).await;
    gets(&ben, 1, Track::Microphone).await;

    let name = format!("{}:x", seat.relay_user);
    let check = Draft::new(stun::BINDING)
        .with(stun::USERNAME, name.as_bytes())
        .signed(&stun::key(b"guess"))
        .finish();
    let mut random = StdRng::seed_from_u64(1);
    for round in 0..2_000 {
        let mut noise = check.clone();
        noise[random.random_range(0..check.len())] = random.random();
        if round % 2 == 0 {
            noise.resize(random.random_range(0..200), random.random());
        }
        node.forwarder.receive(stranger, None, &noise);
        let (mut ours, theirs) = tokio::io::duplex(4_096);
        ours.write_all(&noise).await.unwrap();
        ours.shutdown().await.unwrap();
        node.forwarder.relay(theirs, stranger).await;
    }
    assert!(node.forwarder.stats().packets_dropped >= 2_000);
    gets(&ben, 1, Track::Microphone).await;
    assert!(has_got_nothing(&socket));
}

#[tokio::test]
async fn a_silent_relay_connection_ends() {
    let node = Node::start().await;
    let (_ours, theirs) = tokio::io::duplex(64);
    tokio::time::timeout(
        Duration::from_secs(60),
        node.forwarder.relay(theirs, node.tcp),
    )
    .await
    .unwrap();
}

#[tokio::test]
async fn a_socket_for_both_families_serves_ipv4() {
    // The mapped loopback address behaves like `[::]`. Without IPv6 there is no such socket.
    let socket =
        UdpSocket::bind("[::ffff:127.0.0.1]:0").or_else(|_| UdpSocket::bind("127.0.0.1:0"));
    let node = Node::on(socket.unwrap(), 200).await;
    let (_ann, _) = node
        .connect(
            Setup {
                channel: false,
                ..Setup::voice(1)
            },
            0,
            MEMBER,
        )
        .await;
    let (ben, _) = node
        .connect(
            Setup {
                channel: false,
                ..Setup::voice(2)
            },
            0,
            MEMBER,
        )
        .await;
    gets(&ben, 1, Track::Microphone).await;
}

// Other systems have no 127.0.0.2.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn answers_leave_from_the_address_that_was_asked() {
    let node = Node::on(UdpSocket::bind("0.0.0.0:0").unwrap(), 200).await;
    // A client's socket takes packets only from the address to which it sends.
    let (_ann, _) = node.connect(Setup::voice(1), 0, MEMBER).await;
    let (ben, _) = node.connect(Setup::voice(2), 0, MEMBER).await;
    gets(&ben, 1, Track::Microphone).await;
}
