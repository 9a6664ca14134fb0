use super::*;

#[tokio::test]
async fn rights_and_removal_stop_a_client_that_goes_on_sending() {
    let node = Node::start().await;
    let (ann, ann_seat) = node
        .connect(
            Setup::voice(1),
            0,
            Rights {
                may_send: false,
                ..MEMBER
            },
        )
        .await;
    let (ben, _) = node.connect(Setup::voice(2), 0, MEMBER).await;
    let (_cem, cem_seat) = node.connect(Setup::voice(3), 0, MEMBER).await;
    gets(&ann, 2, Track::Microphone).await;
    ann.wait_for(|seen| seen.view.as_ref().is_some_and(|view| !view.may_send))
        .await
        .unwrap();
    assert_eq!(
        gets(&ben, 3, Track::Microphone)
            .await
            .count(1, Track::Microphone),
        0
    );

    node.forwarder.set_rights(node.call, ann_seat, MEMBER);
    has_in_places(&ben, &[ann_seat, cem_seat]).await;
    gets(&ben, 1, Track::Microphone).await;
    node.forwarder.remove(node.call, ann_seat);
    ann.wait_for(|seen| seen.end == Some(SeatEnd::Removed))
        .await
        .unwrap();
    has_in_places(&ben, &[cem_seat]).await;
    hears_only(&ben, 3, 1).await;

    node.forwarder.end(node.call, SeatEnd::Moved);
    ben.wait_for(|seen| seen.end == Some(SeatEnd::Moved) && seen.is_closed)
        .await
        .unwrap();
    assert_eq!(node.forwarder.roster(node.call).await, None);
    assert_eq!(
        (node.forwarder.stats().calls, node.forwarder.stats().seats),
        (0, 0)
    );
}

#[tokio::test]
async fn only_an_admin_mutes_removes_and_ends() {
    let node = Node::start().await;
    let (ann, ann_seat) = node.connect(Setup::voice(1), 0, ADMIN).await;
    let (ben, ben_seat) = node.connect(Setup::voice(2), 0, MEMBER).await;
    let (cem, cem_seat) = node.connect(Setup::voice(3), 0, ADMIN).await;
    // The channel keeps the order, so a hand shows that all before it was heard.
    let hand = |seat, is_up| {
        move |seen: &Seen| {
            seen.view
                .iter()
                .flat_map(|view| &view.people)
                .any(|person| person.seat == seat && person.hand == is_up)
        }
    };
    ben.say(action(CallActionKind::End, 0));
    for (client, seat) in [(&ben, ben_seat), (&cem, cem_seat)] {
        client.say(action(CallActionKind::Remove, ann_seat));
        client.say(signals(true, true));
        ann.wait_for(hand(seat, true)).await.unwrap();
    }

    ann.say(action(CallActionKind::Mute, ben_seat));
    ben.wait_for(|seen| seen.view.as_ref().is_some_and(|view| view.muted == 1))
        .await
        .unwrap();
    ben.say(signals(true, false));
    ann.wait_for(hand(ben_seat, false)).await.unwrap();
    hears_only(&ann, 3, 2).await;
    ben.say(signals(false, false));
    ben.say(signals(true, false));
    gets(&ann, 2, Track::Microphone).await;

    ann.say(action(CallActionKind::Remove, ben_seat));
    ben.wait_for(|seen| seen.end == Some(SeatEnd::Removed))
        .await
        .unwrap();
    assert_eq!(
        node.join(2, small_offer(), 0, MEMBER).await,
        Err(Code::Forbidden)
    );
    ann.say(action(CallActionKind::End, 0));
    cem.wait_for(|seen| seen.end == Some(SeatEnd::CallEnded))
        .await
        .unwrap();
    assert_eq!(
        node.forwarder.roster(node.call).await,
        Some(Roster {
            people: Vec::new(),
            is_ended_by_admin: true,
            removed: vec![user(2)],
            ..Roster::default()
        })
    );
    assert_eq!(
        node.join(4, small_offer(), 0, MEMBER).await,
        Err(Code::TargetNotFound)
    );
}

#[tokio::test]
async fn a_seat_outlasts_its_connection_until_its_user_leaves() {
    let node = Node::start().await;
    let (ann, seat) = node.connect(Setup::video(1), 0, MEMBER).await;
    let (ben, ben_seat) = node.connect(Setup::video(2), 0, MEMBER).await;
    gets(&ben, 1, Track::Camera).await;
    drop(ann);
    ben.wait_for(|seen| {
        seen.view
            .as_ref()
            .is_some_and(|view| view.people[0].reconnecting)
    })
    .await
    .unwrap();

    assert_eq!(
        node.join(2, small_offer(), seat, MEMBER).await,
        Err(Code::NotFound)
    );
    node.forwarder.leave(node.call, user(2), seat);
    let (ann, again) = node.connect(Setup::video(1), seat, MEMBER).await;
    assert_eq!((again, node.seats().await), (seat, vec![seat, ben_seat]));
    gets(&ann, 2, Track::Camera).await;
    assert_eq!(gets(&ben, 1, Track::Camera).await.breaks, 0);

    ann.say(action(CallActionKind::Leave, 0));
    ben.wait_for(|seen| seen.view.as_ref().is_some_and(|view| view.seats == 1))
        .await
        .unwrap();
    node.forwarder.leave(node.call, user(2), ben_seat);
    assert!(node.seats().await.is_empty());
}

#[tokio::test]
async fn bad_offers_make_no_call() {
    let (node, good) = (Node::start().await, small_offer());
    let without = |word| {
        good.lines()
            .filter(|line| !line.contains(word))
            .flat_map(|line| [line, "\r\n"])
            .collect::<String>()
    };
    for (offer, code) in [
        (
            good.clone() + &"a=x\r\n".repeat(256 * 1024 / 5),
            Code::TooLarge,
        ),
        (
            good.clone() + &"m=audio 9 UDP/TLS/RTP/SAVPF 111\r\n".repeat(1_000),
            Code::TooLarge,
        ),
        (without("a=fingerprint"), Code::Invalid),
        (without("a=ice-pwd"), Code::Invalid),
        (without("a=mid"), Code::Invalid),
        ("ü".into(), Code::Invalid),
        (String::new(), Code::Invalid),
    ] {
        assert_eq!(node.join(1, offer, 0, MEMBER).await, Err(code));
    }
    assert_eq!(node.join(1, good, 5, MEMBER).await, Err(Code::NotFound));
    assert_eq!(node.forwarder.stats().calls, 0);
}

#[tokio::test]
async fn a_user_with_too_many_seats_on_the_node_can_only_return_to_one() {
    let (mut node, offer, mut seat) = (Node::start().await, small_offer(), 0);
    for seq in 1..=folkmoot_wire::limits::calls::NODE_SEATS_OF_USER {
        node.call.seq = seq as u64;
        seat = node.join(1, offer.clone(), 0, MEMBER).await.unwrap().seat;
    }
    assert_eq!(
        node.join(1, offer.clone(), 0, MEMBER).await,
        Err(Code::TooManyRequests)
    );
    node.join(1, offer.clone(), seat, MEMBER).await.unwrap();
    node.forwarder.end(node.call, SeatEnd::CallEnded);
    // The next call can be on another thread, which does not wait for that end.
    while node.forwarder.stats().seats == folkmoot_wire::limits::calls::NODE_SEATS_OF_USER as u64 {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    node.join(1, offer, 0, MEMBER).await.unwrap();
}
