use super::*;

fn movie(metadata: &[u8; 12]) -> Vec<u8> {
    [
        &b"\0\0\0\x08ftyp\0\0\0\x0cmdatfilm\0\0\0\x18moov\0\0\0\x10"[..],
        metadata,
    ]
    .concat()
}

#[tokio::test]
async fn a_movie_loses_its_place_wherever_a_piece_begins() {
    let (taken, sent) = (movie(b"udta+52+013/"), movie(b"free\0\0\0\0\0\0\0\0"));
    let source = Source {
        path: PathBuf::new(),
        size: taken.len() as u64,
        start: taken.into(),
        blanked: Vec::new(),
    };
    let source = source.without_location().await.expect("read");
    for offset in 0..sent.len() {
        assert_eq!(
            source.read(offset as u64, 100).await.expect("read"),
            sent[offset..]
        );
    }
}
