use super::*;

#[test]
fn loopback_counts_only_without_another_address() {
    let addr = |text: &str| -> SocketAddr { text.parse().unwrap() };
    let (local, here, there) = (addr("127.0.1.1:1"), addr("192.0.2.1:1"), addr("[::9]:1"));
    assert_eq!(candidates(Some(local), &[]), [local]);
    assert_eq!(candidates(Some(local), &[there, here]), [there, here]);
    assert_eq!(candidates(Some(here), &[there, here, local]), [here, there]);
    assert_eq!(candidates(None, &[]), []);
}
