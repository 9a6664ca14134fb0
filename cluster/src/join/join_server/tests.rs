use std::sync::Arc;

use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{MetaState, RegionRecord};
use folkmoot_wire::version;

use super::check_version;

#[test]
fn an_older_build_cannot_join_a_cluster_with_a_jurisdiction() {
    let admits = |jurisdiction: &str, apply_version| {
        let state = MetaState {
            regions: vec![RegionRecord {
                jurisdiction: jurisdiction.into(),
                ..RegionRecord::default()
            }],
            ..MetaState::default()
        };
        check_version(&Placement::new(Arc::new(state)), apply_version).is_ok()
    };
    assert!(admits("", 0));
    assert!(!admits("eu", 0));
    assert!(admits("eu", version::APPLY));
}
