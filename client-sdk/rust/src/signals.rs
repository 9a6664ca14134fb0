//! Signals, which the viewers of a group get and nobody stores.

use std::collections::BTreeMap;

use folkmoot_wire::app_data::check_size;
use folkmoot_wire::limits::live::{SIGNAL_COUNT_MAX, SIGNAL_NAME_MAX, SIGNAL_VALUE_MAX};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, SendSignal, send_signal};
use folkmoot_wire::{Code, Fault, UserId};
use tokio::sync::broadcast::error::RecvError;

use crate::commands::Command;
use crate::core::guard;
use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::rooms::Pushes;

/// The signals of one group since the last batch, including those that this client sent.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct SignalBatch {
    /// The sum of the counts for each name.
    pub counts: BTreeMap<String, u64>,
    /// The newest value for each sender and name.
    pub values: Vec<SignalValue>,
    /// The number of sessions that have the group active. `None` if this batch does not report it.
    pub viewers: Option<u64>,
}

/// A value from [`Group::send_value`]. Members can send any text: check it before you use it.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct SignalValue {
    /// The sender. `None`: the application.
    pub sender: Option<UserId>,
    /// The name.
    pub name: String,
    /// The value.
    pub value: String,
}

impl SignalBatch {
    fn of(push: &proto::Signals) -> Self {
        let (counts, values) = (push.counts.iter(), push.values.iter());
        let value = |one: &proto::SignalValue| SignalValue {
            sender: UserId::from_slice(&one.sender).ok(),
            name: one.name.clone(),
            value: one.value.clone(),
        };
        Self {
            counts: counts.map(|one| (one.name.clone(), one.count)).collect(),
            values: values.map(value).collect(),
            viewers: push.viewers,
        }
    }
}

/// Whether a push has anything for a [`SignalBatch`], and not only pieces of streamed messages.
fn has_more_than_pieces(push: &proto::Signals) -> bool {
    !push.counts.is_empty() || !push.values.is_empty() || push.viewers.is_some()
}

/// A reader of signals, from [`Group::signals`].
#[derive(Debug)]
pub struct Signals(Pushes);

impl Signals {
    /// Waits for the next batch; at most four come in a second. A reader that is four seconds behind
    /// loses the oldest. `None` if this user lost access, or the client was closed.
    pub async fn next(&mut self) -> Option<SignalBatch> {
        loop {
            match self.0.recv().await {
                Ok(push) if has_more_than_pieces(&push) => return Some(SignalBatch::of(&push)),
                Ok(_) | Err(RecvError::Lagged(_)) => {}
                Err(RecvError::Closed) => return None,
            }
        }
    }
}

impl Group {
    /// The signals from now on. They come while the group is active, and may be lost.
    ///
    /// # Errors
    /// Unless the client was built with [`signals`](crate::ClientBuilder::signals).
    pub fn signals(&self) -> Result<Signals> {
        let what = "this client gets no signals: call `signals(true)` on the builder";
        let pushes = self.client.rooms().pushes(self.id);
        pushes
            .map(Signals)
            .ok_or_else(|| ClientError::Config(what.into()))
    }

    /// The latest number of sessions that have this group active, in all regions. `None` until the
    /// edge has told it, which needs an active group and [`signals`](crate::ClientBuilder::signals).
    #[must_use]
    pub fn viewers(&self) -> Option<u64> {
        self.client.rooms().viewers(self.id)
    }

    /// Adds to a count, such as that of hearts. Call it for each tap: the client sends the sum four
    /// times a second, each at most 100. This does not wait for the edge. The count is lost if the
    /// group is not active, the client has no connection, or the edge refuses it.
    ///
    /// # Errors
    /// Unless the name has 1 to 64 bytes and the count is at most 100. In an encrypted conversation,
    /// and when the client is closed.
    pub async fn send_count(&self, name: impl Into<String>, count: u32) -> Result<()> {
        let (group, name) = (self.id, name.into());
        self.check_signal(&name)?;
        if count > SIGNAL_COUNT_MAX {
            let detail = format!("the count is {count}, at most {SIGNAL_COUNT_MAX} is allowed");
            return Err(Fault::new(Code::TooLarge, detail).into());
        }
        if count == 0 {
            return Ok(());
        }
        let command = Command::Count { group, name, count };
        self.client.command(command).await
    }

    /// Sets this user's value for `name`, replacing the previous one. A value has at most 1 KiB,
    /// and only the current viewers get it. The group must be active. Await one value before you
    /// send the next for the same name.
    ///
    /// # Errors
    /// When name or value is too long, this user may send no values here, or no edge answered in time.
    pub async fn send_value(
        &self,
        name: impl Into<String>,
        value: impl Into<String>,
    ) -> Result<()> {
        let (name, value) = (name.into(), value.into());
        self.check_signal(&name)?;
        check_size("value", &value, SIGNAL_VALUE_MAX)?;
        let request = Request::SendSignal(SendSignal {
            group: self.id.to_bytes(),
            name,
            signal: Some(send_signal::Signal::Value(value)),
        });
        self.client.request(request).await
    }

    fn check_signal(&self, name: &str) -> std::result::Result<(), Fault> {
        if name.is_empty() {
            return Err(Fault::new(Code::Invalid, "a signal needs a name"));
        }
        check_size("name", name, SIGNAL_NAME_MAX)?;
        guard::refuse_if_encrypted(self.id.as_bytes(), "signals")
    }
}
