use super::*;

#[test]
fn sizes_and_lists_read_well() {
    let sizes = [0, 999, 1_250_000, 31_400_000_000].map(size);
    assert_eq!(sizes, ["0 bytes", "999 bytes", "1.2 MB", "31 GB"]);
    let names = ["a", "b", "c"].map(str::to_owned);
    assert_eq!(listed(&names), "a, b and c");
    assert_eq!(listed(&names[..1]), "a");
}
