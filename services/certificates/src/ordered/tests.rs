use super::*;

#[test]
fn a_certificate_with_weeks_left_never_gives_way_to_one_with_fewer_names() {
    let names = |text: &str| Vec::from_iter(text.split(' ').map(str::to_owned));
    let plan = Plan {
        directory: "https://ca.test/".to_owned(),
        names: names("chat console n1 n2"),
    };
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let mut params = rcgen::CertificateParams::new(names("chat console")).unwrap();
    params.not_before = rcgen::date_time_ymd(1970, 1, 1);
    params.not_after = rcgen::date_time_ymd(1970, 4, 1);
    let issued = Issued {
        chain: params.self_signed(&key).unwrap().pem(),
        key: Zeroizing::new(key.serialize_pem()),
    };
    let held = tempfile::tempdir().unwrap();
    let kept = AcmeCertificate::keep(&Folder::new(held.path()), &plan, issued).unwrap();
    assert_eq!(kept.missing(&plan.names), ["n1", "n2"]);
    for (passed, day, gives_way) in [
        ("chat console", 10, false),
        ("chat console n1", 10, true),
        ("chat n1 n2", 10, false),
        ("chat console", 61, true),
        ("chat", 61, false),
        ("chat", 81, true),
    ] {
        let now = Duration::from_secs(day * 24 * 3600);
        let is_due = now >= kept.validity.renewal(None);
        let answer = kept.should_yield_to(&names(passed), &plan, is_due, now);
        assert_eq!(answer, gives_way, "{passed} on day {day}");
    }
}
