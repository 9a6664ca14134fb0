//! A voice and a picture in three layers on simulated lines, in virtual milliseconds.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::*;
use crate::budget::{self, Growth, VideoDemand};

const LAYER_KBIT: [u64; 3] = [100, 450, 1_400];
/// Until the key frame of another layer comes.
const SWITCH_MS: u64 = 400;
const SEEDS: u64 = 3;

#[derive(Debug, Clone, Copy)]
struct Line {
    kbit: u64,
    /// A packet that would wait longer is lost.
    buffer_ms: u64,
    /// It drops like a line with that buffer, but delays nothing.
    is_policed: bool,
    delay_ms: u64,
    jitter_ms: u64,
    /// In both directions.
    loss: f64,
    /// Nothing arrives for this long, every 3 seconds.
    stall_ms: u64,
    clock_offset_ms: i64,
    has_reports: bool,
}

const FAST: Line = Line {
    kbit: 20_000,
    buffer_ms: 200,
    is_policed: false,
    delay_ms: 25,
    jitter_ms: 3,
    loss: 0.0,
    stall_ms: 0,
    clock_offset_ms: 0,
    has_reports: true,
};

#[derive(Debug, Default)]
struct Outcome {
    /// The percentage of the time with each layer.
    layers: [u64; 3],
    lost_voices: u64,
    longest_queue_ms: u64,
    padding: u64,
    numbered: u64,
}

struct Scene {
    egress: Egress,
    random: StdRng,
    start: Instant,
    ms: u64,
    seq: u64,
    voice_bytes: usize,
    layer: Option<usize>,
    /// In microseconds.
    line_free_at: u64,
    last_arrival: u64,
    /// Each with the time at which its report can be back.
    reports: VecDeque<(u64, Feedback)>,
}

impl Scene {
    fn new(seed: u64) -> Self {
        let start = Instant::now();
        let mut egress = egress(start);
        // Like Firefox, some report no voices.
        egress.outlets[1]
            .format
            .extensions
            .transport_seq
            .take_if(|_| seed == 1);
        Self {
            egress,
            random: StdRng::seed_from_u64(seed),
            start,
            ms: 0,
            seq: 0,
            voice_bytes: 66,
            layer: None,
            line_free_at: 0,
            last_arrival: 0,
            reports: VecDeque::new(),
        }
    }

    fn run(&mut self, line: Line, seconds: u64) -> Outcome {
        let mut outcome = Outcome::default();
        for _ in 0..seconds * 1_000 / 5 {
            self.ms += 5;
            let now = self.start + Duration::from_millis(self.ms);
            if self.ms.is_multiple_of(100) {
                let arrives = line.has_reports && !self.random.random_bool(line.loss);
                let due = self
                    .reports
                    .iter()
                    .take_while(|(at, _)| *at <= self.ms * 1_000)
                    .count();
                for (_, report) in self.reports.drain(..due).filter(|_| arrives) {
                    self.egress.receive(report, now);
                }
            }
            self.plan(now);
            self.record(now);
            for packet in drain(&mut self.egress, now) {
                self.carry(&packet, line, &mut outcome);
            }
            if let Some(layer) = self.layer {
                outcome.layers[layer] += 5;
            }
        }
        outcome.layers = outcome.layers.map(|ms| ms / seconds / 10);
        outcome
    }

    fn plan(&mut self, now: Instant) {
        if self.ms.is_multiple_of(200) {
            self.egress.aim_at(2_000_000, now);
        }
        if self.ms.is_multiple_of(SWITCH_MS) {
            let wish = VideoDemand {
                bits: LAYER_KBIT.map(Some),
                top: 2,
                present: self.layer,
            };
            let kbit = self
                .egress
                .estimate()
                .unwrap()
                .saturating_sub(self.egress.voice_rate(now))
                / 1_000;
            self.layer = budget::divide(kbit, &[wish], Growth::Everything).layers[0];
        }
    }

    fn record(&mut self, now: Instant) {
        if self.ms.is_multiple_of(20) {
            write(
                &mut self.egress,
                packet(Track::Microphone, self.ms / 20, self.voice_bytes),
                now,
            );
        }
        if let Some(layer) = self.layer.filter(|_| self.ms.is_multiple_of(40)) {
            let is_key_frame = self.ms.is_multiple_of(7_000);
            let percent = if is_key_frame {
                600
            } else {
                self.random.random_range(70..125)
            };
            let bytes = LAYER_KBIT[layer] as usize * 5 * percent / 100;
            let packets = bytes.div_ceil(1_200);
            for _ in 0..packets {
                self.seq += 1;
                let packet = packet(Track::Camera, self.seq, bytes / packets - HEADER_BYTES);
                write(
                    &mut self.egress,
                    Packet {
                        ssrc: layer as u32,
                        ..packet
                    },
                    now,
                );
            }
        }
    }

