//! Estimates the bandwidth to a client from its reports of each packet's arrival (transport-cc).
//!
//! A forwarder cannot change its rate gradually, as an encoder does. So the estimate is set to a
//! share of a rate that the network path (the "line") has actually delivered, either under
//! congestion or during a probe.

mod congestion;
mod probe;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use congestion::{Congestion, Detector};
use probe::Probe;

/// The initial estimate of the bandwidth. All rates are in bits a second.
const FIRST_ESTIMATE: u64 = 1_000_000;
const LEAST_ESTIMATE: u64 = 60_000;
/// The percentage of a measured delivery rate that is used. The rest lets queues drain.
const USABLE: u64 = 85;
/// The pace on a line whose capacity is unknown, in percent of the estimate.
const FREE_PACE: u64 = 250;
/// The steps of probing, each as a rate in percent of the estimate and a duration in milliseconds.
/// After congestion, probing begins with the first step, which hardly delays a voice on a full
/// line. Each success leads to the next step.
const PROBES: [(u64, u64); 4] = [(130, 1_000), (130, 1_000), (160, 500), (200, 250)];
/// The initial pause between congestion and the next probe. It doubles with each probe that fails.
const SHORTEST_PAUSE: Duration = Duration::from_secs(2);
const LONGEST_PAUSE: Duration = Duration::from_secs(8);
/// The estimate is halved if this many packets, sent over at least `OVERDUE_SPAN` microseconds,
/// have had no report for `OVERDUE`. A single lost report covers less than that.
const OVERDUE_PACKETS: usize = 20;
const OVERDUE_SPAN: i64 = 500_000;
const OVERDUE: Duration = Duration::from_secs(2);
/// Maximum number of packets that wait for their report. A further one replaces the oldest.
const UNREPORTED_PACKETS: usize = 8_192;
/// Without signs of congestion, only one burst of video packets per interval asks for a report,
/// because a report costs the node as much as several packets.
const SAMPLE_EVERY: Duration = Duration::from_millis(200);
/// For this long after a loss, a delay or a late report, all packets ask for a report.
const ALERT_DURATION: Duration = Duration::from_secs(3);
/// A report is late if it is still missing this many microseconds after its packet was sent.
const LATE_REPORT: i64 = 500_000;
/// `usual_loss` is a moving average over about this many packets.
const LOSS_PACKETS: f64 = 200.0;

/// Whether a sent packet has arrived, according to the client's reports.
#[derive(Debug, Clone, Copy)]
enum Delivery {
    /// The packet arrived. Both fields are in microseconds. `at` is by the client's clock, so
    /// `delay` includes the offset between the two clocks, and only its changes have a meaning.
    Arrived {
        at: i64,
        delay: i64,
    },
    Lost,
    /// The packet's report was lost. The packet counts as delivered.
    Unknown,
}

fn rate(bits: u64, micros: i64) -> u64 {
    bits.saturating_mul(1_000_000) / micros.max(1).unsigned_abs()
}

#[derive(Debug)]
pub struct Estimator {
    estimate: u64,
    /// Whether the line has been congested, and the last step of [`PROBES`] has not succeeded
    /// since.
    is_limited: bool,
    /// For each packet that awaits its report: when it left, in microseconds since `started`, and
    /// its size in bits.
    unreported: VecDeque<(i64, u64)>,
    next_seq: u64,
    /// The bits of packets sent without a transport seq. They are added to the next packet that has
    /// one.
    unnumbered_bits: u64,
    last_sample: Option<Instant>,
    alert_until: Instant,
    started: Instant,
    detector: Detector,
    /// The share of the packets that are lost between probes.
    usual_loss: f64,
    probe: Option<Probe>,
    /// The step that the next probe uses, as an index into [`PROBES`].
    probe_step: usize,
    next_probe: Instant,
    pause: Duration,
}

impl Estimator {
    pub fn new(now: Instant) -> Self {
        Self {
            estimate: FIRST_ESTIMATE,
            is_limited: false,
            unreported: VecDeque::new(),
            next_seq: 1,
            unnumbered_bits: 0,
            last_sample: None,
            alert_until: now,
            started: now,
            detector: Detector::default(),
            usual_loss: 0.0,
            probe: None,
            probe_step: PROBES.len() - 1,
            next_probe: now,
            pause: SHORTEST_PAUSE,
        }
    }

    pub fn estimate(&self) -> u64 {
        self.estimate
    }

    /// The rate at which packets may be sent, in bits a second. Never 0.
    pub fn pace(&self) -> u64 {
        match &self.probe {
            Some(probe) if probe.is_sending() => probe.rate,
            _ if self.is_limited => self.estimate * 100 / USABLE,
            _ => self.estimate * FREE_PACE / 100,
        }
    }

    /// Whether a probe is sending, so that padding has to fill the line up to the pace.
    pub fn is_probing(&self) -> bool {
        self.probe.as_ref().is_some_and(Probe::is_sending)
    }

    fn micros(&self, now: Instant) -> i64 {
        (now - self.started).as_micros() as i64
    }

    /// Makes every packet ask for an arrival report, for [`ALERT_DURATION`] from now.
    pub fn alert(&mut self, now: Instant) {
        self.alert_until = now + ALERT_DURATION;
    }

