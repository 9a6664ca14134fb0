mod lines;

use dimpl::SrtpProfile;
use str0m::rtp::rtcp::Rtcp;

use super::history::{RETRANSMISSION_BURST, RETRANSMISSION_PAUSE};
use super::*;
use crate::media::{Track, renumber_vp8};

const VOICE: u32 = 10;
const PICTURE: u32 = 20;
const RTX: u32 = 21;

fn keys(is_dtls_client: bool) -> Srtp {
    Srtp::new(
        SrtpProfile::AEAD_AES_128_GCM,
        &Vec::from_iter(0..56),
        is_dtls_client,
    )
    .unwrap()
}

/// With one place of each kind.
fn egress(now: Instant) -> Egress {
    let stream = |ssrc| StreamId {
        ssrc,
        payload_type: 96,
    };
    let format = |ssrc, rtx: Option<u32>| Format {
        cname: "ab".into(),
        media: stream(ssrc),
        rtx: rtx.map(stream),
        extensions: ExtensionIds {
            transport_seq: Some(3),
            ..ExtensionIds::default()
        },
        ..Format::default()
    };
    let (voice, picture) = (format(VOICE, None), format(PICTURE, Some(RTX)));
    let mut egress = Egress::new(&[voice], &[picture], Duration::from_secs(1_000), now);
    egress.start(keys(true));
    egress
}

fn packet(track: Track, seq: u64, bytes: usize) -> Packet {
    Packet {
        track,
        layer: 0,
        ssrc: 1,
        numbers: Numbers {
            seq,
            ..Numbers::default()
        },
        marker: true,
        is_start: true,
        height: None,
        level: None,
        rotation: None,
        recorded: None,
        payload: vec![7; bytes].into(),
    }
}

fn write(egress: &mut Egress, packet: Packet, now: Instant) {
    egress.write(0, &packet, packet.numbers, now, now);
}

/// The RTP that is due.
fn drain(egress: &mut Egress, now: Instant) -> Vec<Vec<u8>> {
    if egress.wake(now).is_none_or(|wake| wake > now) {
        return Vec::new();
    }
    let packets =
        Vec::from_iter(std::iter::from_fn(|| egress.next_datagram(now)).filter(|it| it[1] != 200));
    assert!(
        egress.wake(now).is_none_or(|wake| wake > now),
        "the thread would spin"
    );
    packets
}

fn ssrc_and_seq(packet: &[u8]) -> (u32, u16) {
    (
        packet[11].into(),
        u16::from_be_bytes([packet[2], packet[3]]),
    )
}

fn sent(egress: &mut Egress, now: Instant) -> Vec<(u32, u16)> {
    drain(egress, now)
        .iter()
        .map(|packet| ssrc_and_seq(packet))
        .collect()
}

#[test]
fn a_picture_leaves_together_in_packets_of_one_size_and_a_voice_at_once() {
    let now = Instant::now();
    let mut egress = egress(now);
    let unfinished = |seq| Packet {
        marker: false,
        ..packet(Track::Camera, seq, 1_000)
    };
    write(&mut egress, unfinished(1), now);
    write(&mut egress, unfinished(2), now);
    write(&mut egress, packet(Track::Microphone, 1, 60), now);
    assert_eq!(sent(&mut egress, now), [(VOICE, 1)]);
    write(&mut egress, packet(Track::Camera, 3, 1_001), now);
    assert_eq!(
        Vec::from_iter(drain(&mut egress, now).iter().map(Vec::len)),
        [1_037; 3]
    );
    // The last packet of this one is lost.
    write(&mut egress, unfinished(4), now);
    assert_eq!(sent(&mut egress, now + GATHER), [(PICTURE, 4)]);
}

#[test]
fn no_seq_leaves_twice_but_a_late_one_does() {
    let now = Instant::now();
    let mut egress = egress(now);
    for seq in [1, 3, 3, 2, 1] {
        write(&mut egress, packet(Track::Microphone, seq, 60), now);
    }
    assert_eq!(sent(&mut egress, now), [(VOICE, 1), (VOICE, 3), (VOICE, 2)]);
    let later = now + Duration::from_secs(60);
    for seq in [3, 4, 2] {
        write(&mut egress, packet(Track::Microphone, seq, 60), later);
    }
    assert_eq!(sent(&mut egress, later), [(VOICE, 4)]);
}

#[test]
fn a_missing_packet_is_sent_again_but_not_without_end() {
    let now = Instant::now();
    let mut egress = egress(now);
    for seq in [0xffff, 0x1_0000] {
        write(
            &mut egress,
            packet(Track::Camera, seq, 2_500 - HEADER_BYTES),
            now,
        );
    }
    drain(&mut egress, now);
    let mut repeats = Vec::new();
    for step in 0..50 {
        let now = now + RETRANSMISSION_PAUSE * step;
        for seq in [0xffff, 0xffff, 5] {
            egress.receive(Feedback::Missing { ssrc: PICTURE, seq }, now);
        }
        repeats.extend(drain(&mut egress, now));
        assert_eq!(
            repeats.len() as u32,
            (step + 1).min(RETRANSMISSION_BURST as u32 / 2_500)
        );
    }
    let later = now + RETRANSMISSION_PAUSE * 50;
    write(&mut egress, packet(Track::Camera, 0x1_0001, 1_000), later);
    drain(&mut egress, later);
    egress.receive(
        Feedback::Missing {
            ssrc: PICTURE,
            seq: 1,
        },
        later,
    );
    assert_eq!(
        sent(&mut egress, later),
        [(RTX, 41)],
        "new packets earn more"
    );
    assert_eq!(ssrc_and_seq(&repeats[1]), (RTX, 2));
    let header_bytes = 16 + 4 * usize::from(repeats[1][15]);
    // A second encryption undoes the first.
    let plain = keys(true)
        .protect_rtp(repeats.remove(1), header_bytes, RTX, 2)
        .unwrap();
    assert_eq!(plain[header_bytes..][..5], [0xff, 0xff, 7, 7, 7]);
}

