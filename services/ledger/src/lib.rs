//! Calls the ledger of an application, which handles real money. Each payment is a webhook, signed
//! as Standard Webhooks specifies.

use std::fmt::{self, Debug};
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_outgoing::reqwest::{StatusCode, Url};
use folkmoot_outgoing::{Caller, Reach, SigningKey, cloud_event};
use folkmoot_ports::ledger::Ledger;
use folkmoot_wire::proto::{Payment, PaymentStep};
use folkmoot_wire::{Code, Fault, UserId};
use serde_json::json;

/// Timeout for a request to the ledger.
pub const ANSWER_WAIT: Duration = Duration::from_secs(10);
/// Maximum retry delay that the ledger can ask for, because users are waiting for their money.
const RETRY_MAX: Duration = Duration::from_mins(10);

/// Why the settings of the ledger are invalid.
#[derive(Debug, thiserror::Error)]
pub enum SettingsError {
    #[error("the URL must begin with https:// or http://")]
    Url,
    #[error(transparent)]
    Secret(#[from] folkmoot_outgoing::InvalidSecret),
    #[error(transparent)]
    Http(#[from] folkmoot_outgoing::reqwest::Error),
}

/// A ledger that is called with webhooks.
pub struct WebhookLedger {
    url: Url,
    key: SigningKey,
    caller: Caller,
}

impl WebhookLedger {
    /// Creates a client for the ledger at `url`, with the timeout `wait`. Sends no request yet.
    ///
    /// # Errors
    /// When the URL or the secret is invalid.
    pub fn new(url: &str, secret: &str, wait: Duration) -> Result<Self, SettingsError> {
        // The operator wrote the URL, so it may be in a private network.
        let caller = Caller::new(Reach::Anywhere, wait)?;
        Ok(Self {
            url: caller.check(url).map_err(|_| SettingsError::Url)?,
            key: SigningKey::parse(secret)?,
            caller,
        })
    }
}

impl Debug for WebhookLedger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The rest of the URL may contain a secret.
        write!(
            f,
            "WebhookLedger({})",
            self.url.origin().ascii_serialization()
        )
    }
}

#[async_trait]
impl Ledger for WebhookLedger {
    async fn pay(&self, payment: &Payment) -> Result<(), Fault> {
        let step = step_name(payment.step())?;
        let id = format!("{step}_{}", hex::encode(&payment.id));
        let body = body(&id, step, payment).to_string();
        let answer = self.caller.signed(&self.url, &self.key, &id, body).await;
        let answer = answer.map_err(|why| {
            Fault::new(
                Code::Unavailable,
                format!("the ledger did not answer: {why}"),
            )
        })?;
        let wait = answer.retry_after().unwrap_or_default().min(RETRY_MAX);
        match answer.status() {
            status if status.is_success() => Ok(()),
            StatusCode::PAYMENT_REQUIRED => Err(Fault::new(
                Code::TooLarge,
                "the account does not contain enough money",
            )),
            status => Err(Fault::new(
                Code::Unavailable,
                format!("the ledger answered with the status {status}"),
            )
            .retry_after(wait.as_millis() as u64)),
        }
    }

    async fn balance(&self, _: UserId) -> Result<Option<u64>, Fault> {
        Ok(None)
    }
}

fn step_name(step: PaymentStep) -> Result<&'static str, Fault> {
    Ok(match step {
        PaymentStep::Hold => "hold",
        PaymentStep::Confirm => "confirm",
        PaymentStep::Pay => "pay",
        PaymentStep::Refund => "refund",
        PaymentStep::Release => "release",
        PaymentStep::Unspecified => return Err(Code::Invalid.into()),
    })
}

/// The payment as a CloudEvent.
fn body(id: &str, step: &str, payment: &Payment) -> serde_json::Value {
    let data = json!({
        "packet": hex::encode(&payment.packet),
        "cents": payment.cents,
        "user": hex::encode(&payment.user),
        "issuer": payment.issuer,
        "subject": payment.subject,
    });
    cloud_event(id, &format!("payment.{step}"), data)
}

#[cfg(test)]
mod tests;