    /// Whether a packet that leaves now gets a transport-wide sequence number (seq), which makes
    /// the client report its arrival. `is_picture` is true for a video packet.
    pub fn wants_report(&mut self, is_picture: bool, now: Instant) -> bool {
        if is_picture
            && self
                .last_sample
                .is_none_or(|last| last + SAMPLE_EVERY <= now)
        {
            self.last_sample = Some(now);
        }
        self.last_sample == Some(now) || now < self.alert_until || self.probe.is_some()
    }

    /// Notes a packet that leaves, and returns its transport seq if it is to have one.
    pub fn register(&mut self, bits: u64, is_numbered: bool, now: Instant) -> Option<u16> {
        self.unnumbered_bits += bits;
        let bits = is_numbered.then(|| std::mem::take(&mut self.unnumbered_bits))?;
        if self.unreported.len() == UNREPORTED_PACKETS {
            self.unreported.pop_front();
        }
        self.unreported.push_back((self.micros(now), bits));
        let seq = self.next_seq;
        self.next_seq += 1;
        if let Some(probe) = &mut self.probe {
            probe.register(seq, now);
        }
        Some(seq as u16)
    }

    /// Reacts to overdue arrival reports, and starts a probe if the estimate is below `desired`.
    pub fn aim_at(&mut self, desired: u64, voice_rate: u64, now: Instant) {
        if (self.unreported.front()).is_some_and(|(sent, _)| sent + LATE_REPORT < self.micros(now))
        {
            self.alert(now);
        }
        let overdue = self.micros(now) - OVERDUE.as_micros() as i64;
        let count = self.unreported.partition_point(|(sent, _)| *sent < overdue);
        if count >= OVERDUE_PACKETS
            && self.unreported[count - 1].0 - self.unreported[0].0 >= OVERDUE_SPAN
        {
            self.unreported.clear();
            self.detector = Detector::default();
            self.back_off(self.estimate / 2, now);
        }
        if let Some(probe) = self.probe.take_if(|probe| probe.until + OVERDUE < now) {
            self.finish_probe(&probe, now);
        }
        // Voices are sent regardless of the estimate. With an estimate below their rate, a probe
        // would have no room for its padding.
        self.estimate = self.estimate.max(voice_rate);
        if self.probe.is_none() && self.estimate < desired && self.next_probe <= now {
            let (percent, millis) = PROBES[self.probe_step];
            // Probe for somewhat more than is desired, or each small rise would need another probe.
            let rate = (self.estimate * percent / 100).min(desired * 110 / USABLE);
            let until = now + Duration::from_millis(millis);
            self.probe = Some(Probe::new(rate, self.next_seq, until, self.usual_loss));
        }
    }

    /// Processes the report about one packet. `arrival` is in microseconds, or `None` if the packet
    /// was lost. Only a packet's first report counts.
    pub fn report(&mut self, seq: u16, arrival: Option<i64>, now: Instant) {
        let oldest = self.next_seq - self.unreported.len() as u64;
        let reported = oldest + u64::from(seq.wrapping_sub(oldest as u16));
        if reported >= self.next_seq {
            return;
        }
        if self.probe.is_none() {
            self.usual_loss += (f64::from(arrival.is_none()) - self.usual_loss) / LOSS_PACKETS;
        }
        for seq in oldest..=reported {
            let Some((sent, bits)) = self.unreported.pop_front() else {
                return;
            };
            let fate = match arrival {
                _ if seq < reported => Delivery::Unknown,
                Some(at) => Delivery::Arrived {
                    at,
                    delay: at - sent,
                },
                None => Delivery::Lost,
            };
            if !self.detector.is_calm(fate) {
                self.alert(now);
            }
            if let Some(probe) = self.probe.take_if(|probe| probe.observe(seq, bits, fate)) {
                self.finish_probe(&probe, now);
            }
            if let Some(Congestion {
                delivered,
                is_severe,
            }) = self.detector.observe(bits, fate)
            {
                // Other traffic may fill the queue while we send little, so the delivered rate can
                // be far below our fair share.
                let least = if is_severe { 0 } else { self.estimate / 2 };
                self.back_off((delivered / 100 * USABLE).clamp(least, self.estimate), now);
            }
        }
    }

    /// Updates the estimate and the next probing step with the result of a finished probe.
    fn finish_probe(&mut self, probe: &Probe, now: Instant) {
        let delivered = probe.delivered();
        let usable = delivered.map_or(self.estimate, |rate| rate * USABLE / 100);
        if delivered.is_some() && !probe.has_failed() {
            self.estimate = self.estimate.max(usable);
            if self.probe_step + 1 < PROBES.len() {
                self.probe_step += 1;
            } else {
                (self.is_limited, self.pause) = (false, SHORTEST_PAUSE);
            }
            return;
        }
        // A line can fail the probe and still carry the estimate, and a stall makes it look too slow.
        let is_confirmed = delivered.is_some_and(|rate| rate >= self.estimate);
        let least = self.estimate / if is_confirmed { 1 } else { 2 };
        // A line that drops packets without queueing them first lets a burst pass, and so looks too
        // fast.
        let most = if probe.has_queue() {
            u64::MAX
        } else {
            self.estimate
        };
        self.back_off(usable.clamp(least, most), now);
        self.pause = (self.pause * 2).min(LONGEST_PAUSE);
    }

    fn back_off(&mut self, estimate: u64, now: Instant) {
        (self.estimate, self.is_limited) = (estimate.max(LEAST_ESTIMATE), true);
        (self.probe, self.probe_step, self.next_probe) = (None, 0, now + self.pause);
    }
}
