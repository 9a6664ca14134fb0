use super::*;

#[test]
fn each_port_is_free_and_returned_once() {
    let a = free().expect("a port");
    let b = free().expect("another");
    assert_ne!(a, b);
    assert!(TcpListener::bind(a).is_ok());
}

#[test]
fn a_port_in_use_is_skipped() {
    let udp = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let tcp = TcpListener::bind("127.0.0.1:0").expect("a port");
    for taken in [udp.local_addr(), tcp.local_addr()] {
        assert!(!reserve(taken.expect("bound")).expect("an answer"));
    }
}
