//! Writes RTP packets and sender reports (RFC 3550).

use std::sync::Arc;
use std::time::Duration;

use crate::media::{Numbers, renumber_vp8};
use crate::srtp::Srtp;

const VERSION: u8 = 0x80;
const HAS_PADDING: u8 = 0x20;
const HAS_EXTENSIONS: u8 = 0x10;
/// Extensions with headers of one byte (RFC 8285).
const EXTENSION_PROFILE: [u8; 2] = [0xbe, 0xde];
const FIRST_EXTENSION: usize = 16;
const SENDER_REPORT: u8 = 200;
const SOURCE_DESCRIPTION: u8 = 202;
const CNAME: u8 = 1;
/// Seconds from the NTP epoch (1900) to the Unix epoch (1970).
const NTP_SECONDS_AT_UNIX_EPOCH: u64 = 2_208_988_800;

/// Identifies the packets of one RTP stream.
#[derive(Debug, Clone, Copy, Default)]
pub struct StreamId {
    pub ssrc: u32,
    pub payload_type: u8,
}

/// The ids of the header extensions that a place uses.
#[derive(Debug, Clone, Copy, Default)]
pub struct ExtensionIds {
    pub mid: Option<u8>,
    pub level: Option<u8>,
    pub rotation: Option<u8>,
    /// The extension for a client that reports when each packet arrived (transport-cc).
    pub transport_seq: Option<u8>,
    /// The extension for a client that estimates the bandwidth itself (REMB).
    pub send_time: Option<u8>,
}

/// What the SDP offer and answer have agreed on for a place (an outgoing stream).
#[derive(Debug, Clone, Default)]
pub struct Format {
    pub mid: String,
    pub cname: String,
    pub media: StreamId,
    /// The stream for retransmissions (RFC 4588) and padding.
    pub rtx: Option<StreamId>,
    pub extensions: ExtensionIds,
}

/// A sender's packet, renumbered for the place in which it is forwarded.
#[derive(Debug, Clone)]
pub struct Content {
    pub numbers: Numbers,
    pub marker: bool,
    pub level: Option<i8>,
    pub rotation: Option<u8>,
    pub payload: Arc<[u8]>,
}

/// An outgoing RTP packet before it is encoded.
#[derive(Debug)]
pub struct Draft<'a> {
    pub format: &'a Format,
    pub stream: StreamId,
    pub seq: u64,
    pub time: u32,
    /// The media that the packet carries. `None` for a packet that has only padding.
    pub content: Option<&'a Content>,
    pub padding: u8,
}

impl Draft<'_> {
    /// The size of the payload plus the padding.
    pub fn bytes(&self) -> usize {
        self.content.map_or(0, |content| content.payload.len()) + usize::from(self.padding)
    }

    /// Encodes and encrypts the packet. `send_time` can count from any origin. `packet` is a buffer
    /// to reuse.
    pub fn encode(
        &self,
        transport_seq: Option<u16>,
        send_time: Duration,
        srtp: &Srtp,
        mut packet: Vec<u8>,
    ) -> Option<Vec<u8>> {
        packet.clear();
        let marker = self.content.is_some_and(|content| content.marker);
        packet.push(VERSION | HAS_EXTENSIONS | if self.padding > 0 { HAS_PADDING } else { 0 });
        packet.push((u8::from(marker) << 7) | self.stream.payload_type);
        packet.extend((self.seq as u16).to_be_bytes());
        packet.extend(self.time.to_be_bytes());
        packet.extend(self.stream.ssrc.to_be_bytes());
        self.write_extensions(transport_seq, send_time, &mut packet);
        let header_bytes = packet.len();
        if let Some(content) = self.content {
            if self.stream.ssrc != self.format.media.ssrc {
                packet.extend((content.numbers.seq as u16).to_be_bytes());
            }
            let start = packet.len();
            packet.extend_from_slice(&content.payload);
            renumber_vp8(&mut packet[start..], content.numbers)?;
        }
        // Only the last byte of the padding has to be its length; the others can have any value.
        packet.resize(packet.len() + usize::from(self.padding), self.padding);
        srtp.protect_rtp(packet, header_bytes, self.stream.ssrc, self.seq)
    }

    fn write_extensions(
        &self,
        transport_seq: Option<u16>,
        send_time: Duration,
        packet: &mut Vec<u8>,
    ) {
        packet.extend(EXTENSION_PROFILE);
        packet.resize(FIRST_EXTENSION, 0);
        let mut write = |id: Option<u8>, value: &[u8]| {
            if let (Some(id), 1..=16) = (id, value.len()) {
                packet.push((id << 4) | (value.len() as u8 - 1));
                packet.extend_from_slice(value);
            }
        };
        let ids = self.format.extensions;
        write(ids.mid, self.format.mid.as_bytes());
        if let Some(seq) = transport_seq {
            write(ids.transport_seq, &seq.to_be_bytes());
        }
        // The send time has 6 bits for the seconds, and 18 for their fraction.
        write(
            ids.send_time,
            &(fixed_point(send_time) >> 14).to_be_bytes()[5..],
        );
        if let Some(level) = self.content.and_then(|content| content.level) {
            // The highest bit is the flag for voice activity.
            write(ids.level, &[0x80 | level.unsigned_abs()]);
        }
        if let Some(rotation) = self.content.and_then(|content| content.rotation) {
            write(ids.rotation, &[rotation & 3]);
        }
        packet.resize(packet.len().next_multiple_of(4), 0);
        packet[FIRST_EXTENSION - 1] = ((packet.len() - FIRST_EXTENSION) / 4) as u8;
    }
}

/// Converts a time to NTP's fixed-point format: 32 bits for the seconds, and 32 for their fraction.
fn fixed_point(time: Duration) -> u64 {
    (time.as_secs() << 32) | ((u64::from(time.subsec_nanos()) << 32) / 1_000_000_000)
}

/// An RTCP sender report. It maps the RTP time of a stream to wall-clock time, so that a client
/// keeps audio and video in sync.
#[derive(Debug)]
pub struct SenderReport {
    pub unix_time: Duration,
    pub rtp_time: u32,
    pub packets: u32,
    pub bytes: u32,
}

impl SenderReport {
    /// Encodes the report, and the source description (SDES) that must follow it.
    pub fn encode(&self, format: &Format) -> Vec<u8> {
        let ssrc = format.media.ssrc.to_be_bytes();
        let ntp_time = self.unix_time + Duration::from_secs(NTP_SECONDS_AT_UNIX_EPOCH);
        let mut packet = vec![VERSION, SENDER_REPORT, 0, 6];
        packet.extend(ssrc);
        packet.extend(fixed_point(ntp_time).to_be_bytes());
        packet.extend(
            [self.rtp_time, self.packets, self.bytes]
                .map(u32::to_be_bytes)
                .as_flattened(),
        );

        let cname = &format.cname.as_bytes()[..format.cname.len().min(255)];
        // The CNAME item has a type, a length, the text, and at least one zero byte.
        let item_words = (cname.len() + 3).div_ceil(4);
        packet.extend([VERSION | 1, SOURCE_DESCRIPTION, 0, 1 + item_words as u8]);
        packet.extend(ssrc);
        let end = packet.len() + 4 * item_words;
        packet.extend([CNAME, cname.len() as u8]);
        packet.extend_from_slice(cname);
        packet.resize(end, 0);
        packet
    }
}
