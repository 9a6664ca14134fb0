//! Sends the audio and video of one connection: it sends voices at once, paces pictures (video) to
//! the available bandwidth, and retransmits lost packets. It does no I/O.
//!
//! `str0m` could do this too, but it visits all parts of a connection for each packet.

mod estimator;
mod history;
mod rtp;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::batch::MOST_PACKETS;
use crate::load::Meter;
use crate::media::{HEADER_BYTES, Numbers, Packet};
use crate::srtp::Srtp;
use estimator::Estimator;
use history::History;
use rtp::{Content, Draft, SenderReport};
pub use rtp::{ExtensionIds, Format, StreamId};

/// The packets of a video frame wait at most this long for its last one, so that all leave in one
/// system call.
const GATHER: Duration = Duration::from_millis(10);
/// How far video packets may be sent ahead of the pace.
const BURST: Duration = Duration::from_millis(40);
/// How far padding may be sent ahead of the pace.
const PADDING_BURST: Duration = Duration::from_millis(20);
/// After the pacer has had to wait, it sends at least this time's worth of packets at once.
const PACING_STEP: Duration = Duration::from_millis(10);
/// Maximum time by which voices, which are not paced, delay later video packets.
const VOICE_DELAY_MAX: Duration = Duration::from_millis(250);
/// The pace for a client that reports no arrivals, in bits a second.
const DEFAULT_PACE: u64 = 20_000_000;
/// A queued packet is dropped after this time, which suffices for the key frame of a shared screen.
const LONGEST_WAIT: Duration = Duration::from_secs(3);
/// Maximum number of packets in a queue. Further ones are dropped.
const QUEUED_PACKETS: usize = 2_048;
const REPORT_EVERY: Duration = Duration::from_secs(1);

/// What a client says about the packets that it gets.
#[derive(Debug, PartialEq, Eq)]
pub enum Feedback {
    /// The arrival of one packet. `micros` is its time by the client's clock, or `None` if it was
    /// lost.
    Arrival {
        transport_seq: u16,
        micros: Option<i64>,
    },
    Missing {
        ssrc: u32,
        seq: u16,
    },
    NeedsKeyFrame {
        ssrc: u32,
    },
    /// The client's own estimate of the bandwidth, in bits a second.
    Bandwidth(u64),
}

/// The sending state of one place, which is an outgoing audio or video stream.
#[derive(Debug, Default)]
struct Outlet {
    format: Format,
    history: History,
    /// The sender's SSRC of the last packet.
    source: u32,
    /// The RTP timestamp of the last packet. `clock_rate` is its units per second, and `recorded`
    /// is when that packet was recorded.
    rtp_time: u32,
    clock_rate: u32,
    recorded: Option<Instant>,
    rtx_seq: u64,
    packets: u32,
    bytes: u32,
    next_report: Option<Instant>,
}

#[derive(Debug)]
struct Queued {
    outlet: usize,
    content: Content,
    is_retransmission: bool,
    expires: Instant,
}

/// The encryption, pacing and bandwidth estimate that all streams of a connection share.
#[derive(Debug)]
struct Transport {
    /// The SRTP keys. `None` before the handshake, and after [`Egress::stop`].
    srtp: Option<Srtp>,
    /// The bandwidth estimator. `None` if the client does not report when packets arrive.
    estimator: Option<Estimator>,
    /// When all packets sent so far would have left if they had kept exactly to the pace.
    busy_until: Instant,
    started: Instant,
    /// The last datagram. The next one reuses its memory.
    datagram: Vec<u8>,
}

impl Transport {
    fn encode(&mut self, draft: &Draft, now: Instant) -> Option<Vec<u8>> {
        let bits = 8 * (draft.bytes() + HEADER_BYTES) as u64;
        let pace = self
            .estimator
            .as_ref()
            .map_or(DEFAULT_PACE, Estimator::pace);
        let time = Duration::from_nanos(bits * 1_000_000_000 / pace);
        self.busy_until = (self.busy_until.max(now) + time).min(now + VOICE_DELAY_MAX);
        let transport_seq = self.estimator.as_mut().and_then(|estimator| {
            // Some browsers report no arrivals of audio packets. Only video has RTX, so that
            // identifies it.
            let is_numbered = draft.format.extensions.transport_seq.is_some()
                && estimator.wants_report(draft.format.rtx.is_some(), now);
            estimator.register(bits, is_numbered, now)
        });
        let buffer = std::mem::take(&mut self.datagram);
        draft.encode(
            transport_seq,
            now - self.started,
            self.srtp.as_ref()?,
            buffer,
        )
    }

    fn is_probing(&self) -> bool {
        self.estimator.as_ref().is_some_and(Estimator::is_probing)
    }
}

