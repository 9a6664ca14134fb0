use folkmoot_wire::proto::{JoinToken, RegionRecord};

use super::*;

#[test]
fn a_new_region_needs_a_token_with_its_name_except_during_the_setup() {
    let region = |name: &str, heir| RegionRecord {
        name: name.into(),
        heir,
        ..RegionRecord::default()
    };
    let token = |region: &str, used| JoinToken {
        region: region.into(),
        used,
        expires_ms: 2 * SETUP_MS,
        ..JoinToken::default()
    };
    let state = MetaState {
        regions: vec![region("eu", 0), region("closed", 1)],
        tokens: vec![token("", false), token("us", false), token("closed", true)],
        ..MetaState::default()
    };
    let allowed = |now_ms| {
        let mut names = vec!["eu", "us", "ue", "local", "closed"];
        names.retain(|name| check_consent(&state, name, now_ms).is_ok());
        names
    };
    assert_eq!(allowed(0), ["eu", "us", "ue"]);
    assert_eq!(allowed(SETUP_MS), ["eu", "us"]);
    assert_eq!(allowed(2 * SETUP_MS), ["eu"]);
}
