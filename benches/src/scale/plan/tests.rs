use super::{Costs, NODES_MAX, SESSIONS, plan, read_costs};
use crate::costs::App;

#[test]
fn the_machines_carry_the_plan_until_a_cluster_has_too_few_nodes() {
    let costs = read_costs(None).expect("the costs of the repository");
    for messages in [1.0, 12_000.0, 240_000.0, 3_200_000.0] {
        let plan = plan(messages, SESSIONS, &costs);
        assert!(plan.limits[0].messages_per_s > messages, "{plan:?}");
    }
    let largest = plan(100e6, SESSIONS, &costs);
    assert_eq!(
        (largest.regions * largest.nodes_per_region) as usize,
        NODES_MAX
    );
    assert!(largest.limits[0].messages_per_s < 100e6, "{largest:?}");
}

#[test]
fn a_dearer_commit_needs_more_cores() {
    let costs = read_costs(None).expect("the costs of the repository");
    let commit = costs.commit + 5_000.0;
    let [cheap, dear] =
        [costs, Costs { commit, ..costs }].map(|costs| plan(240_000.0, SESSIONS, &costs));
    assert!(dear.cores > cheap.cores, "{cheap:?} {dear:?}");
}

#[test]
fn the_requests_of_the_app_count_if_the_costs_have_them() {
    let old = r#"{"commit":260,"hop":10,"notice":0,"delivery":60,"read_mark":120,"sign_in":4800}"#;
    let old: Costs = serde_json::from_str(old).expect("costs without the app");
    let mut app = App::default();
    app.small.requests = 320.0;
    (app.small.arrival, app.small.reconnect) = (3_000.0, 1_000.0);
    let app = Some(app);
    let [without, with] =
        [old, Costs { app, ..old }].map(|costs| plan(1.0, SESSIONS, &costs).micros_per_message);
    // Reader, sender and 0.6 others ask, and a session begins for every fortieth message.
    assert!((with - without - 2.6 * 320.0 - 100.0).abs() < 1e-6);
}

#[test]
fn a_billion_users_need_nodes_with_more_sessions() {
    let costs = read_costs(None).expect("the costs of the repository");
    let [small, large] = [SESSIONS, 400_000].map(|sessions| plan(18e6, sessions, &costs));
    assert!(small.limits[0].messages_per_s < 18e6, "{small:?}");
    assert!(large.limits[0].messages_per_s > 18e6, "{large:?}");
}
