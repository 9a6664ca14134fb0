//! The transactional outbox. Apply writes an effect on another group in the
//! same batch as its cause. The outbox delivers each effect at least once. The
//! receiver remembers the highest number of each source, so a repeated delivery
//! changes nothing.

use bytes::Bytes;
use folkmoot_storage::{Direction, Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    Command, ListedBody, ListedEffect, ListedValue, OutboxDelivery, Row, StoredOutbox, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, ShardId, UserId};

use super::group::Age;
use super::split::applied;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

/// A waiting delivery: its number, and the command for its target.
#[derive(Debug, Clone)]
pub struct Pending {
    /// Number in the outbox of the source shard.
    pub number: u64,
    /// The group that receives it.
    pub target: GroupId,
    /// The command to propose to the shard of that group.
    pub command: Command,
}

/// The first `limit` waiting deliveries of a shard after number `after`, in
/// order.
///
/// # Errors
/// When the store fails or a record does not decode.
pub fn pending(
    read: &dyn Read,
    shard: ShardId,
    after: u64,
    limit: usize,
) -> Result<Vec<Pending>, StoreError> {
    // Start after the delivered ones: a scan from the start of the range would
    // read the tombstones of all earlier deliveries.
    let applied = applied(read, shard)?.unwrap_or_default();
    let next = applied.outbox_acked.max(after) + 1;
    if applied.outbox_waits > 0 || next >= applied.next_outbox {
        return Ok(Vec::new());
    }
    let from = keys::outbox::key(shard, next);
    let to = keys::outbox::key(shard, u64::MAX);
    let rows = read.scan(Table::Outbox, &from, &to, limit, Direction::Forward)?;
    let mut waiting = Vec::with_capacity(rows.len());
    for (_, bytes) in rows {
        let stored: StoredOutbox = value::decode_value(bytes)?;
        let (Ok(target), Some(delivery)) = (GroupId::from_slice(&stored.target), stored.delivery)
        else {
            continue;
        };
        waiting.push(Pending {
            number: delivery.number,
            target,
            command: Command {
                group: target.to_bytes(),
                op: Some(match delivery.effect {
                    Some(
                        Effect::Contact(_) | Effect::Block(_) | Effect::Invite(_) | Effect::Told(_),
                    ) => command::Op::NewDelivery(delivery),
                    _ => command::Op::Delivery(delivery),
                }),
            },
        });
    }
    Ok(waiting)
}

impl ChatMachine {
    /// Adds an effect to the outbox of this shard.
    pub(super) fn send_effect(&mut self, target: GroupId, effect: Effect) {
        let number = self.applied.next_outbox.max(1);
        self.applied.next_outbox = number + 1;
        let stored = StoredOutbox {
            delivery: Some(OutboxDelivery {
                source_shard: self.config.shard.0,
                number,
                effect: Some(effect),
            }),
            target: target.to_bytes(),
        };
        self.view.put(
            Table::Outbox,
            keys::outbox::key(self.config.shard, number),
            value::encode_value(&stored),
        );
    }

    /// Adds `group` to the user's list of groups, or removes it.
    pub(super) fn update_group_list(
        &mut self,
        group: GroupId,
        user: UserId,
        age: Age,
        listed: bool,
    ) -> Result<(), ApplyError> {
        self.list_group(group, user, age, listed, None)
    }

    /// As [`Self::update_group_list`]. `peer`: the other member of a new direct group.
    pub(super) fn list_group(
        &mut self,
        group: GroupId,
        user: UserId,
        age: Age,
        listed: bool,
        peer: Option<UserId>,
    ) -> Result<(), ApplyError> {
        let name = self
            .group_value(&group)?
            .map(|value| value.name)
            .unwrap_or_default();
        self.send_effect(
            user.self_group(),
            Effect::Listed(ListedEffect {
                user: user.to_bytes(),
                listed: Some(ListedBody {
                    group: group.to_bytes(),
                    listed,
                    source_seq: age.seq,
                    source_quiet: age.quiet,
                    name,
                    peer: peer.map(|peer| peer.to_bytes()).unwrap_or_default(),
                }),
            }),
        );
        Ok(())
    }

    pub(super) fn outbox_ack(&mut self, up_to: u64) -> Answer {
        let up_to = up_to.min(self.applied.next_outbox.saturating_sub(1));
        for number in self.applied.outbox_acked + 1..=up_to {
            self.view
                .delete(Table::Outbox, keys::outbox::key(self.config.shard, number));
        }
        self.applied.outbox_acked = self.applied.outbox_acked.max(up_to);
        done()
    }

    pub(super) fn delivery(
        &mut self,
        step: &Step,
        target: GroupId,
        delivery: &OutboxDelivery,
    ) -> Answer {
        let source = ShardId(delivery.source_shard);
        let key = keys::inbox::key(&target, source);
        let last = match self.view.get(Table::Inbox, &key)? {
            Some(bytes) => u64::from_be_bytes(bytes[..].try_into().unwrap_or([0; 8])),
            None => 0,
        };
        if delivery.number <= last {
            return done();
        }
        let Some(user) = target.self_user() else {
            let Some(Effect::Block(block)) = &delivery.effect else {
                return refuse(Code::Invalid, "only self groups can receive deliveries");
            };
            self.block_told(step, target, block)?;
            return done();
        };
        // The first delivery creates the group. Each shard delivers in its own
        // order, so any of them can come first.
        self.create_self(step, user)?;
        match &delivery.effect {
            Some(Effect::Listed(effect)) => {
                if let Some(listed) = &effect.listed {
                    self.listed(target, listed)?;
                }
            }
            Some(Effect::Contact(effect)) => self.contact_told(step, target, effect)?,
            Some(Effect::Invite(effect)) => self.invitation_told(step, target, effect)?,
            Some(Effect::Told(effect)) => self.notice_told(step, target, effect)?,
            _ => {}
        }
        let number = Bytes::copy_from_slice(&delivery.number.to_be_bytes());
        self.view.put(Table::Inbox, key, number);
        done()
    }

    fn listed(&mut self, target: GroupId, listed: &ListedBody) -> Result<(), ApplyError> {
        let Ok(group) = GroupId::from_slice(&listed.group) else {
            return Ok(());
        };
        let key = RowKey::Listed(group);
        if let Some(row::Value::Listed(held)) = self.view.row(&target, key)?.and_then(|r| r.value)
            && (held.source_seq, held.source_quiet) >= (listed.source_seq, listed.source_quiet)
        {
            return Ok(());
        }
        let row = Row {
            key: key.to_bytes(),
            value: Some(row::Value::Listed(ListedValue {
                source_seq: listed.source_seq,
                source_quiet: listed.source_quiet,
                listed: listed.listed,
                name: listed.name.clone(),
            })),
        };
        self.view.put_row(target, key, row, false)?;
        self.direct_group_listed(target, listed)
    }
}