/// Paces, encrypts and retransmits the outgoing audio and video of one connection.
#[derive(Debug)]
pub struct Egress {
    /// The outlets for pictures, followed by those for voices from the index `first_voice`.
    outlets: Vec<Outlet>,
    first_voice: usize,
    transport: Transport,
    /// The Unix time of `transport.started`.
    unix_start: Duration,
    voices: VecDeque<Queued>,
    pictures: VecDeque<Queued>,
    /// Until this time, `pictures` are held back to wait for the rest of their frame.
    gathered_at: Instant,
    /// The indexes of the outlets whose RTCP sender report is due.
    reports: Vec<usize>,
    clients_estimate: Option<u64>,
    voice_bits: u64,
    voice_meter: Meter,
}

impl Egress {
    pub fn new(voices: &[Format], pictures: &[Format], unix_time: Duration, now: Instant) -> Self {
        // The first place for a picture carries the padding.
        let can_estimate = (pictures.first())
            .is_some_and(|first| first.extensions.transport_seq.is_some() && first.rtx.is_some());
        let outlet = |format: &Format| {
            let mut format = format.clone();
            match can_estimate {
                true => format.extensions.send_time = None,
                false => format.extensions.transport_seq = None,
            }
            Outlet {
                format,
                ..Outlet::default()
            }
        };
        Self {
            outlets: pictures.iter().chain(voices).map(outlet).collect(),
            first_voice: pictures.len(),
            transport: Transport {
                srtp: None,
                estimator: can_estimate.then(|| Estimator::new(now)),
                busy_until: now,
                started: now,
                datagram: Vec::new(),
            },
            unix_start: unix_time,
            voices: VecDeque::new(),
            pictures: VecDeque::new(),
            gathered_at: now,
            reports: Vec::new(),
            clients_estimate: None,
            voice_bits: 0,
            voice_meter: Meter::new(now),
        }
    }

    pub fn start(&mut self, srtp: Srtp) {
        self.transport.srtp = Some(srtp);
    }

    /// Stops all sending, including queued packets and retransmissions.
    pub fn stop(&mut self) {
        self.transport.srtp = None;
    }

    /// The estimated bandwidth to the client, in bits a second. `None` if the client neither
    /// reports arrivals nor has sent an estimate of its own.
    pub fn estimate(&self) -> Option<u64> {
        let ours = self.transport.estimator.as_ref().map(Estimator::estimate);
        ours.or(self.clients_estimate)
    }

    /// Bits a second that the voices have lately taken.
    pub fn voice_rate(&mut self, now: Instant) -> u64 {
        self.voice_meter.rate(now, || self.voice_bits)
    }

    /// Sets the desired bandwidth. While the estimate is below `bits`, it probes for more. Call it
    /// several times a second.
    pub fn aim_at(&mut self, bits: u64, now: Instant) {
        let voice_rate = self.voice_rate(now);
        if let Some(estimator) = &mut self.transport.estimator {
            estimator.aim_at(bits, voice_rate, now);
        }
    }

    /// Queues a packet. `place` is an index among the places for pictures or among those for
    /// voices, depending on the packet's track.
    pub fn write(
        &mut self,
        place: usize,
        packet: &Packet,
        numbers: Numbers,
        recorded: Instant,
        now: Instant,
    ) {
        let (index, queue) = if packet.track.is_picture() {
            if packet.marker {
                self.gathered_at = now;
            } else if self.pictures.is_empty() {
                self.gathered_at = now + GATHER;
            }
            (place, &mut self.pictures)
        } else {
            self.voice_bits += 8 * (packet.payload.len() + HEADER_BYTES) as u64;
            (self.first_voice + place, &mut self.voices)
        };
        let outlet = &mut self.outlets[index];
        if outlet.source != packet.ssrc {
            // A smaller layer must not wait behind the packets of the layer that congested the
            // connection.
            if packet.track.is_picture() && self.transport.busy_until > now + BURST - PACING_STEP {
                queue.retain(|queued| queued.outlet != index);
                outlet.history.clear();
            }
            (outlet.source, outlet.clock_rate) = (packet.ssrc, packet.track.clock_rate());
        }
        (outlet.rtp_time, outlet.recorded) = (numbers.time, Some(recorded));
        if queue.len() < QUEUED_PACKETS {
            queue.push_back(Queued {
                outlet: index,
                content: Content {
                    numbers,
                    marker: packet.marker,
                    level: packet.level,
                    rotation: packet.rotation,
                    payload: packet.payload.clone(),
                },
                is_retransmission: false,
                expires: now + LONGEST_WAIT,
            });
        }
    }

    /// Discards the queued packets and the retransmission history of a video place that has become
    /// empty.
    pub fn discard_pictures(&mut self, place: usize) {
        self.pictures.retain(|queued| queued.outlet != place);
        self.outlets[place].history.clear();
    }

    /// Decrypts an RTCP packet. Returns `None` if it is not authentic, or is a replay.
    pub fn unprotect_rtcp(&mut self, packet: &[u8]) -> Option<Vec<u8>> {
        self.transport.srtp.as_mut()?.unprotect_rtcp(packet)
    }

