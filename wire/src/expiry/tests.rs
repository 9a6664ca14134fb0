use super::*;

#[test]
fn the_search_finds_every_boundary() {
    for (after, last) in [(0, 0), (0, 1), (3, 4), (3, 70), (9, 5)] {
        for boundary in after..=last.max(after) {
            let found = last_expired(after, last, |seq| match seq > after && seq <= last {
                true => Ok(seq <= boundary),
                false => Err(seq),
            });
            assert_eq!(found, Ok(boundary));
        }
    }
}
