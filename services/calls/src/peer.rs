//! One WebRTC connection. Of the forwarder, only this file and `crypto.rs` know `str0m`.

use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant, SystemTime};

use folkmoot_wire::{Code, Fault};
use str0m::bwe::{Bitrate, BweKind};
use str0m::change::SdpOffer;
use str0m::channel::{ChannelConfig, ChannelId};
use str0m::format::Codec;
use str0m::media::{KeyframeRequestKind, Mid, Pt};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{ExtensionValues, RtpPacket, RtpWrite, Ssrc, VideoOrientation, Vp8Descriptor};
use str0m::{Candidate, IceCreds, Input, Output, Rtc, RtcConfig, RtcError};

use crate::crypto;
use crate::doors::Secrets;
use crate::media::{Numbers, Packet, RIDS, Track, key_frame_height};
use crate::offer::Offer;

/// What a seat is assumed to take until its reports say more, in bits a second.
pub const FIRST_ESTIMATE: u64 = 1_000_000;
/// The library lets this time pass after each packet. To wait for it would send one packet in each
/// round of the thread, so that the voices would leave no turn for a picture.
const BETWEEN_PACKETS: Duration = Duration::from_micros(1);
/// The largest message from a client.
const MESSAGE_BYTES: u32 = 4_096;
/// While so much waits in the data channel, news wait too: each replaces the earlier one.
const UNSENT_BYTES: usize = 16 * 1024;
/// Data channels that a client may open. One more breaks the connection.
const CHANNELS: usize = 4;

/// What a connection reports.
#[derive(Debug)]
pub enum Event {
    Packet(Packet),
    Message(Vec<u8>),
    /// The index of a place for pictures.
    NeedsKeyFrame(usize),
    /// Bits a second that reach the client.
    Estimate(u64),
}

/// The tracks of one kind.
#[derive(Debug, Default)]
struct Tracks {
    /// `None` if the client lacks our codec.
    payload_type: Option<Pt>,
    sources: Vec<Mid>,
    places: Vec<Mid>,
}

/// The numbers that the answer has announced for a place.
#[derive(Debug)]
struct UnusedStream {
    mid: Mid,
    ssrc: Ssrc,
    rtx: Option<Ssrc>,
}

impl UnusedStream {
    fn remove_from(rtc: &mut Rtc, mid: Mid) -> Option<Self> {
        let mut api = rtc.direct_api();
        let stream = api.stream_tx_by_mid(mid, None)?;
        let (ssrc, rtx) = (stream.ssrc(), stream.rtx());
        api.remove_stream_tx(ssrc)
            .then_some(Self { mid, ssrc, rtx })
    }
}

/// The forwarder's end of a connection.
#[derive(Debug)]
pub struct Peer {
    /// `None` once it has ended or failed.
    rtc: Option<Box<Rtc>>,
    sound: Tracks,
    pictures: Tracks,
    /// The library visits each of its streams for each packet, so it gets the stream of a place
    /// only with the first packet.
    unused_streams: Vec<UnusedStream>,
    channel: Option<ChannelId>,
    opened_channels: usize,
}

/// What the forwarder and the simple client have in common.
pub fn config() -> RtcConfig {
    RtcConfig::new()
        .set_crypto_provider(crypto::provider())
        .set_rtp_mode(true)
        .clear_codecs()
        .enable_opus(true, false)
        .enable_vp8(true)
}

pub fn channel_config() -> ChannelConfig {
    ChannelConfig {
        negotiated: Some(0),
        ..ChannelConfig::default()
    }
}

pub fn payload_type(rtc: &Rtc, is_picture: bool) -> Option<Pt> {
    let codec = if is_picture { Codec::Vp8 } else { Codec::Opus };
    rtc.codec_config()
        .find(|params| params.spec().codec == codec)
        .map(|params| params.pt())
}

/// Whether clients can be told to send to this address.
pub fn is_candidate(address: SocketAddr) -> bool {
    address.port() != 0 && Candidate::host(address, Protocol::Udp).is_ok()
}

