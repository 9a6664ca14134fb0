//! The simple client's end of the WebRTC connection.

use std::collections::{HashMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use folkmoot_wire::proto::{FromForwarder, SeatEnd, ToForwarder, from_forwarder, to_forwarder};
use prost::Message;
use str0m::change::{SdpAnswer, SdpPendingOffer};
use str0m::channel::ChannelId;
use str0m::media::{Direction, MediaKind, Mid, Rid, Simulcast, SimulcastLayer};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{ExtensionValues, RtpPacket, RtpWrite, Vp8Descriptor};
use str0m::{Candidate, Event, Input, Output, Rtc};

use super::wire::Wire;
use super::{Seen, Setup};
use crate::media::{LAYERS, RIDS, Track};
use crate::peer;

/// One packet of sound in each, and a picture in every second one.
const TICK: Duration = Duration::from_millis(20);
const PICTURE_MASK: u16 = 0x7fff;
/// The bit in the descriptor of VP8 that begins a picture.
const FIRST_PACKET: u8 = 0x10;

/// A layer of a track that the client sends.
#[derive(Debug)]
struct Sending {
    track: Track,
    layer: usize,
    mid: Mid,
    rid: Option<Rid>,
    seq: u64,
    first_time: u32,
    picture: u16,
    needs_key_frame: bool,
}

impl Sending {
    /// The payloads of its packets. As in a browser, the later ones are a byte longer.
    fn next_picture(&mut self, setup: &Setup) -> Vec<Vec<u8>> {
        self.picture = self.picture.wrapping_add(1) & PICTURE_MASK;
        let is_key_frame = std::mem::take(&mut self.needs_key_frame);
        let packets = setup.picture_packets[self.layer].max(1);
        let first_longer = 1 + usize::from(self.picture) % packets;
        let payload = |index: usize| {
            let mut payload = vec![0x80 | if index == 0 { FIRST_PACKET } else { 0 }, 0x80];
            payload.extend((self.picture | 0x8000).to_be_bytes());
            payload.extend([u8::from(!is_key_frame), 0, 0, 0x9d, 0x01, 0x2a]);
            let size = [320_u16, 180].map(|pixels| (pixels << self.layer).to_le_bytes());
            payload.extend(size.as_flattened());
            let bytes = setup.picture_bytes.clamp(20, 1_100) + usize::from(index >= first_longer);
            payload.resize(bytes - 6, 0);
            payload
        };
        (0..packets).map(payload).collect()
    }
}

/// The last packet in a place.
#[derive(Debug, Clone, Copy)]
struct Last {
    origin: (u32, Track, usize),
    seq: u64,
    time: u32,
    picture: Option<u16>,
}

impl Last {
    /// Each packet of these clients is one picture or 20 ms of sound. That tells a jump of seq from
    /// packets that were lost or came late, across which the other numbers move as far.
    fn follows(self, last: Self, is_start: bool) -> bool {
        let steps = self.seq.wrapping_sub(last.seq) as i64;
        let time = i64::from(self.time.wrapping_sub(last.time) as i32);
        let track = self.origin.1;
        let least_time = if track.is_picture() {
            1
        } else {
            track.clock_rate() / 50
        };
        let picture = last
            .picture
            .map(|picture| picture.wrapping_add(steps as u16) & PICTURE_MASK);
        time.signum() == steps.signum()
            && time.abs() / i64::from(least_time) >= steps.abs()
            && self.picture == picture
            && (steps != 1 || self.origin == last.origin || is_start)
    }
}

pub(super) struct Session {
    rtc: Rtc,
    setup: Setup,
    pending: Option<SdpPendingOffer>,
    channel: Option<ChannelId>,
    sending: Vec<Sending>,
    places: HashMap<u32, Last>,
    started: Instant,
    next_tick: u32,
    pub unsent: VecDeque<to_forwarder::What>,
    pub level: i8,
    pub layers: usize,
    pub discards_media: bool,
    pub is_closing: bool,
    pub seen: Seen,
}

impl std::fmt::Debug for Session {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        self.seen.fmt(formatter)
    }
}

