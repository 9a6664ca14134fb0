//! Sending red packets (gifts of money), and taking shares of them.

use std::time::Duration;

use folkmoot_wire::Code;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Balance, GetBalance, SendPacket, TakeShare, Taken};

use crate::client::Client;
use crate::core::guard;
use crate::core::outbox::wrap;
use crate::error::{ClientError, Result};
use crate::group::Group;

/// Money for the members of a group, for [`Group::send_packet`]. Each member can
/// take one share.
#[derive(Debug, Clone, Default, PartialEq)]
#[must_use]
#[non_exhaustive]
pub struct Packet {
    request: SendPacket,
}

impl Packet {
    /// A packet with this amount in up to 100 random shares.
    pub fn random(cents: u64, shares: u32) -> Self {
        let request = SendPacket {
            cents,
            shares,
            ..SendPacket::default()
        };
        Self { request }
    }

    /// A packet with this amount in up to 100 equal shares.
    pub fn equal(cents: u64, shares: u32) -> Self {
        let mut packet = Self::random(cents, shares);
        packet.request.equal = true;
        packet
    }

    /// Adds a greeting, at most 200 characters.
    pub fn greeting(mut self, text: impl Into<String>) -> Self {
        self.request.greeting = text.into();
        self
    }

    /// Refunds the unclaimed money after this time, in whole seconds, instead of after 24 hours.
    pub fn ends_after(mut self, time: Duration) -> Self {
        self.request.seconds = u32::try_from(time.as_secs().max(1)).unwrap_or(u32::MAX);
        self
    }
}

impl Group {
    /// Sends a red packet, and returns the seq of its message. The money comes
    /// from the account of this user.
    ///
    /// The packet waits in the outbox like a message, shows in
    /// [`View::unsent`](crate::View::unsent), and is paid once. It is still sent if you drop this
    /// future, and with a durable store also after a restart. Each call is another packet.
    ///
    /// # Errors
    /// `too_large` when the account contains less. Also when a share would have less than one cent,
    /// or this user is not allowed to send messages. [`ClientError::OutcomeUnknown`] is not a
    /// refusal: the client has ended, and the next one with its store continues, or the cluster has
    /// forgotten the packet's id after 7 days, or [`Group::cancel`] came after an attempt.
    pub async fn send_packet(&self, packet: Packet) -> Result<u64> {
        let request = Request::SendPacket(SendPacket {
            group: self.id.to_bytes(),
            ..packet.request
        });
        guard::check(&request)?;
        match self.queue(wrap(self.id, request)).await?.await {
            Ok(sent) => Ok(sent.seq),
            Err(ClientError::Closed) => Err(ClientError::OutcomeUnknown),
            Err(error) if error.code() == Some(Code::Expired) => Err(ClientError::OutcomeUnknown),
            Err(error) => Err(error),
        }
    }

    /// Takes a share of the red packet in a message. Returns the share's amount in cents, or `None`
    /// if this user came too late. A second call returns the same share. [`Group::reactors`] tells
    /// who got what.
    ///
    /// # Errors
    /// When the message has no red packet, this user is not a member, or no edge
    /// answered in time.
    pub async fn take(&self, seq: u64) -> Result<Option<u64>> {
        let group = self.id.to_bytes();
        let request = Request::TakeShare(TakeShare { group, seq });
        let taken: Taken = self.client.request(request).await?;
        Ok(Some(taken.cents).filter(|cents| *cents > 0))
    }
}

impl Client {
    /// The money in the account of this user, in cents. `None` if the
    /// application keeps the accounts.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn balance(&self) -> Result<Option<u64>> {
        let balance: Balance = self.request(Request::GetBalance(GetBalance {})).await?;
        Ok(balance.cents)
    }
}
