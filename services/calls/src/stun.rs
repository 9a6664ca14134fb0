//! The messages of STUN (RFC 8489) and TURN (RFC 8656), as far as the forwarder needs them.

use std::net::{IpAddr, SocketAddr};

use md5::{Digest, Md5};
use ring::hmac;

pub const BINDING: u16 = 0x001;
pub const ALLOCATE: u16 = 0x003;
pub const REFRESH: u16 = 0x004;
pub const SEND_INDICATION: u16 = 0x016;
pub const DATA_INDICATION: u16 = 0x017;
pub const CREATE_PERMISSION: u16 = 0x008;
pub const CHANNEL_BIND: u16 = 0x009;
/// The bits that turn the kind of a request into that of its success response. `FAILURE` does so
/// for an error response.
pub const SUCCESS: u16 = 0x100;
pub const FAILURE: u16 = 0x110;

pub const USERNAME: u16 = 0x06;
const INTEGRITY: u16 = 0x08;
pub const ERROR_CODE: u16 = 0x09;
pub const CHANNEL_NUMBER: u16 = 0x0c;
pub const LIFETIME: u16 = 0x0d;
pub const PEER_ADDRESS: u16 = 0x12;
pub const DATA: u16 = 0x13;
pub const REALM: u16 = 0x14;
pub const NONCE: u16 = 0x15;
pub const RELAYED_ADDRESS: u16 = 0x16;
pub const REQUESTED_TRANSPORT: u16 = 0x19;
pub const MAPPED_ADDRESS: u16 = 0x20;
pub const PRIORITY: u16 = 0x24;
const FINGERPRINT: u16 = 0x8028;
pub const ICE_CONTROLLED: u16 = 0x8029;
pub const ICE_CONTROLLING: u16 = 0x802a;

pub const OUR_REALM: &str = "folkmoot";
/// The value of `REQUESTED_TRANSPORT` that means UDP.
pub const UDP: [u8; 4] = [17, 0, 0, 0];
const COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];
const HEADER: usize = 20;

/// The random transaction id of a request, which its response repeats.
pub type Transaction = [u8; 12];

/// Returns the key that signs ICE checks.
pub fn key(password: &[u8]) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, password)
}

/// Returns the key that signs TURN requests.
pub fn relay_key(user: &str, password: &str) -> hmac::Key {
    key(&Md5::digest(format!("{user}:{OUR_REALM}:{password}")))
}