impl Session {
    pub fn new(setup: Setup) -> io::Result<(Self, String)> {
        let started = Instant::now();
        let mut config = peer::config();
        // A client that only listens must not look as if it were reconnecting.
        config.set_max_stun_rto(Duration::from_secs(1));
        config.set_max_stun_retransmits(30);
        let mut rtc = config.build(started);
        let mut change = rtc.sdp_api();
        let mut sending = Vec::new();
        let has_camera = setup.camera_layers > 0;
        let is_sent = [
            setup.microphone,
            setup.microphone && has_camera && setup.screen,
            has_camera,
            has_camera && setup.screen,
        ];
        for track in Track::ALL
            .into_iter()
            .filter(|track| is_sent[*track as usize])
        {
            let layers = if track == Track::Camera {
                setup.camera_layers.min(LAYERS)
            } else {
                1
            };
            let simulcast = (layers > 1).then(|| Simulcast {
                send: RIDS[..layers]
                    .iter()
                    .map(|rid| SimulcastLayer::new(rid))
                    .collect(),
                recv: Vec::new(),
            });
            let kind = if track.is_picture() {
                MediaKind::Video
            } else {
                MediaKind::Audio
            };
            let mid = change.add_media(kind, Direction::SendOnly, None, None, simulcast);
            sending.extend((0..layers).map(|layer| Sending {
                track,
                layer,
                mid,
                rid: (layers > 1).then(|| RIDS[layer].into()),
                seq: rand::random_range(0..30_000),
                first_time: rand::random(),
                picture: rand::random(),
                needs_key_frame: true,
            }));
        }
        for (kind, places) in [
            (MediaKind::Audio, setup.voices),
            (MediaKind::Video, setup.pictures),
        ] {
            for _ in 0..places {
                change.add_media(kind, Direction::RecvOnly, None, None, None);
            }
        }
        let channel = setup
            .channel
            .then(|| change.add_channel_with_config(peer::channel_config()));
        let (offer, pending) = change
            .apply()
            .ok_or_else(|| io::Error::other("the setup has nothing to offer"))?;
        let session = Self {
            rtc,
            setup,
            pending: Some(pending),
            channel,
            sending,
            places: HashMap::new(),
            started,
            next_tick: 0,
            unsent: VecDeque::new(),
            level: -30,
            layers: LAYERS,
            discards_media: false,
            is_closing: false,
            seen: Seen::default(),
        };
        Ok((session, offer.to_sdp_string()))
    }

    pub fn accept(&mut self, answer: &str, local: SocketAddr) -> io::Result<()> {
        let pending = self
            .pending
            .take()
            .ok_or_else(|| io::Error::other("a client connects only once"))?;
        self.rtc
            .add_local_candidate(Candidate::host(local, Protocol::Udp).map_err(io::Error::other)?);
        let answer = SdpAnswer::from_sdp_string(answer).map_err(io::Error::other)?;
        self.rtc
            .sdp_api()
            .accept_answer(pending, answer)
            .map_err(io::Error::other)
    }

