//! Red packets. Shares change rows and make no entry.
//!
//! The row of a message has the state of its packet, and the row of a member the share that the
//! member took. They are the same rows as those of reactions. Each payment that follows from a
//! change is written with it, as a task for the ledger.

use bytes::Bytes;
use folkmoot_wire::entry::APPEND_PACKET;
use folkmoot_wire::proto::{
    GroupKind, Kind, Outcome, PacketRules, PacketState, PacketValue, Payment, PaymentStep,
    ReactionsValue, SettlePacket, StoredDue, Take, Taken, outcome, row,
};
use folkmoot_wire::row::{PAYMENT_ID_LEN, RowKey};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, safeguard, version};

use super::sequence::{Append, Request};
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

/// A member who comes before the ledger has answered should try again after this time.
const OPENS_SOON_MS: u64 = 300;

/// Checks the red packet of an append, which then is an ordinary message.
pub(super) fn check_rules(append: &mut Append, apply_version: u32) -> Result<(), Fault> {
    if append.kind != APPEND_PACKET {
        append.packet = None;
        return Ok(());
    }
    // Older builds refuse this kind too, with the same code.
    if apply_version < version::APPLY_CHAT {
        return Err(Fault::new(
            Code::Invalid,
            "not all nodes support red packets yet: try again after the upgrade",
        ));
    }
    append.kind = Kind::Message as i32;
    let is_valid = |rules: &PacketRules| {
        let shares = u64::from(rules.shares);
        let cents = shares..=shares * limits::PACKET_SHARE_CENTS_MAX;
        (1..=limits::PACKET_SHARES_MAX).contains(&rules.shares) && cents.contains(&rules.cents)
    };
    match append.packet.as_ref().is_some_and(is_valid) && append.payment.is_some() {
        true => Ok(()),
        false => Err(Fault::new(
            Code::Invalid,
            "the red packet has no valid rules",
        )),
    }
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

/// The id of a payment out of a packet.
fn payment_id(packet: &[u8], to: &[u8]) -> Bytes {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 payment id");
    hasher.update(packet);
    hasher.update(to);
    Bytes::copy_from_slice(&hasher.finalize().as_bytes()[..PAYMENT_ID_LEN])
}

/// The content of the next share. At least one cent remains for each further share.
fn next_share(cents: u64, shares: u32, equal: bool, random: u64) -> u64 {
    let average = cents / u64::from(shares.max(1));
    match (shares, equal) {
        (0 | 1, _) => cents,
        (_, true) => average,
        (_, false) => 1 + random % (2 * average).saturating_sub(1).max(1),
    }
}

impl ChatMachine {
    /// Begins to share out the packet of the message `seq`, once the ledger confirms the payment.
    pub(super) fn add_packet(
        &mut self,
        step: &Step,
        request: &Request,
        seq: u64,
    ) -> Result<(), ApplyError> {
        let (group, append) = (request.group, &request.append);
        let (Some(rules), Some(payment)) = (&append.packet, &append.payment) else {
            return Ok(());
        };
        let added = ReactionsValue {
            change: 1,
            packet: Some(PacketValue {
                rules: Some(rules.clone()),
                ..PacketValue::default()
            }),
            ..ReactionsValue::default()
        };
        let key = RowKey::Reactions(seq);
        self.put_value(group, key, row::Value::Reactions(added))?;
        let confirm = Payment {
            step: PaymentStep::Confirm as i32,
            ..payment.clone()
        };
        let now = self.now(step, &group)?.millis();
        self.add_due(now, &due(group, seq, confirm));
        Ok(())
    }

    /// Gives a member a share.
    pub(super) fn take(&mut self, step: &Step, group: GroupId, take: Take) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(
                Code::UnknownRequest,
                "not all nodes support red packets yet",
            );
        }
        let Ok(user) = UserId::from_slice(&take.user) else {
            return refuse(Code::Invalid, "the user is missing");
        };
        if let Err(fault) = self.active_member(&group, &user)? {
            return Ok(Err(fault));
        }
        let message = match self.target(&group, &user, take.seq)? {
            Ok(message) => message,
            Err(fault) => return Ok(Err(fault)),
        };
        let mut all = self.reactions(&group, take.seq)?;
        let Some((mut packet, rules)) = all.packet.take().and_then(with_rules) else {
            return refuse(Code::TargetNotFound, "the message has no red packet");
        };
        let mut own = self.reactions_of(&group, take.seq, user)?;
        // A repeated attempt gets the same answer, even if the packet is empty by now.
        if safeguard!(ShareOnce, own.share_cents > 0) {
            return taken(own.share_cents, packet);
        }
        if packet.state() == PacketState::Waiting {
            let fault = Fault::new(Code::Busy, "the ledger has not confirmed the payment yet");
            return Ok(Err(fault.retry_after(OPENS_SOON_MS)));
        }
        let now = self.now(step, &group)?.millis();
        let shares = rules.shares.saturating_sub(packet.taken);
        if packet.state() != PacketState::Open || shares == 0 || rules.ends_at_ms <= now {
            return taken(0, packet);
        }
        let kind = self.group_value(&group)?.map(|value| value.kind());
        if kind == Some(GroupKind::Direct) && message.sender == take.user {
            return refuse(Code::Forbidden, "the red packet is for the other member");
        }
        let left = rules.cents.saturating_sub(packet.taken_cents);
        let cents = next_share(left, shares, rules.equal, take.random);
        packet.taken += 1;
        packet.taken_cents += cents;
        all.change += 1;
        all.packet = Some(packet.clone());
        own.change += 1;
        own.share_cents = cents;
        own.share_at_ms = now;
        let own_key = RowKey::Reaction(take.seq, user);
        self.put_value(group, own_key, row::Value::Reaction(own))?;
        let key = RowKey::Reactions(take.seq);
        self.put_value(group, key, row::Value::Reactions(all))?;
        let pay = Payment {
            step: PaymentStep::Pay as i32,
            id: payment_id(&rules.id, &take.user),
            packet: rules.id,
            cents,
            user: take.user,
            issuer: take.issuer,
            subject: take.subject,
        };
        self.add_due(now, &due(group, take.seq, pay));
        taken(cents, packet)
    }

    /// Opens or ends a packet. The leader that does the tasks of the ledger requests this. A
    /// repeated request changes nothing.
    pub(super) fn settle_packet(
        &mut self,
        step: &Step,
        group: GroupId,
        settle: SettlePacket,
    ) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(
                Code::UnknownRequest,
                "not all nodes support red packets yet",
            );
        }
        let mut all = self.reactions(&group, settle.seq)?;
        let packet = all.packet.take().and_then(with_rules);
        let state = settle.state();
        let (Some((mut packet, rules)), Some(payment)) = (packet, settle.payment) else {
            return done();
        };
        match (packet.state(), state) {
            (PacketState::Waiting, PacketState::Open) => {
                let ends = StoredDue {
                    ends: true,
                    ..due(group, settle.seq, payment)
                };
                self.add_due(rules.ends_at_ms, &ends);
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
                    let now = self.now(step, &group)?.millis();
                    self.add_due(now, &due(group, settle.seq, refund));
                }
            }
            _ => return done(),
        }
        packet.set_state(state);
        all.change += 1;
        all.packet = Some(packet);
        let key = RowKey::Reactions(settle.seq);
        self.put_value(group, key, row::Value::Reactions(all))?;
        done()
    }
}

fn due(group: GroupId, seq: u64, payment: Payment) -> StoredDue {
    StoredDue {
        payment: Some(payment),
        group: group.to_bytes(),
        seq,
        ..StoredDue::default()
    }
}

fn taken(cents: u64, packet: PacketValue) -> Answer {
    Ok(Ok(Outcome {
        result: Some(outcome::Result::Taken(Taken {
            cents,
            packet: Some(packet),
        })),
    }))
}

fn with_rules(packet: PacketValue) -> Option<(PacketValue, PacketRules)> {
    let rules = packet.rules.clone()?;
    Some((packet, rules))
}
