use std::time::Duration;

use super::*;
use crate::media::Track;

const ANN: Source = Source {
    seat: 1,
    track: Track::Camera,
};

fn packet(layer: usize, seq: u64, is_start: bool) -> Packet {
    Packet {
        track: Track::Camera,
        layer,
        ssrc: layer as u32,
        numbers: Numbers {
            seq,
            time: (seq as u32).wrapping_mul(3_000),
            picture: Some(seq as u16 & PICTURE_MASK),
            base_picture: Some(seq as u8),
        },
        marker: true,
        is_start,
        height: None,
        level: None,
        rotation: None,
        recorded: None,
        payload: [1].into(),
    }
}

fn seq(stream: &mut Stream, wanted_layer: usize, packet: Packet) -> Option<u64> {
    stream
        .pass(ANN, wanted_layer, &packet, Instant::now())
        .map(|numbers| numbers.seq)
}

#[test]
fn the_old_layer_passes_until_the_new_one_has_a_key_frame() {
    let mut stream = Stream::default();
    assert_eq!(seq(&mut stream, 0, packet(0, 70_000, false)), None);
    assert_eq!(seq(&mut stream, 0, packet(0, 70_001, true)), Some(1));
    assert_eq!(seq(&mut stream, 2, packet(2, 9, false)), None);
    assert_eq!(seq(&mut stream, 2, packet(1, 5, true)), None);
    assert_eq!(seq(&mut stream, 2, packet(0, 70_002, false)), Some(2));
    assert_eq!(seq(&mut stream, 2, packet(2, 10, true)), Some(3));
    assert_eq!(seq(&mut stream, 2, packet(0, 70_003, true)), None);
    assert_eq!(seq(&mut stream, 2, packet(2, 8, false)), None);
}

#[test]
fn all_numbers_go_on_after_a_change_of_the_source() {
    let (mut stream, now) = (Stream::default(), Instant::now());
    stream.pass(ANN, 0, &packet(0, 32_767, true), now);
    let before = stream.pass(ANN, 0, &packet(0, 32_768, false), now).unwrap();
    let after = stream.pass(
        Source { seat: 2, ..ANN },
        0,
        &packet(0, 77, true),
        now + Duration::from_millis(100),
    );
    assert_eq!(
        after,
        Some(Numbers {
            seq: 3,
            time: before.time + 9_000,
            picture: Some(3),
            base_picture: Some(3)
        })
    );
}

#[test]
fn a_late_packet_fills_its_gap_and_padding_leaves_none() {
    let mut stream = Stream::default();
    for (number, expected) in [(10, 1), (12, 3), (11, 2)] {
        assert_eq!(seq(&mut stream, 0, packet(0, number, true)), Some(expected));
    }
    assert_eq!(
        seq(
            &mut stream,
            0,
            Packet {
                payload: [].into(),
                ..packet(0, 13, false)
            }
        ),
        None
    );
    assert_eq!(seq(&mut stream, 0, packet(0, 14, false)), Some(4));
}

#[test]
fn a_sender_cannot_make_the_seq_jump() {
    let mut stream = Stream::default();
    seq(&mut stream, 0, packet(0, 1, true));
    assert_eq!(seq(&mut stream, 0, packet(0, 30_000, false)), None);
    assert_eq!(seq(&mut stream, 0, packet(0, 60_000, true)), Some(2));
}

#[test]
fn nor_can_it_do_so_in_many_small_steps() {
    let (mut stream, now) = (Stream::default(), Instant::now());
    let mut pass = |seq, at| stream.pass(ANN, 0, &packet(0, seq, true), at).unwrap().seq;
    assert_eq!([0, 900, 1_800].map(|seq| pass(seq, now)), [1, 901, 902]);
    assert_eq!(pass(2_700, now + Duration::from_secs(1)), 1_802);
}
