//! A region is cut off while people sign in and out, and while somebody disables one of them.

use folkmoot_demo::wan::Wan;

use super::super::far::{AP, EU, REGIONS, cluster};
use super::super::node::Cluster;
use super::super::people::runtime;
use super::*;

/// Multiplies the simulated delays.
const SCALE: f64 = 0.1;

/// Repeats a request while a part of the cluster is unreachable.
async fn patiently(mut request: impl AsyncFnMut() -> (u16, Value)) -> (u16, Value) {
    let answered = async {
        loop {
            match request().await {
                (503, _) => tokio::time::sleep(std::time::Duration::from_millis(100)).await,
                answer => return answer,
            }
        }
    };
    timeout(PATIENCE, answered).await.expect("an answer")
}

#[test]
fn the_people_of_a_region_stay_signed_in_until_it_learns_more() {
    let runtime = runtime();
    let wan = Wan::new(REGIONS.len(), SCALE);
    let (cluster, _sites) = cluster(&runtime, &wan, &[&FLAGS[..], &["--shards=1"]].concat());
    let (eu, ap) = (&cluster.nodes[EU], &cluster.nodes[AP]);
    runtime.block_on(async {
        let link = secret_of(&text(&eu.json(&["owner"])["link"]));
        let (_, team) = found_team(eu, &link).await;
        let invitation = text(&team["invitation"]);
        let operator = App::new(eu, "operator", "users");
        // Bob is at home in ap. Cat is at home in eu, and visits.
        let (mut bob, mut cat_at_home) = (Browser::new(ap), Browser::new(eu));
        let bobs = ok(patiently(async || bob.accept(&invitation, "Bob").await).await);
        let cats = ok(cat_at_home.accept(&invitation, "Cat").await);
        let mut cat = Browser::new(ap);
        ok(cat.sign_in("cat", PASSWORD).await);
        let _follows = open(ap, &cat.token().await).await.expect("a session");
        // A token of eu works in ap, until its session ends in eu.
        let signed_in_eu = open(ap, &text(&cats["token"])).await.expect("a session");
        ok(cat_at_home.post("/v1/sign-out", json!({})).await);
        assert_eq!(end_of(signed_in_eu).await, Code::TokenExpired);
        ok(cat.get("/v1/sign-in/sessions").await);

        wan.set_cut(AP, true);
        let (mut tablet, mut dan) = (Browser::new(ap), Browser::new(ap));
        let disable = |user: &Value| {
            let path = format!("/v1/users/{}", text(&user["user"]));
            let operator = &operator;
            async move { operator.patch(&path, json!({ "disabled": true })).await.0 }
        };
        // Nobody is told that a right password is wrong, or that something has happened that has not.
        let (visitor, newcomer, far_away) = tokio::join!(
            tablet.sign_in("cat", PASSWORD),
            dan.accept(&invitation, "Dan"),
            disable(&bobs),
        );
        assert_eq!((visitor.0, newcomer.0, far_away), (503, 503, 503));
        ok(Browser::new(ap).sign_in("bob", PASSWORD).await);
        assert!(open(ap, &bob.token().await).await.is_ok());

        assert_eq!(disable(&cats).await, 200);
        let token = cat.token().await;
        let connection = open(ap, &token).await.expect("ap cannot know yet");
        assert_eq!(open(eu, &token).await.err(), Some(Code::UserDisabled));

        wan.set_cut(AP, false);
        assert_eq!(end_of(connection).await, Code::UserDisabled);
        let renewed = patiently(async || cat.ask_for_token().await).await;
        assert_refused(renewed, (401, "signed_out"));
        assert_eq!(open(ap, &token).await.err(), Some(Code::UserDisabled));
        ok(patiently(async || dan.accept(&invitation, "Dan").await).await);
    });
}

mod full_size {
    use super::*;

    #[test]
    fn sign_outs_without_the_home_outlast_a_crash_of_their_node() {
        sign_out_in_an_outage(&["eu", "us"], "unless the only node");
    }

    #[test]
    fn sign_outs_without_the_home_outlast_the_loss_of_their_node() {
        sign_out_in_an_outage(&["eu", "us", "eu"], "is stored");
    }

    /// The node that takes the sign-outs crashes. It returns only if no other one is in its region.
    fn sign_out_in_an_outage(regions: &[&str], outlook: &str) {
        let mut cluster = Cluster::start(regions, &[&FLAGS[..], &["--shards=1"]].concat());
        let taker = if regions.len() > 2 { 2 } else { 0 };
        let runtime = runtime();
        let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
        let link = secret_of(&text(&eu.json(&["owner"])["link"]));
        let key = text(&eu.json(&["key", "create", "--name", "ops", "--role", "owner"])["key"]);
        let operator = App::with_key(&cluster.nodes[taker], &key);
        let (mut bob, mut cat) = (Browser::new(us), Browser::new(us));
        let cats = runtime.block_on(async {
            let (_, team) = found_team(eu, &link).await;
            let invitation = text(&team["invitation"]);
            ok(patiently(async || bob.accept(&invitation, "Bob").await).await);
            ok(patiently(async || cat.accept(&invitation, "Cat").await).await)
        });
        let mut leaving = bob.copy_at(&cluster.nodes[taker]);

        cluster.nodes[1].kill();
        runtime.block_on(async {
            let everywhere = format!("/admin/v1/people/{}/sign-out", text(&cats["user"]));
            let (own, ordered) = tokio::join!(
                leaving.post("/v1/sign-out", json!({})),
                operator.post(&everywhere, json!({})),
            );
            assert_eq!((own.0, ordered.0), (503, 503));
            let said = ordered.1.to_string();
            assert!(said.contains(outlook), "{said}");
        });
        cluster.nodes[taker].kill();
        cluster.nodes[taker.min(1)..2]
            .iter_mut()
            .for_each(Node::again);

        for browser in [bob, cat] {
            let mut copy = browser.copy_at(&cluster.nodes[1]);
            node::until("the end of the session", || {
                (runtime.block_on(copy.ask_for_token()).0 == 401).then_some(())
            });
        }
    }
}
