//! Reads a client's RTCP.

use std::time::{Duration, Instant};

use str0m::rtp::rtcp::Rtcp;

use crate::egress::Feedback;

/// Maximum number of feedback items read from one datagram, in which a few bytes can name thousands
/// of packets. The rest is ignored.
const ITEMS: usize = 2_048;
/// An offset that keeps arrival times positive. An arrival can lie before the reference time of its
/// report, and so before the zero of the client's clock.
const BEFORE_ZERO: Duration = Duration::from_secs(86_400);

/// The content of an RTCP datagram.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Reports {
    pub feedback: Vec<Feedback>,
    /// Whether the datagram also describes what the client sends, which the WebRTC library has to
    /// know.
    pub is_from_sender: bool,
}

impl Reports {
    /// Parses a datagram, and skips the RTCP packets in it that cannot be read.
    pub fn parse(mut datagram: &[u8], now: Instant) -> Self {
        let mut reports = Self::default();
        while let [first, _, high, low, ..] = *datagram
            && let bytes = 4 + 4 * usize::from(u16::from_be_bytes([high, low]))
            && let Some((packet, rest)) = datagram.split_at_checked(bytes)
        {
            let padding = if first & 0x20 == 0 {
                0
            } else {
                packet[bytes - 1]
            };
            if let Ok(packet) = Rtcp::try_from(&packet[..bytes.saturating_sub(padding.into())]) {
                reports.read(packet, now);
            }
            datagram = rest;
        }
        reports
    }

    fn add(&mut self, items: impl IntoIterator<Item = Feedback>) {
        let room = ITEMS - self.feedback.len();
        self.feedback.extend(items.into_iter().take(room));
    }

    fn read(&mut self, packet: Rtcp, now: Instant) {
        match packet {
            Rtcp::Twcc(report) => {
                let first = u64::from(report.base_seq);
                let arrivals = report.into_iter(now + BEFORE_ZERO, first.into());
                self.add(arrivals.map(|(seq, _, at)| Feedback::Arrival {
                    transport_seq: *seq as u16,
                    micros: at.map(|at| (at - now).as_micros() as i64),
                }));
            }
            Rtcp::Nack(nack) => {
                for entry in nack.reports {
                    let seqs = entry.into_iter(u64::from(entry.pid).into());
                    self.add(seqs.map(|seq| Feedback::Missing {
                        ssrc: *nack.ssrc,
                        seq: *seq as u16,
                    }));
                }
            }
            Rtcp::Pli(request) => self.add([Feedback::NeedsKeyFrame {
                ssrc: *request.ssrc,
            }]),
            Rtcp::Fir(request) => {
                let entries = request.reports.into_iter();
                self.add(entries.map(|entry| Feedback::NeedsKeyFrame { ssrc: *entry.ssrc }));
            }
            Rtcp::Remb(estimate) => self.add([Feedback::Bandwidth(estimate.bitrate as u64)]),
            Rtcp::SenderReport(_) | Rtcp::ExtendedReport(_) | Rtcp::Goodbye(_) => {
                self.is_from_sender = true
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests;
