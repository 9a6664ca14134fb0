use std::collections::BTreeSet;
use std::sync::Arc;

use folkmoot_wire::{Code, GroupId, NodeId, ObjectId, RegionId, Slot, UserId, limits};

use super::{Cdn, CdnSecrets, PERIOD, is_worth_caching};

const NOW_MS: u64 = 1_800_000_000_000;

/// The first one signs.
struct Secrets(&'static [u8]);

impl CdnSecrets for Secrets {
    fn current(&self) -> [u8; 32] {
        [self.0[0]; 32]
    }

    fn valid_at(&self, _: u64) -> Vec<[u8; 32]> {
        self.0.iter().map(|byte| [*byte; 32]).collect()
    }
}

fn with_secrets(secrets: &'static [u8]) -> Cdn {
    Cdn::new("https://files.example.org/", Arc::new(Secrets(secrets)))
}

fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [2; 11])
}

fn file(number: u8) -> ObjectId {
    ObjectId::new(NodeId(1), [number; 16])
}

#[test]
fn readers_share_an_address_that_lasts_one_to_two_hours() {
    let cdn = with_secrets(&[1]);
    let mut paths = BTreeSet::new();
    for minute in 0..=60 {
        let now_ms = NOW_MS + minute * 60_000;
        let path = cdn.path(group(), file(1), now_ms);
        let (of, named, seconds) = cdn.check(&path, now_ms).unwrap();
        assert_eq!((of, named), (group(), file(1)));
        assert!((PERIOD..=2 * PERIOD).contains(&seconds));
        let late = cdn.check(&path, now_ms + seconds * 1_000);
        assert_eq!(late.unwrap_err().code, Code::Forbidden);
        paths.insert(path);
    }
    assert_eq!(paths.len(), 2);
}

#[test]
fn addresses_of_different_files_expire_at_different_times() {
    let cdn = with_secrets(&[1]);
    let paths = (0..20).map(|number| cdn.path(group(), file(number), NOW_MS));
    let ends = paths.map(|path| cdn.check(&path, NOW_MS).unwrap().2);
    assert!(ends.collect::<BTreeSet<_>>().len() > 10);
}

#[test]
fn an_address_is_valid_only_unchanged_and_with_a_known_secret() {
    let path = with_secrets(&[1]).path(group(), file(1), NOW_MS);
    assert!(with_secrets(&[2]).check(&path, NOW_MS).is_err());
    let cdn = with_secrets(&[2, 1]);
    assert!(cdn.check(&path, NOW_MS).is_ok());
    for (at, letter) in path.char_indices() {
        let mut altered = path.clone();
        altered.replace_range(at..=at, if letter == '9' { "8" } else { "9" });
        assert!(cdn.check(&altered, NOW_MS).is_err(), "{altered}");
        assert!(cdn.check(&path[..at], NOW_MS).is_err());
    }
}

#[test]
fn small_files_and_those_of_one_or_two_people_stay_at_the_nodes() {
    let [ann, bob] = [1, 2].map(|n| UserId::new(RegionId(1), Slot(1), [n; 11]));
    let size = limits::CDN_FILE_MIN;
    assert!(is_worth_caching(group(), size));
    assert!(!is_worth_caching(group(), size - 1));
    assert!(!is_worth_caching(GroupId::direct(&ann, &bob), size));
    assert!(!is_worth_caching(ann.self_group(), size));
}
