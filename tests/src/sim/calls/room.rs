//! A conversation, and what its people do in one call.

use std::time::Duration;

use folkmoot_ports::calls::CallId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerRing, CreateGroup, GetCall, JoinBody, JoinCall, Kind, LeaveCall, OpenDirect, StartCall,
};
use folkmoot_wire::{Code, GroupId, UserId};
use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use super::Forwarders;
use crate::sim::draw::Draw;
use crate::sim::invariants::calls::check_answers;
use crate::sim::net::REGIONS;
use crate::sim::oracle::Oracle;
use crate::sim::raw::Phone;
use crate::sim::sometimes::State;
use crate::sim::world::World;

/// Without faults, all have their seats this long after the start of a call.
pub(super) const BAN_AFTER: Duration = Duration::from_secs(5);
/// Time between two looks of a device at its connection.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// The circumstances of a call. `banned` is the region of the guest who is banned during it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Round {
    /// There is no fault.
    Calm { banned: usize },
    /// The region of the guest is cut off shortly before the ban.
    CutOff { banned: usize },
    /// There are any faults, and people also decline, give up and vanish.
    Rough,
}

/// What all devices share.
#[derive(Clone, Copy)]
struct Stage<'a> {
    oracle: &'a Oracle,
    forwarders: &'a Forwarders,
}

/// A group or a direct conversation.
pub(super) struct Room<'a> {
    pub id: GroupId,
    /// The calls whose start was acknowledged.
    pub started: Vec<CallId>,
    stage: Stage<'a>,
    draw: Draw,
    /// Those who call and are rung. Each has two devices, in different regions.
    members: Vec<[Phone; 2]>,
    /// In a group, one for each region. They join without a ring, also after their ban.
    guests: Vec<Phone>,
    /// The owner of a group, who only bans.
    owner: Option<Phone>,
}

impl<'a> Room<'a> {
    /// For each region, a group with its home there and a direct conversation with the next one.
    pub async fn all(
        world: &World,
        oracle: &'a Oracle,
        forwarders: &'a Forwarders,
    ) -> anyhow::Result<Vec<Self>> {
        let (mut rooms, mut count) = (Vec::new(), 0);
        let mut person = async |region: usize| {
            count += 2;
            let [here, there] = [region, region + 1].map(|region| region % REGIONS.len());
            let first = Phone::new(world, oracle, (count / 2, count), here).await?;
            let second = Phone::new(world, oracle, (count / 2, count + 1), there).await?;
            anyhow::Ok([first, second])
        };
        let room = |id: GroupId, members, guests, owner| Self {
            id,
            started: Vec::new(),
            stage: Stage { oracle, forwarders },
            draw: Draw::of(world.plan.seed, &format!("calls in {id}")),
            members,
            guests,
            owner,
        };
        for (home, name) in REGIONS.into_iter().enumerate() {
            let [mut owner, _] = person(home).await?;
            let create = CreateGroup {
                client_msg_id: owner.new_id(),
                name: "calls".into(),
                region: name.into(),
                open: true,
                nick: "owner".into(),
                ..CreateGroup::default()
            };
            let id = owner.create(Request::CreateGroup(create)).await?;
            let (mut members, mut guests) = (Vec::new(), Vec::new());
            for region in 0..REGIONS.len() {
                let (mut member, [mut guest, _]) = (person(region).await?, person(region).await?);
                for phone in [&mut member[0], &mut guest] {
                    let body = JoinBody {
                        nick: format!("nick{}", phone.draw.below(1_000_000)),
                        ..JoinBody::default()
                    };
                    let join = phone.entry(id, Kind::Join, &body);
                    phone.insist(Request::Send(join)).await?;
                }
                members.push(member);
                guests.push(guest);
            }
            rooms.push(room(id, members, guests, Some(owner)));

            let (mut one, other) = (person(home).await?, person(home + 1).await?);
            let open = OpenDirect {
                peer: other[0].user.to_bytes(),
                client_msg_id: one[0].new_id(),
                ..OpenDirect::default()
            };
            let id = one[0].create(Request::OpenDirect(open)).await?;
            rooms.push(room(id, vec![one, other], Vec::new(), None));
        }
        Ok(rooms)
    }

    /// Makes up to this many calls, one after the other. If the last one is early, faults hit what
    /// it has left behind, and nobody comes to mend that.
    pub async fn live(&mut self, most: usize) {
        for _ in 0..most {
            sleep(self.draw.between(100, 5_000)).await;
            self.call(Round::Rough).await;
            if self.draw.one_in(4) {
                return;
            }
        }
    }

