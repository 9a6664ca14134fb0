use bytes::Bytes;

#[test]
fn bytes_are_encoded_as_by_prost() {
    let values = [0, 1, 127, 128, 20_000].map(|length| Bytes::from(vec![7; length]));
    let (mut ours, mut prosts) = (Vec::new(), Vec::new());
    super::encoding::bytes::encode_repeated(240, &values, &mut ours);
    prost::encoding::bytes::encode_repeated(240, &values, &mut prosts);
    assert_eq!(ours, prosts);
}
