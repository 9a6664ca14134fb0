use folkmoot_replication::meta::creators::is_setting_paused;
use folkmoot_replication::meta::shared_config::Values;
use folkmoot_wire::proto::{Creator, MetaState, SettingCreator};

use super::set_place_of_files;

#[test]
fn a_former_owners_bucket_stays_paused_only_if_the_restored_cluster_uses_it() {
    let of_former_owner = |name: &str| SettingCreator {
        name: name.to_owned(),
        by: Some(Creator {
            user: "bob".into(),
            ..Creator::default()
        }),
    };
    let bucket = Values::from([("s3_bucket".to_owned(), "files".to_owned())]);
    for (place, is_shared, is_paused) in [
        (bucket.clone(), true, true),
        (bucket, false, false),
        (Values::new(), true, false),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let mut meta = MetaState {
            setting_creators: vec![of_former_owner("s3_bucket"), of_former_owner("ledger_url")],
            ..MetaState::default()
        };
        set_place_of_files(&folder.path().join("store"), &mut meta, place, is_shared).unwrap();
        assert_eq!(is_setting_paused(&meta, "s3_bucket"), is_paused);
        assert!(is_setting_paused(&meta, "ledger_url"));
    }
}
