use folkmoot_wire::proto::{Bump, Bumps};
use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn bumps_are_encoded_as_the_schema_says() {
    let group = GroupId::new(RegionId(1), Slot(2), [3; 11]);
    let head = Head {
        seq: 300,
        chain: vec![7; 200].into(),
        ..Head::default()
    };
    let cases = [(0, false), (200, true)];
    let encoded = cases.map(|(unread, named)| EncodedBump::new(&group, &head, unread, named));
    let decoded = cases.map(|(unread, mentioned)| Bump {
        group: group.to_bytes(),
        head: Some(head.clone()),
        unread,
        mentioned,
    });
    let one = server_frame::Body::Bump(decoded[0].clone());
    assert_eq!(bumps(&encoded[..1]), push(one));
    let both = server_frame::Body::Bumps(Bumps {
        bumps: decoded.into(),
    });
    assert_eq!(bumps(&encoded), push(both));
}
