//! The built-in ledger: accounts in the self groups of users.

use folkmoot_wire::proto::{
    AccountValue, ChangeAccount, GroupKind, Hold, Payment, PaymentStep, PaymentValue, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, limits, version};

use super::group::mismatch;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

impl ChatMachine {
    /// Applies a payment to an account, unless it was applied before.
    pub(super) fn change_account(
        &mut self,
        step: &Step,
        group: GroupId,
        change: ChangeAccount,
    ) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(Code::UnknownRequest, "not all nodes support accounts yet");
        }
        let Some(payment) = change.payment else {
            return refuse(Code::Invalid, "the payment is missing");
        };
        let Ok(id) = payment.id[..].try_into() else {
            return refuse(Code::Invalid, "the payment has no valid id");
        };
        match self.group_value(&group)? {
            Some(value) if value.kind() == GroupKind::Self_ => {}
            // The self group is created a moment after its user.
            _ => return refuse(Code::NotFound, ""),
        }
        let key = RowKey::Payment(id);
        if self.view.row(&group, key)?.is_some() {
            return done();
        }
        let now = self.now(step, &group)?.millis();
        let mut account = self.account(&group, change.opening_cents)?;
        end_holds(&mut account, now);
        if let Err(fault) = apply(&mut account, &payment, now) {
            return Ok(Err(fault));
        }
        account.change += 1;
        self.put_value(group, RowKey::Account, row::Value::Account(account))?;
        if !matches!(payment.step(), PaymentStep::Hold | PaymentStep::Release) {
            let paid = PaymentValue {
                cents: payment.cents,
                at_ms: now,
            };
            self.put_value(group, key, row::Value::Payment(paid))?;
        }
        done()
    }

    fn account(&mut self, group: &GroupId, opening: u64) -> Result<AccountValue, ApplyError> {
        let row = self.view.row(group, RowKey::Account)?;
        match row.and_then(|row| row.value) {
            None => Ok(AccountValue {
                cents: opening,
                ..AccountValue::default()
            }),
            Some(row::Value::Account(account)) => Ok(account),
            Some(_) => Err(mismatch(group, "account")),
        }
    }
}

/// Returns the money of reservations that nobody confirmed in time.
fn end_holds(account: &mut AccountValue, now: u64) {
    account.holds.retain(|hold| {
        let lasts = hold.ends_at_ms > now;
        account.cents += if lasts { 0 } else { hold.cents };
        lasts
    });
}

fn apply(account: &mut AccountValue, payment: &Payment, now: u64) -> Result<(), Fault> {
    let held = account
        .holds
        .iter()
        .position(|hold| hold.packet == payment.packet);
    match (payment.step(), held) {
        (PaymentStep::Hold, Some(_)) => {}
        (PaymentStep::Hold, None) => {
            if account.holds.len() >= limits::HOLDS_MAX {
                let detail = "too many red packets of the account wait for their confirmation";
                return Err(Fault::new(Code::Busy, detail).retry_after(limits::BUSY_RETRY_MS));
            }
            let Some(rest) = account.cents.checked_sub(payment.cents) else {
                let detail = format!("the account contains only {} cents", account.cents);
                return Err(Fault::new(Code::TooLarge, detail));
            };
            account.cents = rest;
            account.holds.push(Hold {
                packet: payment.packet.clone(),
                cents: payment.cents,
                ends_at_ms: now + limits::HOLD_LIFE.as_millis() as u64,
            });
        }
        (PaymentStep::Confirm, Some(held)) => drop(account.holds.remove(held)),
        (PaymentStep::Confirm, None) => {
            let detail = "the reservation for the red packet has ended";
            return Err(Fault::new(Code::TooLarge, detail));
        }
        (PaymentStep::Release, Some(held)) => account.cents += account.holds.remove(held).cents,
        (PaymentStep::Release, None) => {}
        (PaymentStep::Pay | PaymentStep::Refund, _) => account.cents += payment.cents,
        (PaymentStep::Unspecified, _) => {
            return Err(Fault::new(Code::Invalid, "the payment has no step"));
        }
    }
    Ok(())
}
