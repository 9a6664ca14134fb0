//! The ledger, which keeps the money for red packets (gifts of money in a chat).

use std::fmt::Debug;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_wire::proto::{ChangeAccount, Outcome, Payment, command, outcome, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId};

use crate::ClusterPort;

/// Keeps the accounts of users.
#[async_trait]
pub trait Ledger: Debug + Send + Sync + 'static {
    /// Makes a payment. Does nothing if the ledger has already made a payment with this step and
    /// id.
    ///
    /// # Errors
    /// `too_large` when the account contains less, or when there is no reservation to confirm.
    /// After any other error the caller must repeat the payment, which may have been made.
    async fn pay(&self, payment: &Payment) -> Result<(), Fault>;

    /// The balance of an account in cents. `None`: Folkmoot does not know it.
    ///
    /// # Errors
    /// When the ledger cannot be reached.
    async fn balance(&self, user: UserId) -> Result<Option<u64>, Fault>;
}

/// The built-in ledger, for play money: the accounts are rows in the self groups of users.
pub struct Accounts {
    cluster_port: Arc<dyn ClusterPort>,
    opening_cents: u64,
}

impl Accounts {
    /// Creates a ledger whose new accounts start with `opening_cents`.
    #[must_use]
    pub fn new(cluster_port: Arc<dyn ClusterPort>, opening_cents: u64) -> Self {
        Self {
            cluster_port,
            opening_cents,
        }
    }
}

impl Debug for Accounts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Accounts")
    }
}

#[async_trait]
impl Ledger for Accounts {
    async fn pay(&self, payment: &Payment) -> Result<(), Fault> {
        let user = UserId::from_slice(&payment.user)
            .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        let change = command::Op::ChangeAccount(ChangeAccount {
            payment: Some(payment.clone()),
            opening_cents: self.opening_cents,
        });
        let outcome = self.cluster_port.propose(user.self_group(), change).await;
        match outcome.and_then(refusal) {
            // The account is created a moment after its user.
            Err(fault) if fault.code == Code::NotFound => Err(Code::Unavailable.into()),
            result => result,
        }
    }

    async fn balance(&self, user: UserId) -> Result<Option<u64>, Fault> {
        let account = self
            .cluster_port
            .row_at_home(user.self_group(), RowKey::Account);
        let Some(row::Value::Account(account)) = account.await?.and_then(|row| row.value) else {
            return Ok(Some(self.opening_cents));
        };
        let now = self.cluster_port.wall_ms();
        let ended = account.holds.iter().filter(|hold| hold.ends_at_ms <= now);
        let returned: u64 = ended.map(|hold| hold.cents).sum();
        Ok(Some(account.cents + returned))
    }
}

/// Turns the outcome of a rejected command into an error. Any other outcome is a success.
fn refusal(outcome: Outcome) -> Result<(), Fault> {
    match outcome.result {
        Some(outcome::Result::Rejected(rejected)) => {
            let code = Code::from_u32(rejected.code).unwrap_or(Code::Internal);
            let fault = Fault::new(code, rejected.detail);
            Err(fault.retry_after(rejected.retry_after_ms))
        }
        _ => Ok(()),
    }
}
