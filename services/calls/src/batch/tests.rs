use super::*;

fn address(port: u16) -> SocketAddr {
    ([127, 0, 0, 1], port).into()
}

#[test]
fn the_system_can_cut_a_batch_into_its_packets() {
    let (ours, theirs) = (address(1), address(2));
    let mut batch = Batch::of(ours, theirs, &[1; 3]);
    assert!(!batch.append(ours, theirs, &[2; 4]), "a longer one");
    assert!(!batch.append(ours, address(3), &[2; 3]), "another client");
    assert!(!batch.append(address(3), theirs, &[2; 3]), "another source");
    assert!(batch.append(ours, theirs, &[2; 3]));
    assert!(batch.append(ours, theirs, &[3; 2]));
    assert!(!batch.append(ours, theirs, &[4; 1]), "after a shorter one");
    let packets = Vec::from_iter(batch.bytes.chunks(batch.packet_bytes));
    assert_eq!(packets, [&[1, 1, 1][..], &[2, 2, 2], &[3, 3]]);
}

#[test]
fn a_batch_is_bounded() {
    let mut batch = Batch::of(address(1), address(2), &[0; 1_500]);
    while batch.append(address(1), address(2), &[0; 1_500]) {}
    assert_eq!(batch.bytes.len(), MOST_PACKETS * 1_500);
}
