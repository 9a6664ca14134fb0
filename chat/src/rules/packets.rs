//! Red packets. Shares change rows and make no entry.
//!
//! The row of a message has the state of its packet, and the row of a member the share that the
//! member took. They are the same rows as those of reactions. Each payment that follows from a
//! change is written with it, as a task for the ledger.

use bytes::Bytes;
use folkmoot_wire::entry::APPEND_PACKET;
use folkmoot_wire::proto::{
    Append, GroupKind, Kind, PacketRules, PacketState, PacketValue, Payment, PaymentStep,
    ReactionsValue, SettlePacket, StoredDue, Take, Taken, outcome,
};
use folkmoot_wire::row::PAYMENT_ID_LEN;
use folkmoot_wire::{Code, Fault, UserId, limits, safeguard, version};

use super::reactions;
use crate::answer::{Answer, ApplyError, Checked, TOO_NEW, answer, done, refuse};
use crate::state::group::Group;
use crate::state::request::Request;

/// The retry delay for a member who tries to take a share before the ledger has confirmed the
/// payment.
const OPENS_SOON_MS: u64 = 300;

/// Checks the red packet of an append, and converts the append into an ordinary message.
pub(crate) fn check_rules(group: &Group, append: &mut Append) -> Checked<()> {
    if append.kind != APPEND_PACKET {
        append.packet = None;
        return Ok(());
    }
    // Older builds refuse this kind too, with the same code.
    if !group.supports(version::APPLY_14) {
        return refuse(Code::Invalid, TOO_NEW);
    }
    append.kind = Kind::Message as i32;
    let is_valid = |rules: &PacketRules| {
        let shares = u64::from(rules.shares);
        let cents = shares..=shares * limits::PACKET_SHARE_CENTS_MAX;
        (1..=limits::PACKET_SHARES_MAX).contains(&rules.shares) && cents.contains(&rules.cents)
    };
    match append.packet.as_ref().is_some_and(is_valid) && append.payment.is_some() {
        true => Ok(()),
        false => refuse(Code::Invalid, "the red packet has no valid rules"),
    }
}

/// Stores the packet of the new message `seq`, if it has one. It opens once the ledger confirms the
/// payment.
pub(super) fn add(group: &mut Group, request: &Request, seq: u64) -> Result<(), ApplyError> {
    let (Some(rules), Some(payment)) = (&request.append.packet, &request.append.payment) else {
        return Ok(());
    };
    let added = ReactionsValue {
        packet: Some(PacketValue {
            rules: Some(rules.clone()),
            ..PacketValue::default()
        }),
        ..ReactionsValue::default()
    };
    reactions::put_of_message(group, seq, added)?;
    let confirm = Payment {
        step: PaymentStep::Confirm as i32,
        ..payment.clone()
    };
    pay_now(group, seq, confirm)
}

/// Gives a member a share.
pub(crate) fn take(group: &mut Group, take: Take) -> Answer {
    let Ok(user) = UserId::from_slice(&take.user) else {
        return refuse(Code::Invalid, "the user is missing");
    };
    group.active_member(user)?;
    let message = group.target(user, take.seq)?;
    let mut all = reactions::of_message(group, take.seq)?;
    let Some((mut packet, rules)) = all.packet.take().and_then(with_rules) else {
        return refuse(Code::TargetNotFound, "the message has no red packet");
    };
    let mut own = reactions::of_member(group, take.seq, user)?;
    // A repeated attempt gets the same answer, even if the packet is empty by now.
    if safeguard!(ShareOnce, own.share_cents > 0) {
        return taken(own.share_cents, packet);
    }
    if packet.state() == PacketState::Waiting {
        let fault = Fault::new(Code::Busy, "the ledger has not confirmed the payment yet");
        return Err(fault.retry_after(OPENS_SOON_MS).into());
    }
    let now = group.now()?.millis();
    let shares = rules.shares.saturating_sub(packet.taken);
    if packet.state() != PacketState::Open || shares == 0 || rules.ends_at_ms <= now {
        return taken(0, packet);
    }
    let kind = group.value()?.map(|value| value.kind());
    if kind == Some(GroupKind::Direct) && message.sender == take.user {
        return refuse(Code::Forbidden, "the red packet is for the other member");
    }
    let left = rules.cents.saturating_sub(packet.taken_cents);
    let cents = next_share(left, shares, rules.equal, take.random);
    packet.taken += 1;
    packet.taken_cents += cents;
    all.packet = Some(packet.clone());
    own.share_cents = cents;
    own.share_at_ms = now;
    reactions::put_of_member(group, take.seq, user, own)?;
    reactions::put_of_message(group, take.seq, all)?;
    let share = Payment {
        step: PaymentStep::Pay as i32,
        id: payment_id(&rules.id, &take.user),
        packet: rules.id,
        cents,
        user: take.user,
        issuer: take.issuer,
        subject: take.subject,
    };
    pay_now(group, take.seq, share)?;
    taken(cents, packet)
}