    /// Returns when to call it again. Fails once the connection has ended.
    pub fn run(&mut self, packet: Option<&[u8]>, wire: &mut Wire) -> io::Result<Instant> {
        let now = Instant::now();
        let next_tick = self.started + TICK * self.next_tick;
        let is_discarded =
            self.discards_media && matches!(packet, Some([128..=191, 0..192 | 224..=255, ..]));
        if is_discarded {
            self.seen.discarded_bytes += packet.map_or(0, <[u8]>::len) as u64;
            if now < next_tick {
                return Ok(next_tick);
            }
        }
        if let Some(packet) = packet
            .filter(|_| !is_discarded)
            .and_then(|packet| Receive::new(Protocol::Udp, wire.forwarder, wire.local, packet).ok())
        {
            self.rtc
                .handle_input(Input::Receive(now, packet))
                .map_err(io::Error::other)?;
            self.drain(wire, now)?;
        }
        while let (Some(what), Some(mut channel)) = (
            self.unsent.front(),
            self.channel.and_then(|id| self.rtc.channel(id)),
        ) {
            let message = ToForwarder {
                what: Some(what.clone()),
            }
            .encode_to_vec();
            if !channel.write(true, &message).map_err(io::Error::other)? {
                break;
            }
            self.unsent.pop_front();
        }
        let tick = ((now - self.started).as_millis() / TICK.as_millis()) as u32;
        if tick >= self.next_tick && self.seen.is_connected {
            self.send_media(tick);
        }
        self.next_tick = tick + 1;
        let wake = self.drain(wire, now)?;
        if self.is_closing {
            self.rtc.close().map_err(io::Error::other)?;
            self.drain(wire, now)?;
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        Ok(wake.min(self.started + TICK * self.next_tick))
    }

    fn drain(&mut self, wire: &mut Wire, now: Instant) -> io::Result<Instant> {
        let mut idle_rounds = 0;
        loop {
            match self.rtc.poll_output().map_err(io::Error::other)? {
                Output::Transmit(packet) => {
                    idle_rounds = 0;
                    wire.send(&packet.contents)?;
                }
                Output::Event(Event::Closed) => return Err(io::ErrorKind::ConnectionReset.into()),
                Output::Event(event) => self.note(event),
                Output::Timeout(at) if at > now || idle_rounds == 3 => return Ok(at),
                Output::Timeout(_) => {
                    idle_rounds += 1;
                    self.rtc
                        .handle_input(Input::Timeout(now))
                        .map_err(io::Error::other)?;
                }
            }
        }
    }

    fn send_media(&mut self, tick: u32) {
        for stream in &mut self.sending {
            let is_picture = stream.track.is_picture();
            if (is_picture && tick % 2 == 1)
                || (stream.track == Track::Camera && stream.layer >= self.layers)
            {
                continue;
            }
            let Some(payload_type) = peer::payload_type(&self.rtc, is_picture) else {
                continue;
            };
            let (payloads, extensions) = match is_picture {
                true => (stream.next_picture(&self.setup), ExtensionValues::default()),
                false => {
                    let extensions = ExtensionValues {
                        audio_level: Some(self.level),
                        voice_activity: Some(true),
                        ..ExtensionValues::default()
                    };
                    (vec![vec![0xf8; 60]], extensions)
                }
            };
            let time = stream
                .first_time
                .wrapping_add(tick.wrapping_mul(stream.track.clock_rate() / 50));
            let mut api = self.rtc.direct_api();
            let Some(sender) = api.stream_tx_by_mid(stream.mid, stream.rid) else {
                continue;
            };
            let last = stream.seq + payloads.len() as u64;
            for mut payload in payloads {
                payload.extend(self.setup.mark.to_be_bytes());
                payload.extend([stream.track as u8, stream.layer as u8]);
                stream.seq += 1;
                let at = self.started + TICK * tick;
                sender.write_rtp(
                    RtpWrite::new(payload_type, stream.seq.into(), time, at, payload)
                        .marker(is_picture && stream.seq == last)
                        .nackable(is_picture)
                        .ext_vals(extensions.clone()),
                );
            }
        }
    }

    fn note(&mut self, event: Event) {
        match event {
            Event::Connected => self.seen.is_connected = true,
            Event::RtpPacket(packet) => self.count(&packet),
            Event::KeyframeRequest(request) => {
                for stream in &mut self.sending {
                    stream.needs_key_frame |=
                        stream.mid == request.mid && stream.rid == request.rid;
                }
            }
            Event::ChannelData(data) => match FromForwarder::decode(&data.data[..])
                .ok()
                .and_then(|message| message.what)
            {
                Some(from_forwarder::What::View(view)) => self.seen.view = Some(view),
                Some(from_forwarder::What::Places(places)) => self.seen.places = Some(places),
                Some(from_forwarder::What::End(why)) => self.seen.end = SeatEnd::try_from(why).ok(),
                None => {}
            },
            _ => {}
        }
    }

    fn count(&mut self, packet: &RtpPacket) {
        let Some(&[a, b, c, d, track, layer]) = packet.payload.last_chunk() else {
            return;
        };
        let Some(&track) = Track::ALL.get(usize::from(track)) else {
            return;
        };
        let origin = (u32::from_be_bytes([a, b, c, d]), track, usize::from(layer));
        *self.seen.packets.entry(origin).or_default() += 1;
        if track.is_picture() && !(packet.header.marker && packet.payload[0] & FIRST_PACKET > 0) {
            self.places.remove(&packet.header.ssrc);
            return;
        }

        let vp8 = Vp8Descriptor::parse(&packet.payload)
            .ok()
            .filter(|_| track.is_picture());
        let this = Last {
            origin,
            seq: *packet.seq_no,
            time: packet.header.timestamp,
            picture: vp8.and_then(|vp8| vp8.picture_id()),
        };
        if let Some(last) = self.places.insert(*packet.header.ssrc, this) {
            let is_start = vp8.is_none_or(|vp8| vp8.starts_keyframe(&packet.payload));
            self.seen.breaks += u64::from(!this.follows(last, is_start));
        }
    }
}

#[cfg(test)]
mod tests;
