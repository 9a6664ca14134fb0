use std::sync::Arc;

use folkmoot_wire::proto::{ClaimGroupKey, MetaState, RegionRecord};
use prost::Message;

use super::*;

/// The first region, which has the directory, is in no jurisdiction. The second is in this one.
fn placement(jurisdiction: &str) -> Placement {
    let region = |id: u32, jurisdiction: &str| RegionRecord {
        id,
        name: format!("r{id}"),
        jurisdiction: jurisdiction.to_owned(),
        ..RegionRecord::default()
    };
    Placement::new(Arc::new(MetaState {
        regions: vec![region(1, ""), region(2, jurisdiction)],
        ..MetaState::default()
    }))
}

#[test]
fn the_directory_gets_only_hashes_once_any_region_has_a_jurisdiction() {
    let resolve = command::Op::ResolveUser(ResolveUser {
        realm: "secret issuer".to_owned(),
        subject: "secret subject".to_owned(),
        ..ResolveUser::default()
    });
    let claim = command::Op::ClaimGroupKey(ClaimGroupKey {
        key: "secret key".to_owned(),
        ..ClaimGroupKey::default()
    });
    for op in [resolve, claim] {
        // A node of the last release understands only the plain command.
        let plain = directory_command(&placement(""), op.clone()).unwrap();
        assert_eq!(plain, Command::for_shard(op.clone()));
        let hashed = directory_command(&placement("eu"), op).unwrap();
        assert!(!String::from_utf8_lossy(&hashed.encode_to_vec()).contains("secret"));
    }
}
