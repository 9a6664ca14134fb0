use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use rustls::HandshakeKind;
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::*;
use crate::tls::{EdgeCertificate, Trust, https_server, web_client};

#[tokio::test]
async fn a_handshake_is_post_quantum_and_takes_one_round_trip() {
    let (now, life) = (UNIX_EPOCH.elapsed().unwrap(), Duration::from_hours(24));
    let edge = EdgeCertificate::self_signed(&["localhost".to_owned()], now, life).unwrap();
    let client = web_client(&Trust::Pinned(edge.fingerprint())).unwrap();
    let (near, far) = tokio::io::duplex(65_536);
    let (client, server) = tokio::join!(
        TlsConnector::from(Arc::new(client)).connect("localhost".try_into().unwrap(), near),
        TlsAcceptor::from(Arc::new(https_server(&edge).unwrap())).accept(far),
    );
    let ((_, client), _) = (client.unwrap().into_inner(), server.unwrap());
    let group = client.negotiated_key_exchange_group().unwrap();
    assert_eq!(group.name(), NamedGroup::X25519MLKEM768);
    assert_eq!(client.handshake_kind(), Some(HandshakeKind::Full));
}

#[test]
fn a_server_without_the_hybrid_can_answer_its_classical_part() {
    let client = X25519MlKem768.start().unwrap();
    let (group, share) = client.hybrid_component().unwrap();
    assert_eq!(group, NamedGroup::X25519);
    let server = X25519.start_and_complete(share).unwrap();
    let secret = client.complete_hybrid_component(&server.pub_key).unwrap();
    assert_eq!(secret.secret_bytes(), server.secret.secret_bytes());
}

#[test]
fn malformed_key_shares_are_refused() {
    // The last one has the length of a client's share, and coefficients that are out of range.
    for length in [0, 31, 32, 1_119, 1_121, 1_215, 1_217, 1_216] {
        let (share, client) = (vec![0xff; length], X25519MlKem768.start().unwrap());
        assert!(X25519MlKem768.start_and_complete(&share).is_err());
        assert!(client.complete(&share).is_err());
    }
}