    fn carry(&mut self, packet: &[u8], line: Line, outcome: &mut Outcome) {
        let (now, (ssrc, _)) = (self.ms * 1_000, ssrc_and_seq(packet));
        let queue = self.line_free_at.saturating_sub(now);
        let is_lost = queue > line.buffer_ms * 1_000 || self.random.random_bool(line.loss);
        if !is_lost {
            self.line_free_at = now + queue + (packet.len() as u64 + 28) * 8_000 / line.kbit;
            let departure = if line.is_policed {
                now
            } else {
                self.line_free_at
            };
            let jitter = self.random.random_range(0..line.jitter_ms * 1_000);
            let at = departure + line.delay_ms * 1_000 + jitter;
            let stall_end = at - at % 3_000_000 + line.stall_ms * 1_000;
            self.last_arrival = self.last_arrival.max(at).max(stall_end);
        }
        outcome.lost_voices += u64::from(is_lost && ssrc == VOICE);
        outcome.padding += u64::from(ssrc == RTX);
        outcome.longest_queue_ms = outcome.longest_queue_ms.max(queue / 1_000);
        if packet[15] == 0 {
            // Without extensions, it has no transport seq.
            return;
        }
        outcome.numbered += 1;
        let report = Feedback::Arrival {
            transport_seq: u16::from_be_bytes([packet[17], packet[18]]),
            micros: (!is_lost).then_some(self.last_arrival as i64 + line.clock_offset_ms * 1_000),
        };
        self.reports
            .push_back((self.last_arrival + line.delay_ms * 1_000, report));
    }
}

/// Each has the largest layer, on a fast line.
fn scenes() -> impl Iterator<Item = Scene> {
    (0..SEEDS).map(|seed| {
        let mut scene = Scene::new(seed);
        scene.run(FAST, 2);
        assert_eq!(scene.layer, Some(2));
        scene
    })
}

#[test]
fn the_picture_stays_large_on_lines_that_are_bad_but_not_full() {
    for line in [
        FAST,
        Line { loss: 0.05, ..FAST },
        Line {
            jitter_ms: 60,
            ..FAST
        },
        Line {
            stall_ms: 600,
            ..FAST
        },
        Line {
            delay_ms: 300,
            ..FAST
        },
        Line {
            clock_offset_ms: -1_000_000,
            ..FAST
        },
        Line {
            clock_offset_ms: 1_000_000,
            ..FAST
        },
    ] {
        for mut scene in scenes() {
            let outcome = scene.run(line, 40);
            assert_eq!((outcome.layers[2], outcome.padding), (100, 0), "{line:?}");
        }
        for mut scene in (0..SEEDS).map(Scene::new) {
            scene.run(line, 15);
            assert_eq!(scene.layer, Some(2), "from the start: {line:?}");
        }
    }
}

#[test]
fn a_slow_line_gets_the_layer_that_fits_and_the_large_one_when_it_recovers() {
    for (kbit, layer) in [(220, 0), (400, 0), (750, 1), (1_300, 1), (2_000, 2)] {
        for buffer_ms in [200, 3_000] {
            for mut scene in scenes().chain([Scene::new(SEEDS)]) {
                let line = Line {
                    kbit,
                    buffer_ms,
                    ..FAST
                };
                scene.run(line, 20);
                let outcome = scene.run(line, 30);
                let is_good = outcome.layers[layer] >= 90
                    && outcome.lost_voices == 0
                    && outcome.longest_queue_ms < 200;
                assert!(is_good, "{line:?}: {outcome:?}");
                scene.run(FAST, 15);
                assert_eq!(scene.layer, Some(2), "after {line:?}");
            }
        }
    }
}

#[test]
fn a_line_that_drops_without_a_queue_keeps_the_voice() {
    for (kbit, layer) in [(250, 0), (900, 1)] {
        for mut scene in scenes() {
            let line = Line {
                kbit,
                buffer_ms: 80,
                is_policed: true,
                ..FAST
            };
            scene.run(line, 10);
            let outcome = scene.run(line, 40);
            // Of 2,000. If the client reports no voices, a probe does not notice that it displaces them.
            let voice = scene.egress.outlets[1].format.extensions;
            let most = if voice.transport_seq.is_some() {
                30
            } else {
                100
            };
            assert!(
                outcome.layers[layer] >= 90 && outcome.lost_voices < most,
                "{kbit}: {outcome:?}"
            );
        }
    }
}

#[test]
fn a_client_that_reports_nothing_loses_its_picture_until_it_reports_again() {
    for mut scene in scenes() {
        // As much as four open microphones.
        scene.voice_bytes = 500;
        scene.run(
            Line {
                has_reports: false,
                ..FAST
            },
            15,
        );
        assert_eq!(scene.layer, None);
        scene.run(FAST, 20);
        assert_eq!(scene.layer, Some(2));
    }
}

#[test]
fn the_picture_returns_beside_a_download_that_fills_the_queue() {
    for mut scene in scenes() {
        let mut percent = 0;
        for second in 0..60 {
            let line = Line {
                delay_ms: 100 + second % 10 * 10,
                ..FAST
            };
            percent += scene.run(line, 1).layers.iter().sum::<u64>();
        }
        assert!(percent / 60 >= 90, "{}", percent / 60);
    }
}

#[test]
fn a_calm_line_reports_few_packets_and_its_collapse_is_still_noticed_soon() {
    for is_policed in [false, true] {
        for mut scene in scenes() {
            // Of about 2,000.
            assert!(scene.run(FAST, 10).numbered < 500);
            scene.run(
                Line {
                    kbit: 400,
                    is_policed,
                    ..FAST
                },
                2,
            );
            assert_eq!(scene.layer, Some(0));
        }
    }
}
