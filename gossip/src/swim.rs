//! The timings and the codec for foca.

use std::num::{NonZeroU8, NonZeroUsize};
use std::time::Duration;

use bytes::{Buf, BufMut};
use foca::{Codec, Config, Header, Member, Message, PeriodicParams, PostcardCodec};

use crate::identity::Identity;
use crate::port::DATAGRAM_MAX;
use crate::seal::OVERHEAD;

/// Maximum size of a message, in bytes.
const MESSAGE_MAX: NonZeroUsize = NonZeroUsize::new(DATAGRAM_MAX - OVERHEAD).unwrap();
/// Number of times that an update is passed on. SWIM requires a small multiple of log(n); this is
/// enough for a thousand nodes with some packet loss.
const TRANSMISSIONS: NonZeroU8 = NonZeroU8::new(12).unwrap();
/// Number of nodes that receive updates in each round.
const FANOUT: NonZeroUsize = NonZeroUsize::new(3).unwrap();

/// The timings of membership. They must be the same on every node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SwimConfig {
    /// Interval between the probes that this node sends.
    pub probe_period: Duration,
    /// Timeout of a direct probe, after which other nodes are asked to probe too. Must be longer
    /// than the longest round trip between regions and shorter than `probe_period`.
    pub probe_rtt: Duration,
    /// Number of other nodes that are asked to probe.
    pub indirect_probes: NonZeroUsize,
    /// Time after which a suspect that does not answer is considered dead.
    pub suspect_for: Duration,
    /// Time after which a dead member is forgotten.
    pub forget_after: Duration,
    /// Interval between gossip rounds while there are updates to send.
    pub gossip_every: Duration,
    /// Time between two announcements of a node that sees no others.
    pub announce_alone_every: Duration,
    /// Interval between the announcements of a node that sees other nodes. Each goes to one seed or
    /// lost member, so that halves of a cluster that forgot each other reconnect.
    pub announce_every: Duration,
}

impl Default for SwimConfig {
    /// Returns timings that suit regions up to 250 ms apart.
    fn default() -> Self {
        Self {
            probe_period: Duration::from_secs(1),
            probe_rtt: Duration::from_millis(500),
            indirect_probes: FANOUT,
            suspect_for: Duration::from_secs(5),
            forget_after: Duration::from_secs(300),
            gossip_every: Duration::from_millis(250),
            announce_alone_every: Duration::from_secs(2),
            announce_every: Duration::from_secs(5),
        }
    }
}

/// Why SWIM cannot work with these timings.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SwimConfigError {
    /// `probe_rtt` is zero, or so long that the indirect probe would be sent after the probe period
    /// has ended.
    #[error("probe_rtt ({rtt:?}) must be above 0 and below probe_period ({period:?})")]
    Probe {
        /// The allowed round trip.
        rtt: Duration,
        /// The period.
        period: Duration,
    },
    /// A suspect would have no time to respond.
    #[error("suspect_for ({0:?}) must be at least two probe periods")]
    Suspect(Duration),
    /// A duration is zero.
    #[error("{0} must be above 0")]
    Zero(&'static str),
}

impl SwimConfig {
    /// Checks that the timings do not contradict each other.
    ///
    /// # Errors
    /// If SWIM would not work with them.
    pub fn validate(&self) -> Result<(), SwimConfigError> {
        if self.probe_rtt.is_zero() || self.probe_rtt >= self.probe_period {
            return Err(SwimConfigError::Probe {
                rtt: self.probe_rtt,
                period: self.probe_period,
            });
        }
        if self.suspect_for < self.probe_period * 2 {
            return Err(SwimConfigError::Suspect(self.suspect_for));
        }
        for (name, period) in [
            ("gossip_every", self.gossip_every),
            ("announce_alone_every", self.announce_alone_every),
            ("announce_every", self.announce_every),
            ("forget_after", self.forget_after),
        ] {
            if period.is_zero() {
                return Err(SwimConfigError::Zero(name));
            }
        }
        Ok(())
    }

    /// The settings of foca.
    pub(crate) fn foca(&self) -> Config {
        Config {
            probe_period: self.probe_period,
            probe_rtt: self.probe_rtt,
            num_indirect_probes: self.indirect_probes,
            max_transmissions: TRANSMISSIONS,
            suspect_to_down_after: self.suspect_for,
            remove_down_after: Some(self.forget_after),
            max_packet_size: MESSAGE_MAX,
            // A node that is wrongly considered dead must be told so, or it cannot rejoin.
            notify_down_members: true,
            periodic_announce: Some(PeriodicParams {
                frequency: Duration::from_secs(30),
                num_members: NonZeroUsize::MIN,
            }),
            // `Membership` sends announcements itself, also to forgotten members and seeds.
            periodic_announce_to_down_members: None,
            periodic_gossip: Some(PeriodicParams {
                frequency: self.gossip_every,
                num_members: FANOUT,
            }),
        }
    }
}

/// Why an authentic packet is not a valid message.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CodecError {
    /// Postcard failed to encode or decode a message. The error type is named through foca, which
    /// may use another version of postcard than this crate.
    #[error("not a membership message: {0}")]
    Postcard(<PostcardCodec as Codec<Identity>>::Error),
    #[error("a message is from or about node 0, which does not exist")]
    NoNode,
}

/// Encodes and decodes messages with postcard. An announcement addressed to a seed's placeholder
/// identity (node 0) counts as addressed to this node. Node 0 is rejected everywhere else.
pub(crate) struct SwimCodec {
    pub(crate) me: Identity,
}

/// Checks that an identity belongs to a real node, and is not the placeholder of a seed.
fn require_real_node(identity: &Identity) -> Result<(), CodecError> {
    if identity.is_seed() {
        Err(CodecError::NoNode)
    } else {
        Ok(())
    }
}

impl Codec<Identity> for SwimCodec {
    type Error = CodecError;

    fn encode_header(
        &mut self,
        header: &Header<Identity>,
        buf: impl BufMut,
    ) -> Result<(), CodecError> {
        PostcardCodec
            .encode_header(header, buf)
            .map_err(CodecError::Postcard)
    }

    fn decode_header(&mut self, buf: impl Buf) -> Result<Header<Identity>, CodecError> {
        let mut header: Header<Identity> = PostcardCodec
            .decode_header(buf)
            .map_err(CodecError::Postcard)?;
        require_real_node(&header.src)?;
        if header.dst.is_seed() && header.message == Message::Announce {
            header.dst = self.me.clone();
        }
        require_real_node(&header.dst)?;
        match &header.message {
            Message::PingReq { target: other, .. }
            | Message::IndirectPing { origin: other, .. }
            | Message::IndirectAck { target: other, .. }
            | Message::ForwardedAck { origin: other, .. } => require_real_node(other)?,
            Message::Ping(_)
            | Message::Ack(_)
            | Message::Announce
            | Message::Feed
            | Message::Gossip
            | Message::Broadcast
            | Message::TurnUndead => {}
        }
        Ok(header)
    }

    fn encode_member(
        &mut self,
        member: &Member<Identity>,
        buf: impl BufMut,
    ) -> Result<(), CodecError> {
        PostcardCodec
            .encode_member(member, buf)
            .map_err(CodecError::Postcard)
    }

    fn decode_member(&mut self, buf: impl Buf) -> Result<Member<Identity>, CodecError> {
        let member: Member<Identity> = PostcardCodec
            .decode_member(buf)
            .map_err(CodecError::Postcard)?;
        require_real_node(member.id())?;
        Ok(member)
    }
}
