//! The signals of voice and video calls. The application brings the WebRTC library.

use bytes::Bytes;
use folkmoot_client::proto::to_forwarder::What;
use folkmoot_client::proto::{
    CallAction, CallActionKind, CallInfo, OwnSignals, RunningCall, WantedPicture, WantedPictures,
    from_forwarder,
};
use folkmoot_client::{
    Client, Event, Group, Ring, UserId, decode_from_forwarder, encode_for_forwarder,
};
use futures_util::stream::try_unfold;

use crate::datum::Kept;
use crate::failure::{Failure, Result};
use crate::feed::{Stream, persist};
use crate::lines::lines;
use crate::records::Seat;
use crate::session::Hold;

lines! { shared;
    on client: Client, needs Client {
        /// The calls that ring for this user, and then each later list. In the background, a push
        /// reports a call instead.
        watch_rings() -> Stream<Vec<Ring>> = rings(client);
    }

    on group: Group, needs Turn {
        /// Begins a call, and returns its seq. Then join it at once. It rings up to 50 members, or
        /// the other one of a direct conversation. `already_exists`: join the `running_call`.
        start_call(video: bool = false, ring: Vec<UserId> = []) -> u64 =
            group.start_call(video, &ring).await?;
        /// The call of this group, with the people in it.
        running_call() -> Option<(RunningCall, CallInfo)> = {
            let info = group.running_call().await?;
            info.call.map(|call| (call, info))
        };
        /// Ends the ring on all devices of this user. Declining ends a direct call. `already_exists`:
        /// another device was first. `target_not_found`: the call has ended.
        answer_ring(seq: u64, accept: bool) = group.answer_ring(seq, accept).await?;
        /// Takes a seat with an offer in SDP, which also accepts the ring. After a broken connection,
        /// pass a new offer and the id of the `seat`. `target_not_found`: the call has ended.
        join_call(seq: u64, offer: String, seat: Option<u64> = None) -> Kept<Seat> = {
            let told = group.join_call(seq, &offer, seat).await?;
            Kept::new(Seat { group, seq, told })
        };
        /// Hangs up. Without the id of a `seat`, gives up a call that this device has not joined yet.
        leave_call(seq: u64, seat: Option<u64> = None) = group.leave_call(seq, seat).await?;
    }

    on group: Group, needs Client {
        /// Returns when this device should stop ringing for the call of a push: the user has
        /// answered on any device, also this one, the call has ended, or 45 seconds are over.
        wait_for_ring_end(seq: u64) = {
            let _hold = shared.session.hold();
            group.wait_for_ring_end(seq).await
        };
    }

    on seat: Kept<Seat>, needs Client {
        /// Read this stream during the whole call. It keeps the session in the background, and
        /// renews the seat now and for each new session. Its values count the renewals. It fails
        /// if a renewal finds no seat.
        keep_alive() -> Stream<u32> = renewals(shared.client().await?, seat, shared.session.hold());
    }

    on _seat: Kept<Seat>, needs Nothing {
        /// The message for the data channel that says what this device sends. Send it when the
        /// channel opens, and after each change.
        encode_signals(
            microphone: bool = false, camera: bool = false, screen: bool = false, hand: bool = false,
        ) -> Bytes = encode_for_forwarder(What::Signals(OwnSignals { microphone, camera, screen, hand }));
        /// The message that says whose pictures the app shows, the most important first. Each of the
        /// `seats` has one of the `heights`, in pixels. `screens` says for each whether its screen
        /// is meant instead of its camera.
        encode_pictures(#[swift = "seats"] seats: Vec<u64>, heights: Vec<u32>, screens: Vec<bool> = []) -> Bytes =
            encode_for_forwarder(What::Pictures(wanted_pictures(&seats, &heights, &screens)?));
        /// The message that leaves the call. Admins can also mute or remove a `seat`, and end the call.
        encode_action(action: CallActionKind, seat: u64 = 0) -> Bytes =
            encode_for_forwarder(What::Action(CallAction { kind: action.into(), seat }));
        /// Reads a message of the data channel. Absent: it is of a newer kind.
        decode(message: Bytes) -> Option<from_forwarder::What> = decode_from_forwarder(&message)?;
    }
}

fn rings(client: Client) -> Stream<Vec<Ring>> {
    let first = (client.rings(), client, false);
    Stream::of_states(try_unfold(first, |(mut rings, client, waits)| async move {
        if waits && rings.next().await.is_none() {
            // This fails with the reason of the end.
            client.stored().await?;
            return Ok(None);
        }
        Ok(Some((rings.list().to_vec(), (rings, client, true))))
    }))
}

fn renewals(client: Client, seat: Kept<Seat>, hold: Hold) -> Stream<u32> {
    let first = (client.events(), seat, hold, 0);
    Stream::new(try_unfold(
        first,
        |(mut events, seat, hold, count)| async move {
            let mut is_due = count == 0;
            while !is_due {
                let event = events.next().await.ok_or_else(Failure::closed)?;
                is_due = matches!(event, Event::Connected { .. } | Event::Missed(_));
            }
            persist(|| seat.group.renew_seat(seat.seq, seat.told.seat)).await?;
            Ok(Some((count + 1, (events, seat, hold, count + 1))))
        },
    ))
}

fn wanted_pictures(seats: &[u64], heights: &[u32], screens: &[bool]) -> Result<WantedPictures> {
    if heights.len() != seats.len() || ![0, seats.len()].contains(&screens.len()) {
        return Err(Failure::invalid(
            "heights and screens need one value for each seat",
        ));
    }
    let picture = |(at, (&seat, &height)): (usize, (&u64, &u32))| WantedPicture {
        seat,
        screen: screens.get(at) == Some(&true),
        height,
    };
    let pictures = seats.iter().zip(heights).enumerate().map(picture).collect();
    Ok(WantedPictures { pictures })
}
