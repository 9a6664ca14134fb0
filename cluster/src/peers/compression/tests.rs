//! Compressed streams return the same frames, and hostile bytes do no harm.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_transport::TransportError;
use folkmoot_wire::limits;
use proptest::prelude::*;

use crate::peers::compression::{Compressor, Decompressor, STEP};

fn decompressor() -> Decompressor {
    Decompressor::new(limits::NODE_FRAME_MAX).expect("a decompressor")
}

fn all(decompressor: &mut Decompressor, packed: Bytes) -> Vec<Bytes> {
    decompressor.push(packed);
    let mut frames = Vec::new();
    while let Some(frame) = decompressor.next().expect("frames") {
        frames.push(frame);
    }
    frames
}

fn sends() -> impl Strategy<Value = Vec<Vec<Bytes>>> {
    let byte = prop_oneof![3 => 0..4u8, 1 => any::<u8>()];
    let frame = proptest::collection::vec(byte, 0..3_000).prop_map(Bytes::from);
    proptest::collection::vec(proptest::collection::vec(frame, 0..5), 0..8)
}

proptest! {
    #[test]
    fn what_is_packed_comes_out_as_it_was_however_it_is_cut(
        sends in sends(),
        cut in 1..2_000usize,
    ) {
        let mut compressor = Compressor::new().expect("a compressor");
        let mut decompressor = decompressor();
        for frames in sends {
            let packed = compressor.pack(&frames).expect("packs");
            let mut got = Vec::new();
            for piece in packed.chunks(cut) {
                got.extend(all(&mut decompressor, Bytes::copy_from_slice(piece)));
            }
            // Nothing is left after a complete send.
            prop_assert_eq!(got, frames);
            prop_assert!(decompressor.between_frames());
        }
    }

    #[test]
    fn bytes_of_any_kind_neither_panic_nor_grow(
        pieces in proptest::collection::vec(proptest::collection::vec(any::<u8>(), 0..200), 0..6),
        honest in any::<bool>(),
    ) {
        let mut decompressor = decompressor();
        if honest {
            // Random bytes follow a valid start: otherwise the decoder would refuse all of them
            // because of the magic number.
            let mut compressor = Compressor::new().expect("a compressor");
            let start = compressor.pack(&[Bytes::from_static(b"hello")]).expect("packs");
            prop_assert_eq!(all(&mut decompressor, start), [Bytes::from_static(b"hello")]);
        }
        'stream: for piece in pieces {
            decompressor.push(piece.into());
            loop {
                match decompressor.next() {
                    Ok(Some(frame)) => prop_assert!(frame.len() <= limits::NODE_FRAME_MAX),
                    Ok(None) => break,
                    Err(_) => break 'stream,
                }
            }
        }
    }
}

#[test]
fn what_repeats_costs_little() {
    let mut compressor = Compressor::new().expect("a compressor");
    let frame: Bytes = (0..200u8).map(|n| n.wrapping_mul(167) ^ 0x5a).collect();
    let first = compressor
        .pack(std::slice::from_ref(&frame))
        .expect("packs");
    let again = compressor
        .pack(std::slice::from_ref(&frame))
        .expect("packs");
    assert!(first.len() >= 200, "{}", first.len());
    assert!(again.len() < 20, "{}", again.len());
}

/// A few bytes that decompress to gigabytes. The receiver decompresses one frame at a time, and
/// only the length of a frame that is too long.
#[test]
fn a_bomb_is_unpacked_no_further_than_it_is_asked_for() {
    let mut compressor = Compressor::new().expect("a compressor");
    let zeros = Bytes::from(vec![0; 1024 * 1024]);
    let bomb = compressor.pack(&vec![zeros; 64]).expect("packs");
    assert!(bomb.len() < 64 * 1024, "{}", bomb.len());
    let mut decompressor = decompressor();
    decompressor.push(bomb);
    for _ in 0..64 {
        let frame = decompressor.next().expect("unpacks").expect("a frame");
        assert_eq!(frame.len(), 1024 * 1024);
        assert!(decompressor.plain.len() <= STEP);
    }
    assert_eq!(decompressor.next(), Ok(None));

    let mut compressor = Compressor::new().expect("a compressor");
    let long = Bytes::from(vec![0; 64 * 1024]);
    let packed = compressor.pack(&[long]).expect("packs");
    let mut small = Decompressor::new(1_000).expect("a decompressor");
    small.push(packed);
    assert_eq!(
        small.next(),
        Err(TransportError::FrameTooLarge {
            len: 64 * 1024,
            max: 1_000
        })
    );
    assert!(small.plain.len() <= STEP);
}

#[test]
fn a_window_larger_than_agreed_is_refused() {
    let mut context = zstd_safe::CCtx::create();
    context
        .set_parameter(zstd_safe::CParameter::WindowLog(
            limits::PACK_WINDOW_LOG + 3,
        ))
        .expect("sets");
    let plain = vec![7; 4 << limits::PACK_WINDOW_LOG];
    let mut packed = Vec::with_capacity(zstd_safe::compress_bound(plain.len()));
    let mut input = zstd_safe::InBuffer::around(&plain);
    let mut output = zstd_safe::OutBuffer::around(&mut packed);
    let flush = zstd_safe::zstd_sys::ZSTD_EndDirective::ZSTD_e_flush;
    context
        .compress_stream2(&mut output, &mut input, flush)
        .expect("packs");
    let mut decompressor = decompressor();
    decompressor.push(packed.into());
    assert_matches!(decompressor.next(), Err(TransportError::Protocol { .. }));
}
