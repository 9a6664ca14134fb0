use super::*;

fn options(args: &[&str]) -> anyhow::Result<Options> {
    let args = std::iter::once("demo").chain(args.iter().copied());
    Options::of(&command().try_get_matches_from(args)?)
}

#[test]
fn the_default_is_the_built_in_log() {
    let options = options(&[]).expect("defaults");
    assert_eq!(
        (options.regions, options.per_region, options.wan),
        (3, 1, 1.0)
    );
    let logs = options.logs().expect("a log");
    assert_eq!((logs.len(), logs[0].name.as_str()), (1, "2010-03-08"));
    assert!(logs[0].lines > 1_000 && logs[0].script.steps.len() > 1_000);
    assert!(options.members.is_none() && Options::lines().len() > 500);
}

#[test]
fn files_with_equal_names_become_groups_with_different_names() {
    let folder = tempfile::tempdir().expect("a folder");
    let (a, b) = (folder.path().join("x.txt"), folder.path().join("x.log"));
    for path in [&a, &b] {
        std::fs::write(path, "[11:11] <a> b\n").expect("written");
    }
    let (a, b) = (a.display().to_string(), b.display().to_string());
    let options = options(&["--headless", "--replay", &a, &b, "--exit"]).expect("options");
    let names: Vec<String> = options
        .logs()
        .expect("logs")
        .into_iter()
        .map(|log| log.name)
        .collect();
    assert_eq!(names, ["x", "x-2"]);
}

#[test]
fn invalid_options_are_refused() {
    for args in [
        &["--regions", "0"][..],
        &["--regions", "9"],
        &["--wan", "-1"],
        &["--wan", "NaN"],
        &["--export", "x"],
        &["--replay"],
        &["--members", "0"],
        &["--members", "1000001"],
    ] {
        assert!(options(args).is_err(), "{args:?}");
    }
}

#[test]
fn the_flags_of_a_node_are_passed_on_unchanged() {
    let args = [
        "demo",
        "--as-node",
        "7",
        "--",
        "start",
        "--data=x",
        "--regions=y",
    ];
    let matches = command().try_get_matches_from(args).expect("flags");
    let node: Vec<&String> = matches.get_many("node").expect("a node").collect();
    assert_eq!(node, ["start", "--data=x", "--regions=y"]);
}