    /// Starts a call, or finds the running one. Returns when all people have gone.
    pub async fn call(&mut self, round: Round) {
        let caller = self.draw.below(self.members.len());
        let Some((call, rings)) = self.start(caller).await else {
            let what = || format!("no call starts in {}, although there is no fault", self.id);
            let findings = &self.stage.oracle.findings;
            return findings.check(!matches!(round, Round::Calm { .. }), what);
        };
        let (banned, after) = match round {
            Round::Calm { banned } | Round::CutOff { banned } => (banned, BAN_AFTER),
            // Half of the calls have no ban.
            Round::Rough => (
                self.draw.below(2 * REGIONS.len()),
                self.draw.between(0, 9_000),
            ),
        };
        let (stage, bans) = (self.stage, self.stage.forwarders.bans());
        let has_faults = !matches!(round, Round::Calm { .. });
        let banned = self.guests.get(banned).map(|guest| guest.user);
        let banned = banned.filter(|user| bans.plan(call.group, *user, has_faults));
        let ban = async {
            if let Some((owner, user)) = self.owner.as_mut().zip(banned) {
                sleep(after).await;
                let mut ban = owner.entry(call.group, Kind::Ban, &());
                ban.subject = user.to_bytes();
                let answer = owner.ask(Request::Send(ban)).await;
                let is_acknowledged = matches!(answer, Ok(Body::Sent(_)));
                let what =
                    || format!("the ban of {user} gets {answer:?}, although there is no fault");
                (stage.oracle.findings).check(is_acknowledged || has_faults, what);
                bans.settle(call.group, user, is_acknowledged);
            }
        };
        let members = (self.members.iter_mut().enumerate()).map(|(at, phones)| async move {
            let phone = match rings && at != caller {
                true => stage.answer(phones, call, round).await,
                false => phones.first_mut(),
            };
            if let Some(phone) = phone {
                stage.attend(phone, call, round).await;
            }
        });
        let guests = (self.guests.iter_mut()).map(|guest| stage.attend(guest, call, round));
        tokio::join!(ban, join_all(members), join_all(guests));
    }

    /// The call, and whether it is new.
    async fn start(&mut self, caller: usize) -> Option<(CallId, bool)> {
        let group = self.id;
        let ring = self.members.iter().map(|[phone, _]| phone.user.to_bytes());
        let (ring, phone) = (ring.collect(), &mut self.members[caller][0]);
        let start = StartCall {
            group: group.to_bytes(),
            client_msg_id: phone.new_id(),
            ring,
            ..StartCall::default()
        };
        match phone.ask(Request::StartCall(start)).await {
            Ok(Body::Sent(sent)) => {
                let seq = sent.seq;
                self.stage.oracle.sometimes.saw(State::CallStarted);
                self.started.push(CallId { group, seq });
                Some((CallId { group, seq }, true))
            }
            Err(Code::AlreadyExists) => {
                let get = GetCall {
                    group: group.to_bytes(),
                };
                let Ok(Body::Call(info)) = phone.ask(Request::GetCall(get)).await else {
                    return None;
                };
                let seq = info.call?.seq;
                Some((CallId { group, seq }, false))
            }
            _ => None,
        }
    }
}

impl Stage<'_> {
    /// Answers on both devices at once. Returns the one that was first, if it has accepted.
    async fn answer(
        self,
        [first, second]: &mut [Phone; 2],
        call: CallId,
        round: Round,
    ) -> Option<&mut Phone> {
        let answer = async |phone: &mut Phone| {
            let accept = round != Round::Rough || !phone.draw.one_in(6);
            sleep(phone.draw.between(0, 300)).await;
            let request = Request::AnswerRing(AnswerRing {
                group: call.group.to_bytes(),
                seq: call.seq,
                accept,
                ..AnswerRing::default()
            });
            phone.ask(request).await.map(|_| accept)
        };
        let (one, other) = tokio::join!(answer(first), answer(second));
        check_answers(
            self.oracle,
            call,
            first.user,
            [one.map(drop), other.map(drop)],
        );
        match (one, other) {
            (Ok(true), _) => Some(first),
            (_, Ok(true)) => Some(second),
            _ => None,
        }
    }

    /// Joins, stays for a while, and hangs up or vanishes.
    async fn attend(self, phone: &mut Phone, call: CallId, round: Round) {
        let (forwarders, is_rough) = (self.forwarders, round == Round::Rough);
        if is_rough && phone.draw.one_in(8) {
            return phone.note("never joins");
        }
        let Some(mut seat) = join(phone, call, 0).await else {
            return;
        };
        self.oracle.sometimes.saw(State::SeatTaken);
        let until = Instant::now() + phone.draw.between(2_000, 12_000);
        let is_tested = |user: UserId| forwarders.bans().is_tested(call.group, user);
        while Instant::now() < until || is_tested(phone.user) {
            let has_seat = forwarders.set_connected(call, seat, true);
            // With a seat, this is a device whose network has changed.
            if !has_seat || phone.draw.one_in(30) {
                match join(phone, call, seat).await {
                    Some(new) if new != seat => {
                        self.oracle.sometimes.saw(State::SeatReplaced);
                        forwarders.set_connected(call, seat, false);
                        seat = new;
                    }
                    None if !has_seat => return,
                    _ => {}
                }
            }
            sleep(LOOK_EVERY).await;
        }
        forwarders.set_connected(call, seat, false);
        if is_rough && phone.draw.one_in(3) {
            return phone.note("vanishes");
        }
        let (group, seq) = (call.group.to_bytes(), call.seq);
        // After a failure, the seat is silent.
        _ = (phone.ask(Request::LeaveCall(LeaveCall { group, seq, seat }))).await;
    }
}

async fn join(phone: &mut Phone, call: CallId, seat: u64) -> Option<u64> {
    let join = JoinCall {
        group: call.group.to_bytes(),
        seq: call.seq,
        offer: "v=0".into(),
        seat,
        ..JoinCall::default()
    };
    match phone.ask(Request::JoinCall(join)).await {
        Ok(Body::CallSeat(given)) => Some(given.seat),
        _ => None,
    }
}
