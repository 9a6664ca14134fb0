//! The built-in ledger: accounts in the self groups of users.

use folkmoot_wire::proto::{AccountValue, ChangeAccount, Hold, Payment, PaymentStep, PaymentValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, limits};

use crate::answer::{Answer, done, refuse};
use crate::state::group::Group;

/// Applies a payment to an account, unless it was applied before.
pub(crate) fn change_account(group: &mut Group, change: ChangeAccount) -> Answer {
    let Some(payment) = change.payment else {
        return refuse(Code::Invalid, "the payment is missing");
    };
    let Ok(id) = payment.id[..].try_into() else {
        return refuse(Code::Invalid, "the payment has no valid id");
    };
    // Accept an erased user's self group too, because their red packets must still be settled.
    group.require_any_self_group()?;
    if group.raw_row(RowKey::Payment(id))?.is_some() {
        return done();
    }
    let now = group.now()?.millis();
    let mut account = group.row(RowKey::Account)?.unwrap_or(AccountValue {
        cents: change.opening_cents,
        ..AccountValue::default()
    });
    end_holds(&mut account, now);
    apply(&mut account, &payment, now)?;
    account.change += 1;
    group.put(RowKey::Account, account)?;
    if !matches!(payment.step(), PaymentStep::Hold | PaymentStep::Release) {
        let paid = PaymentValue {
            cents: payment.cents,
            at_ms: now,
        };
        group.put(RowKey::Payment(id), paid)?;
    }
    done()
}

/// Refunds the reservations that nobody confirmed in time.
fn end_holds(account: &mut AccountValue, now: u64) {
    account.holds.retain(|hold| {
        let lasts = hold.ends_at_ms > now;
        account.cents += if lasts { 0 } else { hold.cents };
        lasts
    });
}

/// Applies one step of a payment to the balance and the reservations (`holds`) of an account.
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
