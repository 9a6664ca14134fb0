use super::*;

fn parse(text: &str) -> Reports {
    Reports::parse(&hex::decode(text.replace(' ', "")).unwrap(), Instant::now())
}

#[test]
fn all_requests_of_a_datagram_are_read() {
    let reports = parse(concat!(
        "80c90001 00000001",
        "80cc0002 00000001 41424344",
        "81cd0003 00000001 00000007 ffff0002",
        "81ce0002 00000001 00000008",
        "84ce0004 00000001 00000000 00000009 01000000",
        "8fce0005 00000001 00000000 52454d42 0105e848 00000007",
        "81ce0002 00000001",
    ));
    let expected = [
        Feedback::Missing {
            ssrc: 7,
            seq: 0xffff,
        },
        Feedback::Missing { ssrc: 7, seq: 1 },
        Feedback::NeedsKeyFrame { ssrc: 8 },
        Feedback::NeedsKeyFrame { ssrc: 9 },
        Feedback::Bandwidth(250_000),
    ];
    assert_eq!(reports.feedback, expected);
    assert!(!reports.is_from_sender);
    assert!(parse(&format!("80c80006{}", "00000001".repeat(6))).is_from_sender);
}

#[test]
fn arrivals_are_read_across_a_rollover_and_without_the_padding() {
    let reports = parse("afcd0006 00000001 00000007 ffff0003 00000100 d20004ff f8000003");
    let expected = [(0xffff, Some(65_000)), (0, None), (1, Some(63_000))];
    let expected = expected.map(|(transport_seq, micros)| Feedback::Arrival {
        transport_seq,
        micros: micros.map(|micros| BEFORE_ZERO.as_micros() as i64 + micros),
    });
    assert_eq!(reports.feedback, expected);
}

#[test]
fn a_small_datagram_cannot_cause_much_work() {
    let all_lost = "8fcd0005 00000001 00000007 00003ffe 00000100 1fff1fff";
    assert_eq!(parse(&all_lost.repeat(50)).feedback.len(), ITEMS);
}
