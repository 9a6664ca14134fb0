use super::*;
use crate::config::Layers;

fn combine(own: &[(&'static str, &str)], shared: &[(&str, &str)]) -> Combined {
    let flags = own.iter().map(|&(key, text)| (key, text.into())).collect();
    let own = Config::load(Layers {
        flags,
        ..Layers::default()
    });
    let shared = shared.iter().map(|&(key, text)| (key.into(), text.into()));
    own.unwrap().with_shared(&shared.collect(), |config| {
        anyhow::ensure!(config.text("jwt_public_key") != "wrong", "no key");
        Ok(())
    })
}

#[test]
fn a_node_overrides_shared_values_also_with_the_default() {
    let shared = [("sends_per_second", "5"), ("sends_burst", "7")];
    let config = combine(&[("sends_per_second", "100")], &shared).config;
    assert_eq!(config.user_limits().unwrap().sends, (100, 7));
}

#[test]
fn an_unusable_value_costs_only_its_group() {
    let shared = [
        ("apns_team", "alone"),
        ("find_users", "off"),
        ("listen", "0.0.0.0:1"),
        ("newer_key", "1"),
    ];
    let combined = combine(&[], &shared);
    assert!(
        combined
            .unusable
            .keys()
            .eq(["apns_team", "listen", "newer_key"])
    );
    let config = combined.for_start().unwrap();
    assert_eq!(config.text("find_users"), "off");
    assert!(!config.is_set("apns_team") && !config.is_set("listen"));
}

#[test]
fn a_node_does_not_start_without_the_shared_token_keys_or_bucket() {
    for value in [("jwt_public_key", "wrong"), ("s3_bucket", "without a key")] {
        assert!(combine(&[], &[value]).for_start().is_err(), "{value:?}");
        assert!(combine(&[], &[value]).unusable.contains_key(value.0));
    }
    let overridden = combine(&[("jwt_public_key", "own")], &[("jwt_public_key", "wrong")]);
    assert!(overridden.for_start().is_ok());
}

#[test]
fn a_kit_has_the_shared_bucket_and_overrides_no_shared_secret() {
    let shared = [
        ("s3_bucket", "files"),
        ("s3_credentials", "role"),
        ("jwt_secret", "x"),
    ];
    let kit = combine(&[], &shared).config.portable();
    assert!(kit.keys().eq(["s3_bucket", "s3_credentials"]));
}

#[test]
fn all_names_are_keys_and_none_is_a_path() {
    assert!(names().all(|name| !key(name).unwrap().path));
}
