use super::*;

#[test]
fn a_duration_has_the_unit_that_people_would_choose() {
    let texts = [0, 90, 170, 28_790, 900_000].map(|s| rounded(Duration::from_secs(s)));
    assert_eq!(texts, ["0 s", "90 s", "3 min", "8 h", "10 days"]);
}
