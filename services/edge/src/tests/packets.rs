//! Red packets.

use bytes::Bytes;
use folkmoot_ports::WritePort;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Content, GetBalance, GetReactors, Kind, MuteBody, Packet, PacketState, Payment, Reactors,
    SendPacket, SettlePacket, TakeShare, Taken, command,
};
use folkmoot_wire::{Code, GroupId, RegionId, Slot, limits};
use prost::Message;

use super::client::{Client, error};
use super::responses::{chatting, responses};
use super::world::World;

fn packet(client: &mut Client, group: GroupId, cents: u64, shares: u32) -> SendPacket {
    SendPacket {
        group: group.to_bytes(),
        client_msg_id: client
            .entry(group, Kind::Message, Bytes::new())
            .client_msg_id,
        greeting: "Good luck".into(),
        cents,
        shares,
        ..SendPacket::default()
    }
}

async fn balance(client: &mut Client) -> u64 {
    match client.call(Request::GetBalance(GetBalance {})).await {
        Body::Balance(balance) => balance.cents.expect("the built-in ledger"),
        other => panic!("no balance: {other:?}"),
    }
}

async fn take(client: &mut Client, group: GroupId, seq: u64) -> Body {
    let group = group.to_bytes();
    client
        .call(Request::TakeShare(TakeShare { group, seq }))
        .await
}

/// The leader of the shard requests this after the ledger has confirmed the payment.
async fn open(world: &World, group: GroupId, seq: u64) {
    let settle = SettlePacket {
        seq,
        state: PacketState::Open as i32,
        payment: Some(Payment::default()),
    };
    let settled = world.propose(group, command::Op::SettlePacket(settle));
    settled.await.expect("a packet");
}

#[tokio::test(start_paused = true)]
async fn members_share_the_money_of_the_sender() {
    let (world, mut ann, mut bob, group, _) = chatting().await;
    ann.activate(group, 0, Bytes::new()).await;
    let request = packet(&mut bob, group, 500, 2);
    let mut sent = Vec::new();
    for _ in 0..2 {
        match bob.call(Request::SendPacket(request.clone())).await {
            Body::Sent(answer) => sent.push(answer.seq),
            other => panic!("not sent: {other:?}"),
        }
    }
    assert_eq!(sent[0], sent[1], "the second request is a repetition");
    assert_eq!(balance(&mut bob).await, limits::OPENING_CENTS - 500);
    let seq = sent[0];
    assert_eq!(error(take(&mut ann, group, seq).await).0, Code::Busy);
    open(&world, group, seq).await;
    let Body::Taken(Taken { cents, .. }) = take(&mut ann, group, seq).await else {
        panic!("no share");
    };
    let found = responses(&mut ann, group, seq, seq)
        .await
        .messages
        .remove(0);
    let state = found.reactions.and_then(|all| all.packet);
    assert_eq!(state.expect("a packet").taken_cents, cents);
    assert_eq!(found.own.expect("a share").share_cents, cents);
    let who = GetReactors {
        group: group.to_bytes(),
        seq,
        ..GetReactors::default()
    };
    match bob.call(Request::GetReactors(who)).await {
        Body::Reactors(Reactors { reactors, .. }) => {
            assert_eq!(reactors.len(), 1);
            assert_eq!(
                (&reactors[0].user, reactors[0].share_cents),
                (&ann.user(), cents)
            );
        }
        other => panic!("no shares: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn invalid_packets_are_refused_and_cost_nothing() {
    let (_world, mut ann, mut bob, group, _) = chatting().await;
    for (cents, shares, code) in [
        (0, 1, Code::Invalid),
        (100, 0, Code::Invalid),
        (9, 10, Code::Invalid),
        (1_000, limits::PACKET_SHARES_MAX + 1, Code::TooLarge),
        (limits::PACKET_SHARE_CENTS_MAX + 1, 1, Code::TooLarge),
        (limits::OPENING_CENTS + 1, 10, Code::TooLarge),
    ] {
        let request = packet(&mut ann, group, cents, shares);
        let refused = ann.call(Request::SendPacket(request)).await;
        assert_eq!(error(refused).0, code, "{cents} cents, {shares} shares");
    }
    let elsewhere = GroupId::new(RegionId(1), Slot(9), [9; 11]);
    let request = packet(&mut ann, elsewhere, 100, 1);
    let refused = ann.call(Request::SendPacket(request)).await;
    assert_eq!(error(refused).0, Code::NotFound);

    let mut mute = ann.entry(
        group,
        Kind::Mute,
        MuteBody {
            until_ms: u64::MAX,
            reason: String::new(),
        }
        .encode_to_vec()
        .into(),
    );
    mute.subject = bob.user();
    ann.send(mute).await;
    let request = packet(&mut bob, group, 100, 1);
    let refused = bob.call(Request::SendPacket(request)).await;
    assert_eq!(error(refused).0, Code::Muted);
    for client in [&mut ann, &mut bob] {
        assert_eq!(balance(client).await, limits::OPENING_CENTS);
    }
}

#[tokio::test(start_paused = true)]
async fn a_paid_packet_is_not_refused_after_its_sender_was_removed() {
    for (kind, code) in [(Kind::Leave, Code::NotFound), (Kind::Ban, Code::Banned)] {
        let (_world, mut ann, mut bob, group, _) = chatting().await;
        let paid = Request::SendPacket(packet(&mut bob, group, 500, 2));
        let Body::Sent(first) = bob.call(paid.clone()).await else {
            panic!("not sent");
        };
        let mut removal = ann.entry(group, kind, Bytes::new());
        removal.subject = bob.user();
        ann.send(removal).await;
        match bob.call(paid).await {
            Body::Sent(second) => assert_eq!((second.seq, second.duplicate), (first.seq, true)),
            other => panic!("refused: {other:?}"),
        }
        let another = Request::SendPacket(packet(&mut bob, group, 100, 1));
        assert_eq!(error(bob.call(another).await).0, code);
        assert_eq!(balance(&mut bob).await, limits::OPENING_CENTS - 500);
    }
}

#[tokio::test(start_paused = true)]
async fn a_packet_with_a_forgotten_id_releases_no_money() {
    let (_world, _, mut bob, group, _) = chatting().await;
    let request = SendPacket {
        client_msg_id: Bytes::from_static(&[0; 16]),
        ..packet(&mut bob, group, 500, 2)
    };
    // The answer is the same where the home does not know the sender.
    let elsewhere = SendPacket {
        group: GroupId::new(RegionId(1), Slot(9), [9; 11]).to_bytes(),
        ..request.clone()
    };
    for request in [request, elsewhere] {
        let answer = bob.call(Request::SendPacket(request)).await;
        assert_eq!(error(answer).0, Code::Expired);
    }
    // The reservation ends by itself.
    assert_eq!(balance(&mut bob).await, limits::OPENING_CENTS - 500);
}

#[tokio::test(start_paused = true)]
async fn a_message_alone_makes_no_packet() {
    let (_world, mut ann, _, group, _) = chatting().await;
    let content = Content {
        packet: Some(Packet::default()),
        ..Content::default()
    };
    let message = ann.entry(group, Kind::Message, content.encode_to_vec().into());
    let refused = ann.call(Request::Send(message)).await;
    assert_eq!(error(refused).0, Code::Invalid);
}
