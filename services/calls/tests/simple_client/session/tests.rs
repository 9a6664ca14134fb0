use super::*;

#[test]
fn a_jump_of_seq_is_a_break_and_a_loss_is_none() {
    for track in [Track::Microphone, Track::Camera] {
        let packet = |mark, seq, frame: u16| Last {
            origin: (mark, track, 0),
            seq,
            time: u32::from(frame) * track.clock_rate() / 50,
            picture: track.is_picture().then_some(frame),
        };
        let follows = |mark, seq, frame| packet(mark, seq, frame).follows(packet(1, 50, 10), true);
        assert!(follows(2, 51, 11) && follows(2, 53, 13) && follows(1, 48, 8));
        assert!(!follows(2, 53, 11) && !follows(2, 50, 11) && !follows(2, 7, 11));
    }
}
