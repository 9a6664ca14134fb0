//! One WebRTC connection: its handshakes, its data channel, and what the client sends. Of the
//! forwarder, only this module and `crypto.rs` know `str0m`.

mod feedback;

use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc;
use std::time::{Duration, Instant, SystemTime};

use folkmoot_wire::{Code, Fault};
use str0m::change::SdpOffer;
use str0m::channel::{ChannelConfig, ChannelId};
use str0m::format::Codec;
use str0m::media::{KeyframeRequestKind, Mid, Pt};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{Extension, RtpPacket, Vp8Descriptor};
use str0m::{Candidate, IceCreds, Input, Output, Rtc, RtcConfig, RtcError};

use crate::crypto;
use crate::demux::Secrets;
use crate::egress::{ExtensionIds, Format, StreamId};
use crate::media::{Numbers, Packet, RIDS, Track, key_frame_height};
use crate::offer::Offer;
use crate::srtp::Srtp;
use feedback::Reports;

/// The highest id of an RTP header extension that we use. Higher ids need a longer form, which we
/// do not write.
const LAST_EXTENSION_ID: u8 = 14;
/// The largest message from a client.
const MESSAGE_BYTES: u32 = 4_096;
/// While this many bytes are buffered in the data channel, updates for the client are held back.
/// Each update replaces the earlier one anyway.
const UNSENT_BYTES: usize = 16 * 1024;
/// Maximum number of data channels that a client may open. One more ends the connection.
const CHANNELS: usize = 4;

/// What a connection reports.
#[derive(Debug)]
pub enum Event {
    Packet(Packet),
    Message(Vec<u8>),
    /// The client needs a key frame for the video place (outgoing stream) with this index.
    NeedsKeyFrame(usize),
}

/// A connection's tracks of one kind: audio or video.
#[derive(Debug, Default)]
struct Tracks {
    /// The RTP payload type of our codec. `None` if the client lacks that codec.
    payload_type: Option<Pt>,
    /// The tracks that the client sends: first the microphone or camera, then the shared screen.
    sources: Vec<Mid>,
    /// The formats of the outgoing streams, on which the client receives.
    places: Vec<Format>,
}

/// Removes an outgoing stream (a place) from the library, since `Egress` sends it, and returns its
/// format.
fn detach_place(rtc: &mut Rtc, mid: Mid, payload_type: Pt, offer: &Offer) -> Option<Format> {
    let mut api = rtc.direct_api();
    let stream = api.stream_tx_by_mid(mid, None)?;
    let (ssrc, rtx) = (stream.ssrc(), stream.rtx());
    api.remove_stream_tx(ssrc);
    let media = rtc.media(mid)?;
    let codec = rtc
        .codec_config()
        .find(|codec| codec.pt() == payload_type)?;
    let id =
        |extension| (media.remote_extmap().id_of(extension)).filter(|id| *id <= LAST_EXTENSION_ID);
    let is_reported = offer
        .reported_mids
        .iter()
        .any(|reported| **reported == *mid);
    Some(Format {
        mid: mid.to_string(),
        cname: media.cname().into(),
        media: StreamId {
            ssrc: *ssrc,
            payload_type: *payload_type,
        },
        rtx: rtx
            .zip(codec.resend())
            .map(|(ssrc, payload_type)| StreamId {
                ssrc: *ssrc,
                payload_type: *payload_type,
            }),
        extensions: ExtensionIds {
            mid: id(Extension::RtpMid),
            level: id(Extension::AudioLevel),
            rotation: id(Extension::VideoOrientation),
            transport_seq: id(Extension::TransportSequenceNumber).filter(|_| is_reported),
            send_time: id(Extension::AbsoluteSendTime),
        },
    })
}

/// The forwarder's end of a connection.
#[derive(Debug)]
pub struct Peer {
    /// The library's state. `None` once the connection has ended or failed.
    rtc: Option<Box<Rtc>>,
    sound: Tracks,
    pictures: Tracks,
    /// Receives the SRTP keys. `None` once [`Self::take_keys`] has taken them.
    keys: Option<mpsc::Receiver<Srtp>>,
    channel: Option<ChannelId>,
    opened_channels: usize,
}

