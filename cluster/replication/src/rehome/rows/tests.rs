use super::{PAGE_BYTES, Row, fit};

#[test]
fn large_rows_fill_a_command_early() {
    for (size, most, expected) in [
        (1, 9, (false, 5)),
        (1, 4, (true, 4)),
        (PAGE_BYTES / 2, 9, (true, 2)),
    ] {
        let row = Row {
            key: vec![0_u8; size].into(),
            ..Row::default()
        };
        let mut rows = vec![row; 5];
        assert_eq!((fit(&mut rows, most), rows.len()), expected);
    }
}
