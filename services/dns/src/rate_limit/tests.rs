use super::*;

#[test]
fn a_flood_from_one_network_gets_few_answers_and_stops_no_other() {
    let mut limiter = AnswerLimit::default();
    let mut count = |address: &str, second, wanted| {
        let address = address.parse().unwrap();
        let verdicts = (0..ANSWERS + 800).map(|_| limiter.query(address, second));
        verdicts.filter(|verdict| *verdict == wanted).count() as u64
    };
    assert_eq!(count("198.51.100.7", 1, Verdict::Answer), ANSWERS);
    assert_eq!(count("198.51.100.8", 1, Verdict::Answer), 0);
    assert_eq!(count("203.0.113.1", 1, Verdict::UseTcp), 400);
    assert_eq!(count("198.51.100.7", 2, Verdict::Answer), ANSWERS);
}