/// The WebRTC configuration that the forwarder and the simple client share.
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
    /// Accepts an offer, and returns the peer with the SDP answer. Fails with `invalid`.
    pub fn accept(
        offer: &Offer,
        secrets: &Secrets,
        addresses: &[SocketAddr],
        now: Instant,
    ) -> Result<(Self, String), Fault> {
        // The parser's own error message would quote the offer.
        let parsed = SdpOffer::from_sdp_string(&offer.sdp).map_err(|_| {
            Fault::new(
                Code::Invalid,
                "the offer is not the SDP of a WebRTC connection",
            )
        })?;
        let config = config()
            .set_ice_lite(true)
            .set_local_ice_credentials(IceCreds {
                ufrag: secrets.name.clone(),
                pass: secrets.ice_password.clone(),
            })
            .set_sctp_max_message_size(MESSAGE_BYTES)
            // A browser adapts the error correction of its voice to these reports.
            .set_rtcp_report_interval_audio(Duration::from_secs(2));
        let (mut rtc, keys) = crypto::export_keys(|| config.build(now));
        for candidate in addresses
            .iter()
            .flat_map(|address| Candidate::host(*address, Protocol::Udp))
        {
            rtc.add_local_candidate(candidate);
        }
        let answer = (rtc.sdp_api().accept_offer(parsed)).map_err(|error| {
            Fault::new(Code::Invalid, format!("the offer cannot be used: {error}"))
        })?;
        let mut tracks = |is_picture: bool| {
            let mut tracks = Tracks {
                payload_type: payload_type(&rtc, is_picture),
                ..Tracks::default()
            };
            for mid in offer.mids.iter().map(|mid| Mid::from(mid.as_str())) {
                if let (Some(media), Some(ours)) = (rtc.media(mid), tracks.payload_type)
                    && media.kind().is_video() == is_picture
                    && media.remote_pts().contains(&ours)
                {
                    tracks
                        .sources
                        .extend(media.direction().is_receiving().then_some(mid));
                    if media.direction().is_sending() {
                        tracks
                            .places
                            .extend(detach_place(&mut rtc, mid, ours, offer));
                    }
                }
            }
            tracks
        };
        let (sound, pictures) = (tracks(false), tracks(true));
        let channel = offer
            .has_channel
            .then(|| rtc.direct_api().create_data_channel(channel_config()));
        let peer = Self {
            rtc: Some(Box::new(rtc)),
            sound,
            pictures,
            keys: Some(keys),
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

    /// The formats of the outgoing streams (places) for video if `is_picture`, or else for audio.
    pub fn places(&self, is_picture: bool) -> &[Format] {
        &self.tracks(is_picture).places
    }

    /// Returns the SRTP keys once, as soon as the library has checked the client's certificate.
    pub fn take_keys(&mut self) -> Option<Srtp> {
        let is_connected = self.is_connected();
        let keys = self.keys.take_if(|_| is_connected)?.try_recv().ok();
        if keys.is_none() {
            tracing::warn!(
                "a connection to a call has no keys for sending, and ends; please report this"
            );
            self.close();
        }
        keys
    }

    /// Parses RTCP that is already decrypted.
    pub fn parse_reports(&mut self, datagram: &[u8], now: Instant) -> Option<Reports> {
        self.with(|_| Ok(Reports::parse(datagram, now)))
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

    /// Runs `work` on the library's state. All use of the library goes through here, so that an
    /// error or a panic ends only this connection.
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

    /// Passes a packet to the library. Call [`Self::run`] before the next packet.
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
        now: Instant,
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
                Output::Timeout(at) if at <= now && idle_rounds < 3 => {
                    idle_rounds += 1;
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

    pub fn ask_for_key_frame(&mut self, track: Track, layer: usize) {
        let Some(mid) = self.mid_of(track) else {
            return;
        };
        self.with(|rtc| {
            // The second attempt, without a rid, finds the single stream of a track that has no
            // layers.
            for rid in [Some(RIDS[layer].into()), None] {
                if let Some(stream) = rtc.direct_api().stream_rx_by_mid(mid, rid) {
                    stream.request_keyframe(KeyframeRequestKind::Pli);
                    break;
                }
            }
            Ok(())
        });
    }

    /// Whether the data channel is open, and has less than [`UNSENT_BYTES`] buffered.
    pub fn is_listening(&mut self) -> bool {
        self.buffered_bytes()
            .is_some_and(|bytes| bytes < UNSENT_BYTES)
    }

    /// Whether the data channel has messages that the client has not yet acknowledged.
    pub fn has_unconfirmed(&mut self) -> bool {
        self.buffered_bytes().is_some_and(|bytes| bytes > 0)
    }

    /// The bytes that wait in the data channel. `None` unless the channel is open.
    fn buffered_bytes(&mut self) -> Option<usize> {
        let id = self.channel?;
        self.with(|rtc| Ok(rtc.channel(id).map(|mut channel| channel.buffered_amount())))?
    }

    /// Sends a message through the data channel. Returns false if the channel cannot take it now.
    pub fn tell(&mut self, message: &[u8]) -> bool {
        let Some(id) = self.channel else { return false };
        self.with(|rtc| {
            rtc.channel(id)
                .map_or(Ok(false), |mut channel| channel.write(true, message))
        }) == Some(true)
    }

    /// Closes the connection. The next [`Self::run`] notifies the client.
    pub fn close(&mut self) {
        self.with(Rtc::close);
    }
}

/// Returns when a packet was recorded, by the sender's clock. The sender's last report maps its RTP
/// times to that clock.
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
