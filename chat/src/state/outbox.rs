//! The transactional outbox. Apply writes an effect on another group in the
//! same batch as its cause. The leader of the shard delivers each effect at
//! least once.

use folkmoot_storage::{Direction, Read, StoreError, Table, keys, value};
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{Command, OutboxDelivery, StoredOutbox, command};
use folkmoot_wire::{GroupId, ShardId};

use super::{State, applied};

/// A waiting delivery: its number, and the command for its target.
#[derive(Debug, Clone)]
pub struct Pending {
    /// The delivery's number in the outbox of the source shard.
    pub number: u64,
    /// The group that receives the delivery.
    pub target: GroupId,
    /// The command to propose to the shard of `target`.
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
                        Effect::Contact(_)
                        | Effect::Block(_)
                        | Effect::Invite(_)
                        | Effect::JoinRefusal(_)
                        | Effect::Renamed(_)
                        | Effect::Told(_)
                        | Effect::Trace(_),
                    ) => command::Op::NewDelivery(delivery),
                    _ => command::Op::Delivery(delivery),
                }),
            },
        });
    }
    Ok(waiting)
}

impl State {
    /// Adds an effect to the outbox of this shard.
    pub(crate) fn send_effect(&mut self, target: GroupId, effect: Effect) {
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
        let key = keys::outbox::key(self.config.shard, number);
        self.view
            .put(Table::Outbox, key, value::encode_value(&stored));
    }
}
