use std::time::Duration;

use folkmoot_data_folder::Folder;

use super::{DAY, EVERY, Options, current, keep, new_error};

const HOST: &str = "chat.example.org";
const NOW: Duration = Duration::from_secs(1_700_000_000);

fn folder() -> (tempfile::TempDir, Folder) {
    let held = tempfile::tempdir().expect("a folder");
    let folder = Folder::new(held.path());
    (held, folder)
}

#[test]
fn a_self_signed_certificate_is_kept_and_renewed_before_it_expires() {
    let (_held, folder) = folder();
    let options = Options::default();
    let first = current(&folder, &options, HOST, NOW).expect("made");
    let later = current(&folder, &options, HOST, NOW + 8 * DAY).expect("kept");
    assert_eq!(first.fingerprint(), later.fingerprint());
    let renewed = current(&folder, &options, HOST, NOW + 10 * DAY).expect("renewed");
    assert_ne!(first.fingerprint(), renewed.fingerprint());
    assert!(renewed.ends().expect("a date") > NOW + 20 * DAY);
}

#[test]
fn a_damaged_self_signed_certificate_is_replaced() {
    let (held, folder) = folder();
    let options = Options::default();
    let first = current(&folder, &options, HOST, NOW).expect("made");
    std::fs::write(held.path().join("edge.crt"), "").expect("written");
    let second = current(&folder, &options, HOST, NOW).expect("made again");
    assert_ne!(first.fingerprint(), second.fingerprint());
    let kept = current(&folder, &options, HOST, NOW).expect("kept");
    assert_eq!(second.fingerprint(), kept.fingerprint());
}

#[tokio::test(start_paused = true)]
async fn a_changed_file_replaces_the_configured_certificate() {
    let (held, made) = folder();
    let (other, made_later) = folder();
    let path = |name: &str| Some(held.path().join(name).display().to_string());
    let options = Options {
        certificate: path("edge.crt"),
        certificate_key: path("edge.key"),
        ..Options::default()
    };
    let own = Options::default();
    current(&made, &own, HOST, NOW).expect("made");
    let later = current(&made_later, &own, HOST, NOW).expect("made");
    let served = current(&made, &options, HOST, NOW).expect("read");
    assert_ne!(served.fingerprint(), later.fingerprint());
    let keeping = tokio::spawn(keep(served.clone(), made, options, HOST.into(), || NOW));
    // The file of the key still contains the old one.
    let copy = |name: &str| std::fs::copy(other.path().join(name), held.path().join(name));
    let before = served.fingerprint();
    copy("edge.crt").expect("copied");
    tokio::time::sleep(EVERY * 2).await;
    assert_eq!(served.fingerprint(), before);
    copy("edge.key").expect("copied");
    tokio::time::sleep(EVERY * 2).await;
    assert_eq!(served.fingerprint(), later.fingerprint());
    keeping.abort();
}

#[test]
fn an_error_is_reported_once_and_again_after_a_success() {
    let (missing, damaged) = (anyhow::anyhow!("missing"), anyhow::anyhow!("damaged"));
    let mut last = None;
    for (error, reported) in [
        (Some(&missing), Some("missing")),
        (Some(&missing), None),
        (None, None),
        (Some(&missing), Some("missing")),
        (Some(&damaged), Some("damaged")),
    ] {
        assert_eq!(new_error(&mut last, error).as_deref(), reported);
    }
}

#[test]
fn a_self_signed_certificate_is_valid_for_the_advertised_host() {
    use rustls::client::verify_server_name;
    use rustls::pki_types::ServerName;
    use rustls::server::ParsedCertificate;
    let (_held, folder) = folder();
    let made = current(&folder, &Options::default(), HOST, NOW).expect("made");
    let der = made.certificate();
    let certificate = ParsedCertificate::try_from(&der).expect("a certificate");
    for (name, is_valid) in [(HOST, true), ("127.0.0.1", true), ("example.org", false)] {
        let name = ServerName::try_from(name).expect("a name");
        assert_eq!(
            verify_server_name(&certificate, &name).is_ok(),
            is_valid,
            "{name:?}"
        );
    }
}
