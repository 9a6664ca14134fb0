use super::*;
use crate::media::Track;

fn filled(places: &mut [Place], track: Track, seats: &[u64], partners: &[Place]) -> Vec<u64> {
    let wanted: Vec<_> = seats
        .iter()
        .map(|&seat| (Source { seat, track }, 0))
        .collect();
    fill(places, &wanted, partners);
    places
        .iter()
        .map(|place| place.source.map_or(0, |source| source.seat))
        .collect()
}

fn three() -> [Place; 3] {
    ["a", "b", "c"].map(|mid| Place::new(mid.into()))
}

#[test]
fn a_source_keeps_its_place() {
    let mut places = three();
    assert_eq!(
        filled(&mut places, Track::Camera, &[1, 2, 3], &[]),
        [1, 2, 3]
    );
    assert_eq!(
        filled(&mut places, Track::Camera, &[4, 3, 1], &[]),
        [1, 4, 3]
    );
    assert_eq!(filled(&mut places, Track::Camera, &[3], &[]), [0, 0, 3]);
}

#[test]
fn a_voice_goes_beside_its_picture() {
    let mut pictures = three();
    filled(&mut pictures, Track::Camera, &[1, 2], &[]);
    assert_eq!(
        filled(&mut three(), Track::Microphone, &[9, 2], &pictures),
        [0, 2, 9]
    );
}