#[test]
fn after_a_loss_also_voices_ask_for_a_report() {
    let now = Instant::now();
    let mut egress = egress(now);
    for (seq, extension_words) in [(1, 0), (2, 1)] {
        write(&mut egress, packet(Track::Microphone, seq, 60), now);
        assert_eq!(drain(&mut egress, now)[0][15], extension_words);
        egress.receive(
            Feedback::Missing {
                ssrc: PICTURE,
                seq: 1,
            },
            now,
        );
    }
}

#[test]
fn a_seat_that_has_ended_gets_nothing_that_waits_or_was_missed() {
    let now = Instant::now();
    let mut egress = egress(now);
    for seq in 1..100 {
        write(&mut egress, packet(Track::Camera, seq, 1_000), now);
    }
    assert!((1..50).contains(&drain(&mut egress, now).len()));
    egress.stop();
    egress.receive(
        Feedback::Missing {
            ssrc: PICTURE,
            seq: 1,
        },
        now,
    );
    assert_eq!(egress.poll(now + Duration::from_secs(1)), None);
}

#[test]
fn an_emptied_place_sends_nothing_more_and_reuses_no_seq() {
    let now = Instant::now();
    let mut egress = egress(now);
    for seq in 1..100 {
        write(&mut egress, packet(Track::Camera, seq, 1_000), now);
    }
    drain(&mut egress, now);
    egress.discard_pictures(0);
    egress.receive(
        Feedback::Missing {
            ssrc: PICTURE,
            seq: 1,
        },
        now,
    );
    write(&mut egress, packet(Track::Camera, 2, 1_000), now);
    assert_eq!(sent(&mut egress, now + BURST), []);
}

#[test]
fn one_lost_report_before_a_still_picture_costs_no_bandwidth() {
    let now = Instant::now();
    let mut egress = egress(now);
    let before = egress.estimate();
    for seq in 1..40 {
        write(&mut egress, packet(Track::Screen, seq, 100), now);
    }
    drain(&mut egress, now);
    egress.aim_at(0, now + Duration::from_secs(5));
    assert_eq!(egress.estimate(), before);
}

#[test]
fn a_new_layer_does_not_wait_behind_the_old_one() {
    let now = Instant::now();
    let mut egress = egress(now);
    for seq in 1..100 {
        write(&mut egress, packet(Track::Camera, seq, 1_000), now);
    }
    drain(&mut egress, now);
    write(
        &mut egress,
        Packet {
            ssrc: 2,
            ..packet(Track::Camera, 100, 1_000)
        },
        now,
    );
    assert_eq!(sent(&mut egress, now + BURST), [(PICTURE, 100)]);
}

#[test]
fn a_sender_report_ties_the_time_of_a_place_to_the_clock() {
    let now = Instant::now();
    let mut egress = egress(now);
    write(&mut egress, packet(Track::Microphone, 1, 60), now);
    let report =
        std::iter::from_fn(|| egress.next_datagram(now + Duration::from_millis(500))).last();
    let report = keys(false).unprotect_rtcp(&report.unwrap()).unwrap();
    let Ok(Rtcp::SenderReport(parsed)) = Rtcp::try_from(&report[..28]) else {
        panic!("{report:?}")
    };
    let info = parsed.sender_info;
    let unix_time = info.ntp_time.duration_since(std::time::UNIX_EPOCH).unwrap();
    assert_eq!(
        (unix_time.as_millis(), info.rtp_time.numer()),
        (1_000_500, 24_000)
    );
    assert_eq!(
        (
            *info.ssrc,
            info.sender_packet_count,
            info.sender_octet_count
        ),
        (VOICE, 1, 60)
    );
    assert_eq!(
        hex::encode(&report[28..]),
        "81ca00030000000a0102616200000000"
    );
}

#[test]
fn a_picture_number_keeps_its_width() {
    let numbers = Numbers {
        picture: Some(0x1281),
        base_picture: Some(9),
        ..Numbers::default()
    };
    let renumbered = |mut payload: Vec<u8>| renumber_vp8(&mut payload, numbers).map(|()| payload);
    assert_eq!(
        renumbered(vec![0x90, 0xc0, 0x80, 0, 0, 5]).unwrap(),
        [0x90, 0xc0, 0x92, 0x81, 9, 5]
    );
    assert_eq!(
        renumbered(vec![0x90, 0xc0, 0, 0, 5]).unwrap(),
        [0x90, 0xc0, 0x01, 9, 5]
    );
    assert_eq!(renumbered(vec![0x90, 0xc0, 0x80]), None);
}