    /// Processes the client's feedback. If it requests a key frame, returns the video place that
    /// needs one.
    pub fn receive(&mut self, feedback: Feedback, now: Instant) -> Option<usize> {
        let place_of = |ssrc| {
            let mut pictures = self.outlets[..self.first_voice].iter();
            pictures.position(|outlet| outlet.format.media.ssrc == ssrc)
        };
        match feedback {
            Feedback::NeedsKeyFrame { ssrc } => return place_of(ssrc),
            Feedback::Bandwidth(bits) => self.clients_estimate = Some(bits),
            Feedback::Arrival {
                transport_seq,
                micros,
            } => {
                self.transport
                    .estimator
                    .as_mut()?
                    .report(transport_seq, micros, now);
            }
            Feedback::Missing { ssrc, seq } => {
                if let Some(estimator) = &mut self.transport.estimator {
                    estimator.alert(now);
                }
                let outlet = place_of(ssrc).filter(|_| self.pictures.len() < QUEUED_PACKETS)?;
                self.pictures.push_front(Queued {
                    outlet,
                    content: self.outlets[outlet].history.request(seq, now)?,
                    is_retransmission: true,
                    expires: now + LONGEST_WAIT,
                });
                self.gathered_at = now;
            }
        }
        None
    }

    /// When [`Self::poll`] will next have a packet.
    pub fn wake(&self, now: Instant) -> Option<Instant> {
        self.transport.srtp.as_ref()?;
        let has_room_for = |burst| now + (self.transport.busy_until - (now + burst - PACING_STEP));
        if !self.voices.is_empty() {
            Some(now)
        } else if !self.pictures.is_empty() {
            Some(self.gathered_at.max(has_room_for(BURST)))
        } else {
            self.transport
                .is_probing()
                .then(|| has_room_for(PADDING_BURST))
        }
    }

    /// The next datagram that is due.
    pub fn poll(&mut self, now: Instant) -> Option<&[u8]> {
        self.transport.datagram = self.next_datagram(now)?;
        Some(&self.transport.datagram)
    }

    fn next_datagram(&mut self, now: Instant) -> Option<Vec<u8>> {
        self.transport.srtp.as_ref()?;
        while let Some(queued) = self.voices.pop_front().or_else(|| self.due_picture(now)) {
            if now < queued.expires
                && let Some(packet) = self.encode(queued, now)
            {
                return Some(packet);
            }
        }
        // Reports go last: a batch may end with a shorter packet, so they need no extra system
        // call.
        self.next_report(now).or_else(|| self.next_padding(now))
    }

    fn due_picture(&mut self, now: Instant) -> Option<Queued> {
        let is_due = self.gathered_at <= now && self.transport.busy_until <= now + BURST;
        is_due.then(|| self.pictures.pop_front())?
    }

    fn encode(&mut self, queued: Queued, now: Instant) -> Option<Vec<u8>> {
        let outlet = &mut self.outlets[queued.outlet];
        let Numbers { seq, time, .. } = queued.content.numbers;
        let bytes = queued.content.payload.len();
        // Browsers make the later packets of a frame one byte longer. A batch needs packets of one
        // size, so the shorter ones are padded.
        let is_shorter = (self.pictures.iter().take(MOST_PACKETS))
            .take_while(|later| later.outlet == queued.outlet)
            .any(|later| later.content.payload.len() == bytes + 1);
        let (stream, seq, content, padding) = if queued.is_retransmission {
            outlet.rtx_seq += 1;
            (outlet.format.rtx?, outlet.rtx_seq, &queued.content, 0)
        } else {
            let content = outlet.history.insert(queued.content, now)?;
            outlet.packets = outlet.packets.wrapping_add(1);
            outlet.bytes = outlet.bytes.wrapping_add(bytes as u32);
            if outlet.next_report.is_none_or(|due| due <= now) {
                outlet.next_report = Some(now + REPORT_EVERY);
                self.reports.push(queued.outlet);
            }
            (outlet.format.media, seq, content, u8::from(is_shorter))
        };
        let draft = Draft {
            format: &outlet.format,
            stream,
            seq,
            time,
            content: Some(content),
            padding,
        };
        self.transport.encode(&draft, now)
    }

    fn next_report(&mut self, now: Instant) -> Option<Vec<u8>> {
        let outlet = &self.outlets[self.reports.pop()?];
        let ticks = ((now - outlet.recorded?) * outlet.clock_rate).as_secs();
        let report = SenderReport {
            unix_time: self.unix_start + (now - self.transport.started),
            rtp_time: outlet.rtp_time.wrapping_add(ticks as u32),
            packets: outlet.packets,
            bytes: outlet.bytes,
        };
        self.transport
            .srtp
            .as_mut()?
            .protect_rtcp(report.encode(&outlet.format))
    }

    fn next_padding(&mut self, now: Instant) -> Option<Vec<u8>> {
        if !self.transport.is_probing() || self.transport.busy_until > now + PADDING_BURST {
            return None;
        }
        let outlet = self.outlets.first_mut()?;
        outlet.rtx_seq += 1;
        let draft = Draft {
            format: &outlet.format,
            stream: outlet.format.rtx?,
            seq: outlet.rtx_seq,
            time: outlet.rtp_time,
            content: None,
            padding: u8::MAX,
        };
        self.transport.encode(&draft, now)
    }
}

#[cfg(test)]
mod tests;