impl Peer {
    /// Returns the answer too. Fails with `invalid`.
    pub fn accept(
        offer: &Offer,
        secrets: &Secrets,
        addresses: &[SocketAddr],
        now: Instant,
    ) -> Result<(Self, String), Fault> {
        // The parser's own words would quote the offer.
        let parsed = SdpOffer::from_sdp_string(&offer.sdp).map_err(|_| {
            Fault::new(
                Code::Invalid,
                "the offer is not the SDP of a WebRTC connection",
            )
        })?;
        let mut rtc = config()
            .set_ice_lite(true)
            .set_local_ice_credentials(IceCreds {
                ufrag: secrets.name.clone(),
                pass: secrets.ice_password.clone(),
            })
            .set_sctp_max_message_size(MESSAGE_BYTES)
            // Browsers put sound and picture in step only after a report about each.
            .set_rtcp_report_interval_audio(Duration::from_secs(2))
            .enable_bwe(
                offer
                    .allows_estimate
                    .then_some(Bitrate::bps(FIRST_ESTIMATE)),
            )
            .build(now);
        for candidate in addresses
            .iter()
            .flat_map(|address| Candidate::host(*address, Protocol::Udp))
        {
            rtc.add_local_candidate(candidate);
        }
        let answer = (rtc.sdp_api().accept_offer(parsed)).map_err(|error| {
            Fault::new(Code::Invalid, format!("the offer cannot be used: {error}"))
        })?;
        let tracks = |is_picture: bool| {
            let mut tracks = Tracks {
                payload_type: payload_type(&rtc, is_picture),
                ..Tracks::default()
            };
            for media in offer
                .mids
                .iter()
                .filter_map(|mid| rtc.media(mid.as_str().into()))
            {
                if media.kind().is_video() == is_picture
                    && tracks
                        .payload_type
                        .is_some_and(|ours| media.remote_pts().contains(&ours))
                {
                    tracks
                        .sources
                        .extend(media.direction().is_receiving().then_some(media.mid()));
                    tracks
                        .places
                        .extend(media.direction().is_sending().then_some(media.mid()));
                }
            }
            tracks
        };
        let (sound, pictures) = (tracks(false), tracks(true));
        // The first of each kind stays: reports and padding need a stream.
        let unused_streams = [&sound, &pictures]
            .into_iter()
            .flat_map(|tracks| tracks.places.iter().skip(1))
            .filter_map(|mid| UnusedStream::remove_from(&mut rtc, *mid))
            .collect();
        let channel = offer
            .has_channel
            .then(|| rtc.direct_api().create_data_channel(channel_config()));
        let peer = Self {
            rtc: Some(Box::new(rtc)),
            sound,
            pictures,
            unused_streams,
            channel,
            opened_channels: 0,
        };
        Ok((peer, answer.to_sdp_string()))
    }

    fn tracks(&self, is_picture: bool) -> &Tracks {
        if is_picture {
            &self.pictures
        } else {
            &self.sound
        }
    }

    /// The mids of the places for pictures or voices.
    pub fn places(&self, is_picture: bool) -> impl Iterator<Item = String> {
        self.tracks(is_picture).places.iter().map(Mid::to_string)
    }

    pub fn has_ended(&self) -> bool {
        self.rtc.is_none()
    }

    pub fn has_channel(&self) -> bool {
        self.channel.is_some()
    }

    pub fn is_connected(&self) -> bool {
        self.rtc.as_ref().is_some_and(|rtc| rtc.is_connected())
    }

    /// All use of the library passes here: an error or a panic ends only this connection.
    fn with<T>(&mut self, work: impl FnOnce(&mut Rtc) -> Result<T, RtcError>) -> Option<T> {
        let rtc = self.rtc.as_mut()?;
        match catch_unwind(AssertUnwindSafe(|| work(rtc))) {
            Ok(Ok(result)) => return Some(result),
            Ok(Err(error)) => {
                tracing::debug!(%error, "a connection to a call failed; its client can join again")
            }
            Err(_) => tracing::warn!(
                "the WebRTC library panicked, which ended one connection to a call; please report this"
            ),
        }
        self.rtc = None;
        None
    }

    /// [`Self::run`] must follow before the next packet.
    pub fn receive(&mut self, from: SocketAddr, to: SocketAddr, packet: &[u8], now: Instant) {
        self.with(|rtc| {
            // Anybody can forge a packet that cannot be read, so it must not end the connection.
            if let Ok(packet) = Receive::new(Protocol::Udp, from, to, packet)
                && let Err(error) = rtc.handle_input(Input::Receive(now, packet))
            {
                tracing::trace!(%error, "a packet of a call was refused");
            }
            Ok(())
        });
    }

