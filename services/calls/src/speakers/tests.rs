use super::*;
use crate::media::Track;

fn voice(seat: u64) -> Source {
    Source {
        seat,
        track: Track::Microphone,
    }
}

#[test]
fn the_loudest_come_first_and_then_who_spoke_last() {
    let (mut speakers, start) = (Speakers::default(), Instant::now());
    let now = start + PAUSE * 3;
    for (seat, level, at) in [
        (1, -127, start),
        (2, -10, start),
        (3, -40, start + PAUSE),
        (4, -40, now),
        (5, -20, now),
        (6, -18, now),
    ] {
        speakers.hear(voice(seat), Some(level), at);
    }
    // The sixth is louder than the fifth, but not by enough.
    assert_eq!(speakers.rank(|_| true, now), [5, 6, 4, 3, 2, 1].map(voice));
    assert_eq!(
        speakers.rank(|source| source.seat != 5, now),
        [6, 4, 3, 2, 1].map(voice)
    );
    assert_eq!(
        speakers.speaking(now).collect::<Vec<_>>(),
        [6, 4].map(voice)
    );
}

#[test]
fn only_the_beginning_of_speech_is_news() {
    let (mut speakers, now) = (Speakers::default(), Instant::now());
    assert_eq!(
        [-90, -90, -30, -30, -90].map(|level| speakers.hear(voice(1), Some(level), now)),
        [true, false, true, false, false]
    );
}

#[test]
fn one_sender_too_many_waits_for_a_turn() {
    let mut turns = [false; 4];
    for (wanted, expected) in [
        ([false, true, true, true], [false, true, true, false]),
        ([true, true, true, true], [false, true, true, false]),
        ([true, false, true, true], [true, false, true, false]),
    ] {
        give_turns(
            &mut wanted.into_iter().zip(&mut turns).collect::<Vec<_>>(),
            2,
        );
        assert_eq!(turns, expected);
    }
}