fn number(bytes: &[u8], at: usize) -> Option<u16> {
    Some(u16::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// Returns the length of the next frame in a TCP stream, or `None` until its first four bytes have
/// arrived.
pub fn frame_length(stream: &[u8]) -> Option<usize> {
    let length = usize::from(number(stream, 2)?);
    Some(if stream[0] < 0x40 {
        HEADER + length
    } else {
        4 + length.next_multiple_of(4)
    })
}

/// Returns the channel number and the data of a TURN ChannelData frame, or `None` for any other
/// frame.
pub fn channel_data(frame: &[u8]) -> Option<(u16, &[u8])> {
    let channel = number(frame, 0).filter(|channel| (0x4000..0x8000).contains(channel))?;
    Some((channel, frame.get(4..4 + usize::from(number(frame, 2)?))?))
}

/// Builds a TURN ChannelData frame, which [`channel_data`] parses.
pub fn channel_frame(channel: u16, data: &[u8]) -> Vec<u8> {
    let mut frame = [
        &channel.to_be_bytes(),
        &(data.len() as u16).to_be_bytes(),
        data,
    ]
    .concat();
    frame.resize(frame.len().next_multiple_of(4), 0);
    frame
}

/// XORs the port and the address in an attribute with the message's header, which both encodes and
/// decodes them.
fn mask(value: &mut [u8], header: &[u8]) {
    let masks = header[4..6].iter().chain(&header[4..HEADER]);
    value
        .iter_mut()
        .skip(2)
        .zip(masks)
        .for_each(|(byte, mask)| *byte ^= mask);
}

/// A message that has arrived.
#[derive(Debug, Clone, Copy)]
pub struct Message<'a>(&'a [u8]);

impl<'a> Message<'a> {
    pub fn parse(bytes: &'a [u8]) -> Option<Self> {
        (frame_length(bytes)? == bytes.len() && bytes[0] < 0x40 && bytes[4..8] == COOKIE)
            .then_some(Self(bytes))
    }

    pub fn kind(self) -> u16 {
        u16::from_be_bytes([self.0[0], self.0[1]])
    }

    pub fn transaction(self) -> Transaction {
        std::array::from_fn(|index| self.0[8 + index])
    }

    /// Iterates over the offset, kind and value of each attribute. It stops after the signature,
    /// which does not cover later attributes.
    fn attributes(self) -> impl Iterator<Item = (usize, u16, &'a [u8])> {
        let mut next = Some(HEADER);
        std::iter::from_fn(move || {
            let at = next?;
            let (kind, length) = (number(self.0, at)?, usize::from(number(self.0, at + 2)?));
            next = (kind != INTEGRITY).then_some(at + 4 + length.next_multiple_of(4));
            Some((at, kind, self.0.get(at + 4..at + 4 + length)?))
        })
    }

    pub fn get(self, wanted: u16) -> Option<&'a [u8]> {
        self.attributes()
            .find(|(_, kind, _)| *kind == wanted)
            .map(|(_, _, value)| value)
    }

    pub fn text(self, wanted: u16) -> Option<&'a str> {
        str::from_utf8(self.get(wanted)?).ok()
    }

    /// Iterates over the addresses in all attributes of the kind `wanted`. A malformed one gives
    /// `None`.
    pub fn addresses(self, wanted: u16) -> impl Iterator<Item = Option<SocketAddr>> {
        self.attributes()
            .filter(move |(_, kind, _)| *kind == wanted)
            .map(move |(_, _, value)| {
                let mut value = value.to_vec();
                mask(&mut value, self.0);
                let ip = match (value.get(1)?, value.get(4..)?) {
                    (1, ip) => IpAddr::from(<[u8; 4]>::try_from(ip).ok()?),
                    (2, ip) => IpAddr::from(<[u8; 16]>::try_from(ip).ok()?),
                    _ => return None,
                };
                Some(SocketAddr::new(ip, number(&value, 2)?))
            })
    }

    pub fn is_signed_with(self, key: &hmac::Key) -> bool {
        self.attributes()
            .find(|(_, kind, _)| *kind == INTEGRITY)
            .is_some_and(|(at, _, signature)| {
                let mut signed = Draft(self.0[..at].to_vec());
                signed.set_length(24);
                hmac::verify(key, &signed.0, signature).is_ok()
            })
    }

    /// Begins the answer: `class` is [`SUCCESS`] or [`FAILURE`].
    pub fn answer(self, class: u16) -> Draft {
        let mut header = self.0[..HEADER].to_vec();
        header[..2].copy_from_slice(&(self.kind() | class).to_be_bytes());
        Draft(header)
    }
}

/// A message that is being written.
#[derive(Debug)]
pub struct Draft(Vec<u8>);

impl Draft {
    pub fn new(kind: u16) -> Self {
        Self::in_transaction(kind, rand::random())
    }

    pub fn in_transaction(kind: u16, transaction: Transaction) -> Self {
        Self([&kind.to_be_bytes()[..], &[0, 0], &COOKIE, &transaction].concat())
    }

    /// Sets the length in the header, including `coming` bytes that are yet to be added. The
    /// signature and the checksum each cover a length that already counts them.
    fn set_length(&mut self, coming: usize) {
        let length = (self.0.len() - HEADER + coming) as u16;
        self.0[2..4].copy_from_slice(&length.to_be_bytes());
    }

    pub fn with(mut self, kind: u16, value: &[u8]) -> Self {
        // An attribute has the same layout as a ChannelData frame.
        self.0.extend(channel_frame(kind, value));
        self
    }

    pub fn with_address(self, kind: u16, address: SocketAddr) -> Self {
        let (family, ip) = match address.ip() {
            IpAddr::V4(ip) => (1, ip.octets().to_vec()),
            IpAddr::V6(ip) => (2, ip.octets().to_vec()),
        };
        let mut value = [&[0, family][..], &address.port().to_be_bytes(), &ip].concat();
        mask(&mut value, &self.0);
        self.with(kind, &value)
    }

    pub fn signed(mut self, key: &hmac::Key) -> Self {
        self.set_length(24);
        let signature = hmac::sign(key, &self.0);
        self.with(INTEGRITY, signature.as_ref())
    }

    pub fn finish(mut self) -> Vec<u8> {
        self.set_length(8);
        let checksum = crc32fast::hash(&self.0) ^ 0x5354_554e;
        self.with(FINGERPRINT, &checksum.to_be_bytes()).0
    }
}