    /// Does all that is due. `send` takes our address, the client's and a packet. Returns when to
    /// call it again.
    pub fn run(
        &mut self,
        mut now: Instant,
        events: &mut Vec<Event>,
        mut send: impl FnMut(SocketAddr, SocketAddr, Vec<u8>),
    ) -> Option<Instant> {
        let mut idle_rounds = 0;
        loop {
            match self.with(Rtc::poll_output)? {
                Output::Transmit(packet) => {
                    idle_rounds = 0;
                    send(packet.source, packet.destination, packet.contents.into());
                }
                Output::Event(event) => events.extend(self.translate(event)),
                Output::Timeout(at) if at <= now + BETWEEN_PACKETS && idle_rounds < 3 => {
                    (idle_rounds, now) = (idle_rounds + 1, now.max(at));
                    self.with(|rtc| rtc.handle_input(Input::Timeout(now)))?;
                }
                Output::Timeout(at) => {
                    self.rtc.take_if(|rtc| !rtc.is_alive());
                    return self
                        .rtc
                        .as_ref()
                        .map(|_| at.max(now + Duration::from_millis(1)));
                }
            }
        }
    }

    fn translate(&mut self, event: str0m::Event) -> Option<Event> {
        match event {
            str0m::Event::RtpPacket(packet) => return self.read(packet).map(Event::Packet),
            str0m::Event::ChannelData(data) if Some(data.id) == self.channel => {
                return Some(Event::Message(data.data));
            }
            str0m::Event::KeyframeRequest(request) => {
                return self
                    .pictures
                    .places
                    .iter()
                    .position(|mid| *mid == request.mid)
                    .map(Event::NeedsKeyFrame);
            }
            str0m::Event::EgressBitrateEstimate(
                BweKind::Twcc { estimate, .. } | BweKind::Remb { estimate, .. },
            ) => {
                return Some(Event::Estimate(estimate.as_u64()));
            }
            str0m::Event::ChannelOpen(..) => {
                self.opened_channels += 1;
                self.rtc.take_if(|_| self.opened_channels > CHANNELS);
            }
            str0m::Event::Closed => self.rtc = None,
            _ => {}
        }
        None
    }

    fn read(&mut self, packet: RtpPacket) -> Option<Packet> {
        let header = &packet.header;
        let (mid, rid) = self.with(|rtc| {
            Ok(rtc
                .direct_api()
                .stream_rx(&header.ssrc)
                .map(|stream| (stream.mid(), stream.rid())))
        })??;
        let track = Track::ALL
            .into_iter()
            .find(|track| self.mid_of(*track) == Some(mid))?;
        if Some(header.payload_type) != self.tracks(track.is_picture()).payload_type {
            return None;
        }
        let layer = match rid {
            None => 0,
            Some(rid) if track == Track::Camera => RIDS.iter().position(|name| **name == *rid)?,
            Some(_) => return None,
        };
        let mut numbers = Numbers {
            seq: *packet.seq_no,
            time: header.timestamp,
            ..Numbers::default()
        };
        let mut is_start = !packet.payload.is_empty();
        if track.is_picture() && is_start {
            let vp8 = Vp8Descriptor::parse(&packet.payload).ok()?;
            (numbers.picture, numbers.base_picture) = (vp8.picture_id(), vp8.tl0_pic_idx());
            is_start = vp8.starts_keyframe(&packet.payload);
        }
        Some(Packet {
            track,
            layer,
            ssrc: *header.ssrc,
            numbers,
            marker: header.marker,
            is_start,
            height: (is_start && track.is_picture())
                .then(|| key_frame_height(&packet.payload))
                .flatten(),
            level: header.ext_vals.audio_level,
            rotation: header.ext_vals.video_orientation.map(|turns| turns as u8),
            recorded: recorded(&packet, track),
            payload: packet.payload,
        })
    }

    fn mid_of(&self, track: Track) -> Option<Mid> {
        self.tracks(track.is_picture())
            .sources
            .get(usize::from(track.is_of_screen()))
            .copied()
    }

