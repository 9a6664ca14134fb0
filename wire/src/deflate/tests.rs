use bytes::Bytes;
use prost::Message;

use super::{blocks, inflate};
use crate::proto::{ServerFrame, server_frame};
use crate::{Code, limits};

fn deflate(id: u64, frame: Bytes) -> Bytes {
    super::deflate(id, frame, |body| Some(blocks(body)))
}

#[test]
fn answers_to_different_requests_share_their_blocks() {
    let frame = |id| {
        let body = Some(server_frame::Body::Deflated(vec![b'a'; 5_000].into()));
        Bytes::from(ServerFrame { id, body }.encode_to_vec())
    };
    let shared = blocks(&frame(0));
    for id in [0, 1, 300, u64::MAX] {
        let deflated = super::deflate(id, frame(id), |_| Some(shared.clone()));
        assert!(deflated.len() < 100);
        assert_eq!(inflate(deflated).unwrap(), frame(id));
    }
}

#[test]
fn the_largest_frame_shrinks_and_returns() {
    let frame = Bytes::from(vec![b'a'; limits::CLIENT_FRAME_MAX]);
    let deflated = deflate(7, frame.clone());
    assert!(deflated.len() < 2_000);
    assert_eq!(ServerFrame::decode(deflated.clone()).unwrap().id, 7);
    assert_eq!(inflate(deflated).unwrap(), frame);
}

#[test]
fn a_frame_that_would_grow_stays_plain() {
    let frame = ServerFrame { id: 7, body: None };
    let frame = Bytes::from(frame.encode_to_vec());
    assert_eq!(deflate(7, frame.clone()), frame);
    assert_eq!(inflate(frame.clone()).unwrap(), frame);
}

#[test]
fn inflation_stops_at_the_size_of_a_frame() {
    let bomb = deflate(7, vec![0; limits::CLIENT_FRAME_MAX + 1].into());
    assert_eq!(inflate(bomb).unwrap_err().code, Code::MalformedFrame);
}

#[test]
fn damaged_data_is_refused() {
    let mut damaged = deflate(7, vec![b'a'; 5_000].into()).to_vec();
    *damaged.last_mut().unwrap() ^= 1;
    let empty = ServerFrame {
        id: 7,
        body: Some(server_frame::Body::Deflated(Bytes::new())),
    };
    for frame in [damaged, empty.encode_to_vec()] {
        let fault = inflate(frame.into()).unwrap_err();
        assert_eq!(fault.code, Code::MalformedFrame);
    }
}
