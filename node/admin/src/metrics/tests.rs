use super::*;

#[test]
fn series_of_a_replica_that_left_disappear_and_a_new_one_counts_from_zero() {
    let first = scrape(|| {
        gauge!(SHARD_LEADS, "shard" => "1").set(1.0);
        counter!(SHARD_LEADERS, "shard" => "2").absolute(900);
    });
    assert!(
        first.contains(r#"folkmoot_shard_leads{shard="1"} 1"#),
        "{first}"
    );
    let later = scrape(|| counter!(SHARD_LEADERS, "shard" => "2").absolute(3));
    assert!(!later.contains(SHARD_LEADS), "{later}");
    let counted = r#"folkmoot_shard_leader_changes_total{shard="2"} 3"#;
    assert!(later.contains(counted), "{later}");
}

#[test]
fn a_scrape_describes_the_metrics_that_have_a_series_and_no_others() {
    let mut text = scrape(|| {
        catalog::describe();
        gauge!(ACTIVE_GROUPS).set(1.0);
        counter!(REQUESTS).absolute(1);
    });
    histograms::append(&mut text, &EdgeStats::default());
    let described = catalog::all()
        .filter(|metric| text.contains(&format!("# HELP {} {}\n", metric.name, metric.help)));
    let times = [catalog::COMMIT_TIMES, catalog::DELIVERY_TIMES];
    assert_eq!(
        Vec::from_iter(described.map(|metric| metric.name)),
        [ACTIVE_GROUPS, times[0], times[1], REQUESTS]
    );
}
