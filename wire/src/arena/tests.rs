use super::*;

#[test]
fn values_of_any_size_keep_their_content() {
    let mut arena = Arena::default();
    let lengths = [0, 1, 300, CHUNK / 4, CHUNK / 4 + 1, 3 * CHUNK].repeat(9);
    let values = (0..).zip(lengths).map(|(byte, length)| vec![byte; length]);
    let make = |value: Vec<u8>| {
        let written = arena.write(|bytes| bytes.extend(&value));
        (written, arena.copy(&value), value)
    };
    for (written, copied, value) in values.map(make).collect::<Vec<_>>() {
        assert_eq!((&written[..], &copied[..]), (&value[..], &value[..]));
    }
}