/// Builds the command that sets the state of the packet in the message `seq`.
///
/// The command's payment gets a new id, which the task that ends the packet then uses. If that task
/// shared its id and its time with the task that confirms `payment`, both would be removed
/// together.
#[must_use]
pub fn settlement(seq: u64, payment: &Payment, state: PacketState) -> SettlePacket {
    SettlePacket {
        seq,
        state: state as i32,
        payment: Some(Payment {
            id: payment_id(&payment.packet, b"end"),
            ..payment.clone()
        }),
    }
}

/// Opens or ends a packet, at the request of the leader that runs the ledger's tasks. A repeated
/// request changes nothing.
pub(crate) fn settle(group: &mut Group, settle: SettlePacket) -> Answer {
    let mut all = reactions::of_message(group, settle.seq)?;
    let packet = all.packet.take().and_then(with_rules);
    let state = settle.state();
    let (Some((mut packet, rules)), Some(payment)) = (packet, settle.payment) else {
        return done();
    };
    match (packet.state(), state) {
        (PacketState::Waiting, PacketState::Open) => {
            let ends = StoredDue {
                ends: true,
                ..task(group, settle.seq, payment)
            };
            group.add_due(rules.ends_at_ms, &ends);
        }
        (PacketState::Waiting, PacketState::Unpaid) => {}
        (PacketState::Open, PacketState::Ended) => {
            packet.returned_cents = rules.cents.saturating_sub(packet.taken_cents);
            if packet.returned_cents > 0 {
                let refund = Payment {
                    step: PaymentStep::Refund as i32,
                    id: payment_id(&rules.id, b"refund"),
                    cents: packet.returned_cents,
                    ..payment
                };
                pay_now(group, settle.seq, refund)?;
            }
        }
        _ => return done(),
    }
    packet.set_state(state);
    all.packet = Some(packet);
    reactions::put_of_message(group, settle.seq, all)?;
    done()
}

/// Whether the sender still has money in the packet of a message.
pub(super) fn has_money(message: &ReactionsValue) -> bool {
    let Some(packet) = &message.packet else {
        return false;
    };
    let shares = packet.rules.as_ref().map_or(0, |rules| rules.shares);
    match packet.state() {
        PacketState::Waiting => true,
        PacketState::Open => packet.taken < shares,
        PacketState::Ended | PacketState::Unpaid => false,
    }
}

/// Returns the amount of the next share, in cents. At least one cent remains for each further
/// share.
fn next_share(cents: u64, shares: u32, equal: bool, random: u64) -> u64 {
    let average = cents / u64::from(shares.max(1));
    match (shares, equal) {
        (0 | 1, _) => cents,
        (_, true) => average,
        (_, false) => 1 + random % (2 * average).saturating_sub(1).max(1),
    }
}

/// Derives the id of a payment out of a packet. `to` is the recipient's id, or a label such as
/// `refund`.
fn payment_id(packet: &[u8], to: &[u8]) -> Bytes {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 payment id");
    hasher.update(packet);
    hasher.update(to);
    Bytes::copy_from_slice(&hasher.finalize().as_bytes()[..PAYMENT_ID_LEN])
}

/// Schedules a payment for the packet of the message `seq`, as a ledger task that is due at once.
fn pay_now(group: &mut Group, seq: u64, payment: Payment) -> Result<(), ApplyError> {
    let now = group.now()?.millis();
    group.add_due(now, &task(group, seq, payment));
    Ok(())
}

fn task(group: &Group, seq: u64, payment: Payment) -> StoredDue {
    StoredDue {
        payment: Some(payment),
        group: group.id().to_bytes(),
        seq,
        ..StoredDue::default()
    }
}

/// Answers an attempt to take a share. `cents` is 0 if the member got none.
fn taken(cents: u64, packet: PacketValue) -> Answer {
    let packet = Some(packet);
    answer(outcome::Result::Taken(Taken { cents, packet }))
}

fn with_rules(packet: PacketValue) -> Option<(PacketValue, PacketRules)> {
    let rules = packet.rules.clone()?;
    Some((packet, rules))
}

#[cfg(test)]
mod tests;
