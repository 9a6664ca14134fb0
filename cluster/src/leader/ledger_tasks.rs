//! Runs the timed tasks of a shard: pays for red packets (gifts of money) through the ledger, posts
//! scheduled messages, and ends abandoned calls and streamed messages.

use std::sync::Arc;

use folkmoot_actions::streamed::interrupt_if_abandoned;
use folkmoot_chat::settlement;
use folkmoot_ports::ledger::Ledger;
use folkmoot_wire::proto::{Command, PacketState, Payment, PaymentStep, StoredDue, command};
use folkmoot_wire::{Code, Fault, GroupId};

use super::tasks::Work;
use super::{call_checks, scheduled_messages};
use crate::cluster_port::NodePort;
use crate::cluster_port::doubted_clock::clock_is_doubted;
use crate::shared::Shared;
use crate::write::outcome::judged;

/// Runs all timed tasks of a shard except moderation reports and sweeps.
pub(crate) struct LedgerTasks {
    pub shared: Arc<Shared>,
    pub ledger: Arc<dyn Ledger>,
    pub port: Arc<NodePort>,
}

impl Work for LedgerTasks {
    const FIRST_MS: u64 = 0;

    fn describe(task: &StoredDue) -> &'static str {
        match task.scheduled {
            Some(_) => "a scheduled message",
            None if task.call.is_some() => "the check of a call",
            None if task.interrupts => "the interruption of a streamed message",
            None => "a payment for a red packet",
        }
    }

    async fn work_on(&self, task: &StoredDue) -> Result<(), Fault> {
        if let Some(send) = &task.scheduled {
            if self.shared.stamps.doubts_step() {
                return Err(clock_is_doubted());
            }
            return scheduled_messages::send(&self.shared, &task.group, send).await;
        }
        if let Some(check) = task.call {
            return call_checks::check(&self.port, &task.group, task.seq, check).await;
        }
        if task.interrupts {
            let now_ms = self.shared.stamps.wall_ms();
            return interrupt_if_abandoned(&*self.port, task, now_ms).await;
        }
        let Some(payment) = &task.payment else {
            return Ok(());
        };
        if task.ends {
            return self.settle(task, payment, PacketState::Ended).await;
        }
        let paid = self.ledger.pay(payment).await;
        if payment.step() != PaymentStep::Confirm {
            return paid;
        }
        match paid {
            Ok(()) => self.settle(task, payment, PacketState::Open).await,
            Err(fault) if fault.code == Code::TooLarge => {
                self.settle(task, payment, PacketState::Unpaid).await
            }
            Err(fault) => Err(fault),
        }
    }
}

impl LedgerTasks {
    /// Sets the state of a red packet, at the current home of its group.
    async fn settle(
        &self,
        task: &StoredDue,
        payment: &Payment,
        state: PacketState,
    ) -> Result<(), Fault> {
        let group = GroupId::from_slice(&task.group)
            .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        let settle = settlement(task.seq, payment, state);
        let command = Command::for_group(&group, command::Op::SettlePacket(settle));
        let (_, outcomes) = self.shared.router.propose_of(&group, &[command]).await?;
        outcomes.into_iter().try_for_each(|o| judged(o).map(drop))
    }
}