    /// Sends a packet in a place of its kind. `at` is when it was recorded.
    pub fn write(&mut self, place: usize, packet: &Packet, numbers: Numbers, at: Instant) {
        let is_picture = packet.track.is_picture();
        let tracks = self.tracks(is_picture);
        let (Some(payload_type), Some(&mid)) = (tracks.payload_type, tracks.places.get(place))
        else {
            return;
        };
        let extensions = ExtensionValues {
            audio_level: packet.level,
            voice_activity: packet.level.map(|_| true),
            video_orientation: packet.rotation.map(VideoOrientation::from),
            ..ExtensionValues::default()
        };
        let mut write = RtpWrite::new(
            payload_type,
            numbers.seq.into(),
            numbers.time,
            at,
            packet.payload.clone(),
        )
        .marker(packet.marker)
        .nackable(is_picture)
        .ext_vals(extensions);
        if is_picture && let Ok(vp8) = Vp8Descriptor::parse(&packet.payload) {
            let patch = |mask: u16| {
                let patch = numbers
                    .picture
                    .map_or(vp8.patch(), |number| vp8.patch().picture_id(number & mask));
                match numbers.base_picture {
                    Some(number) => patch.tl0_pic_idx(number).build(),
                    None => patch.build(),
                }
            };
            // Some senders have room for only 7 bits.
            let Ok(patch) = patch(0x7fff).or_else(|_| patch(0x7f)) else {
                return;
            };
            write = write.vp8_patch(patch);
        }
        let unused = self
            .unused_streams
            .iter()
            .position(|stream| stream.mid == mid);
        let unused = unused.map(|index| self.unused_streams.swap_remove(index));
        self.with(|rtc| {
            let mut api = rtc.direct_api();
            if let Some(UnusedStream { mid, ssrc, rtx }) = unused {
                api.declare_stream_tx(ssrc, rtx, mid, None);
            }
            if let Some(stream) = api.stream_tx_by_mid(mid, None) {
                stream.write_rtp(write);
            }
            Ok(())
        });
    }

    pub fn ask_for_key_frame(&mut self, track: Track, layer: usize) {
        let Some(mid) = self.mid_of(track) else {
            return;
        };
        self.with(|rtc| {
            // Without a rid, it finds the single stream of a track that has no layers.
            for rid in [Some(RIDS[layer].into()), None] {
                if let Some(stream) = rtc.direct_api().stream_rx_by_mid(mid, rid) {
                    stream.request_keyframe(KeyframeRequestKind::Pli);
                    break;
                }
            }
            Ok(())
        });
    }

    /// Lets the estimate grow: padding fills the line up to `least`, and probes try `desired`.
    pub fn aim_at(&mut self, least: u64, desired: u64) {
        self.with(|rtc| {
            rtc.bwe()
                .set_bitrate(Bitrate::bps(least), Bitrate::bps(desired));
            Ok(())
        });
    }

    /// The data channel is open, and not much waits in it.
    pub fn is_listening(&mut self) -> bool {
        let Some(id) = self.channel else { return false };
        self.with(|rtc| {
            Ok(rtc
                .channel(id)
                .is_some_and(|mut channel| channel.buffered_amount() < UNSENT_BYTES))
        }) == Some(true)
    }

    /// The client has not yet confirmed all that it was told.
    pub fn has_unconfirmed(&mut self) -> bool {
        let Some(id) = self.channel else { return false };
        self.with(|rtc| {
            Ok(rtc
                .channel(id)
                .is_some_and(|mut channel| channel.buffered_amount() > 0))
        }) == Some(true)
    }

    /// False if the data channel cannot take the message now.
    pub fn tell(&mut self, message: &[u8]) -> bool {
        let Some(id) = self.channel else { return false };
        self.with(|rtc| {
            rtc.channel(id)
                .map_or(Ok(false), |mut channel| channel.write(true, message))
        }) == Some(true)
    }

    /// The next [`Self::run`] says goodbye.
    pub fn close(&mut self) {
        self.with(Rtc::close);
    }
}

/// The sender's last report ties its RTP times to its clock.
fn recorded(packet: &RtpPacket, track: Track) -> Option<SystemTime> {
    let report = packet.last_sender_info.as_ref()?;
    let ticks = packet
        .header
        .timestamp
        .wrapping_sub(report.rtp_time.numer() as u32) as i32;
    let time = Duration::from_secs(ticks.unsigned_abs().into()) / track.clock_rate();
    if ticks < 0 {
        report.ntp_time.checked_sub(time)
    } else {
        report.ntp_time.checked_add(time)
    }
}
