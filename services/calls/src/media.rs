//! Tracks and packets of audio and video, as the forwarding logic sees them.

use std::sync::Arc;
use std::time::SystemTime;

/// Number of simulcast layers: the sizes in which a camera's video can arrive. A single stream is
/// layer 0.
pub const LAYERS: usize = 3;
/// The names (RIDs) of the layers in an offer, the smallest first.
pub const RIDS: [&str; LAYERS] = ["l", "m", "h"];
/// The bytes that IP, UDP, RTP and the authentication tag of SRTP add to a payload.
pub const HEADER_BYTES: usize = 70;

/// One of the four kinds of media that a seat (a device in a call) can send.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Track {
    /// The voice.
    Microphone,
    /// The sound of a shared screen.
    ScreenSound,
    /// The camera.
    Camera,
    /// A shared screen.
    Screen,
}

impl Track {
    pub(crate) const ALL: [Self; 4] = [
        Self::Microphone,
        Self::ScreenSound,
        Self::Camera,
        Self::Screen,
    ];

    pub(crate) fn is_picture(self) -> bool {
        matches!(self, Self::Camera | Self::Screen)
    }

    pub(crate) fn is_of_screen(self) -> bool {
        matches!(self, Self::ScreenSound | Self::Screen)
    }

    /// The number of RTP timestamp units per second for this kind of track.
    pub(crate) fn clock_rate(self) -> u32 {
        if self.is_picture() { 90_000 } else { 48_000 }
    }
}

/// Identifies one track of one seat: the origin of a forwarded stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Source {
    pub seat: u64,
    pub track: Track,
}

/// The counters in a packet that have to be continuous within a stream.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Numbers {
    /// The RTP sequence number, extended by the rollovers of its 16 bits.
    pub seq: u64,
    pub time: u32,
    /// VP8's number of the picture, of up to 15 bits.
    pub picture: Option<u16>,
    /// VP8's number of the last picture of the lowest frame rate (`TL0PICIDX`).
    pub base_picture: Option<u8>,
}

/// An RTP packet from a seat.
#[derive(Debug, Clone)]
pub struct Packet {
    pub track: Track,
    pub layer: usize,
    pub ssrc: u32,
    pub numbers: Numbers,
    pub marker: bool,
    /// Whether a decoder can begin at this packet. True for all audio, and for the first packet of
    /// a key frame.
    pub is_start: bool,
    /// The height of the picture in pixels. Set only in the first packet of a key frame.
    pub height: Option<u32>,
    /// The audio level, from -127 (silence) to 0 dB.
    pub level: Option<i8>,
    /// The rotation of a phone's camera in quarter turns, as RTP encodes it.
    pub rotation: Option<u8>,
    /// When the packet was recorded, by the sender's clock. `None` before the sender's first
    /// report.
    pub recorded: Option<SystemTime>,
    /// The RTP payload. It is empty in a padding packet.
    pub payload: Arc<[u8]>,
}

/// The height in the first packet of a VP8 key frame (RFC 7741, section 4.2; RFC 6386, section 9.1).
pub fn key_frame_height(payload: &[u8]) -> Option<u32> {
    let mut start = 1;
    if payload.first()? & 0x80 != 0 {
        let present = *payload.get(1)?;
        start += 1;
        if present & 0x80 != 0 {
            start += 1 + usize::from(payload.get(start)? >> 7);
        }
        start += usize::from(present & 0x40 != 0) + usize::from(present & 0x30 != 0);
    }
    match *payload.get(start + 3..start + 10)? {
        [0x9d, 0x01, 0x2a, _, _, low, high] => {
            Some(u32::from(u16::from_le_bytes([low, high]) & 0x3fff))
        }
        _ => None,
    }
}

/// Writes the picture numbers into the VP8 payload descriptor. Audio has no such numbers, and is
/// left unchanged. Returns `None` if the payload is too short for them.
pub fn renumber_vp8(payload: &mut [u8], numbers: Numbers) -> Option<()> {
    let mut next = 2;
    if let Some([high, low]) = numbers.picture.map(u16::to_be_bytes) {
        // Some senders use the short form of the picture id, which has only 7 bits.
        let bytes: &[u8] = match payload.get(next)? & 0x80 {
            0 => &[low & 0x7f],
            _ => &[high | 0x80, low],
        };
        payload
            .get_mut(next..next + bytes.len())?
            .copy_from_slice(bytes);
        next += bytes.len();
    }
    if let Some(number) = numbers.base_picture {
        *payload.get_mut(next)? = number;
    }
    Some(())
}
