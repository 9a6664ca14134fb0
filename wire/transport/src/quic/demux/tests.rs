use super::keep_quic;

#[test]
fn joined_datagrams_are_sorted_one_by_one() {
    let (rtp, short, stun, long, last) = ([0x80, 1], [0x41, 2], [0, 3], [0xc3, 4], [0x7f]);
    let mut joined = [&rtp[..], &short[..], &stun[..], &long[..], &last[..]].concat();
    let mut others = Vec::new();
    let kept = keep_quic(&mut joined, 2, |datagram| others.push(datagram.to_vec()));
    assert_eq!(joined[..kept], [0x41, 2, 0xc3, 4, 0x7f]);
    assert_eq!(others, [rtp, stun]);
    assert_eq!(keep_quic(&mut [], 0, |_| panic!("no datagram")), 0);
}
