use super::*;

#[test]
fn half_a_pair_is_replaced_wherever_a_chunk_ends() {
    for before in CHUNK - 60..CHUNK + 2 {
        let padding = "x".repeat(before);
        let json = format!(r#""{padding}\ud83d \ud83d\ude00 \\ud83d \ude00\ud83d""#);
        let mut file = json.as_bytes();
        let text: String = serde_json::from_reader(WholePairs::new(&mut file)).unwrap();
        assert_eq!(&text[before..], "\u{fffd} 😀 \\ud83d \u{fffd}\u{fffd}");
    }
}
