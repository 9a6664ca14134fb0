use folkmoot_wire::proto::{WantedPicture, WantedPictures};

use super::*;

#[tokio::test]
async fn all_four_tracks_reach_the_other_and_none_comes_back() {
    let node = Node::start().await;
    let (ann, ann_seat) = node
        .connect(
            Setup {
                screen: true,
                camera_layers: 1,
                ..Setup::video(1)
            },
            0,
            MEMBER,
        )
        .await;
    let (ben, ben_seat) = node.connect(Setup::video(2), 0, MEMBER).await;
    for track in Track::ALL {
        assert_eq!(gets(&ben, 1, track).await.breaks, 0);
    }
    assert!(
        gets(&ann, 2, Track::Camera)
            .await
            .packets
            .keys()
            .all(|(mark, ..)| *mark == 2)
    );
    has_in_places(&ann, &[ben_seat]).await;
    let shares = |seen: &Seen| {
        seen.view
            .iter()
            .flat_map(|view| &view.people)
            .any(|person| person.seat == ann_seat && person.screen && person.name == "user 1")
    };
    ben.wait_for(shares).await.unwrap();
    let stats = node.forwarder.stats();
    assert!(
        stats.calls == 1 && stats.seats == 2 && stats.packets_out >= 50,
        "{stats:?}"
    );
}

#[tokio::test]
async fn a_place_changes_its_layer_without_a_break() {
    let node = Node::start().await;
    let (ann, seat) = node.connect(Setup::video(1), 0, MEMBER).await;
    let mut ben = Client::new(Setup {
        camera_layers: 0,
        ..Setup::video(2)
    })
    .unwrap();
    // Without reports there is no estimate, to which a busy machine would look like a slow line.
    let offer = ben.offer().replace(" transport-cc", " nack");
    ben.connect(&node.join(2, offer, 0, MEMBER).await.unwrap())
        .unwrap();
    for (height, arriving, layer) in [(180, 3, 0), (720, 3, 2), (720, 2, 1), (100, 2, 0)] {
        let count = |seen: &Seen| {
            seen.packets
                .get(&(1, Track::Camera, layer))
                .copied()
                .unwrap_or(0)
        };
        let before = count(&ben.seen());
        ann.limit_layers(arriving);
        ben.say(What::Pictures(WantedPictures {
            pictures: vec![WantedPicture {
                seat,
                screen: false,
                height,
            }],
        }));
        assert_eq!(
            ben.wait_for(|seen| count(seen) > before + 5)
                .await
                .unwrap()
                .breaks,
            0
        );
    }
}

#[tokio::test]
async fn the_one_who_speaks_gets_the_place() {
    let node = Node::start().await;
    let (ann, ann_seat) = node.connect(Setup::voice(1), 0, MEMBER).await;
    let (ben, ben_seat) = node.connect(Setup::voice(2), 0, MEMBER).await;
    let (cem, _) = node
        .connect(
            Setup {
                voices: 1,
                microphone: false,
                ..Setup::voice(3)
            },
            0,
            MEMBER,
        )
        .await;
    for (speaker, other, mark, seat) in [(&ann, &ben, 1, ann_seat), (&ben, &ann, 2, ben_seat)] {
        speaker.set_level(-20);
        other.set_level(-127);
        cem.wait_for(|seen| {
            seen.places
                .as_ref()
                .is_some_and(|places| places.speaking == [seat])
        })
        .await
        .unwrap();
        assert_eq!(gets(&cem, mark, Track::Microphone).await.breaks, 0);
    }
}

#[tokio::test]
async fn a_full_node_stops_pictures_and_keeps_voices() {
    let node = Node::on(UdpSocket::bind("127.0.0.1:0").unwrap(), 0).await;
    let [mut ann, mut ben] = [1, 2].map(|mark| Client::new(Setup::video(mark)).unwrap());
    // Its first packet fills this node.
    let ann_seat = node.join(1, ann.offer(), 0, MEMBER).await.unwrap();
    let ben_seat = node.join(2, ben.offer(), 0, MEMBER).await.unwrap();
    ann.connect(&ann_seat).unwrap();
    ben.connect(&ben_seat).unwrap();
    ben.wait_for(|seen| {
        seen.places
            .as_ref()
            .is_some_and(|places| places.lacks_bandwidth)
    })
    .await
    .unwrap();
    gets(&ben, 1, Track::Microphone).await;
    assert_eq!(
        node.join(3, small_offer(), 0, MEMBER).await,
        Err(Code::Busy)
    );
    assert!(
        node.join(2, small_offer(), ben_seat.seat, MEMBER)
            .await
            .is_ok()
    );
}
