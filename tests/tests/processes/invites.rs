//! Links, invitations and approvals with the Rust SDK on real nodes.

use std::assert_matches;

use folkmoot_client::{
    Carrier, Client, Code, GroupInvitation, Joined, Link, NewGroup, NewLink, UserId,
};

use super::node::Cluster;
use super::people::{connect, runtime, until};

async fn invitation(client: &Client, by: UserId) -> Option<GroupInvitation> {
    let contacts = client.people().contacts().await.ok()?;
    contacts.get(&by)?.invitations.first().cloned()
}

#[test]
fn people_of_two_regions_enter_a_closed_group() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::WebSocket).await;
        let bob = connect(us, "bob", Carrier::WebSocket).await;
        let cleo = connect(us, "cleo", Carrier::WebSocket).await;
        let dan = connect(eu, "dan", Carrier::WebSocket).await;
        let tea = NewGroup {
            name: "tea".into(),
            nick: "ann".into(),
            ..NewGroup::default()
        };
        let group = ann.create_group(tea).await.expect("created");

        let one = || NewLink::new().uses(1);
        let link = until("a link", || async { group.create_link(one()).await.ok() }).await;
        let seen = bob.preview(&link).await.expect("a group");
        assert_eq!((&seen.name[..], seen.members), ("tea", 1));
        let joined = bob.join_by(&link, "bob", "").await.expect("joined");
        let Joined::Member(at_bob) = joined else {
            panic!("not a member: {joined:?}");
        };
        at_bob.send("hi").await.expect("a member");
        let refused = cleo.join_by(&link, "cleo", "").await;
        assert_eq!(refused.expect_err("used up").code(), Some(Code::NotFound));

        let asks = group.create_link(NewLink::new().approval()).await;
        let asks: Link = asks.expect("a link").to_string().parse().expect("a link");
        let asked = cleo.join_by(&asks, "cleo", "I like tea").await;
        assert_matches!(asked, Ok(Joined::Asked));
        let waiting = until("an applicant", || async {
            group.applicants().await.ok()?.pop()
        });
        let waiting = waiting.await;
        assert_eq!(
            (waiting.user, &waiting.reason[..]),
            (cleo.user(), "I like tea")
        );
        let refused = group.answer_applicant(cleo.user(), false).await;
        refused.expect("turned down");
        let refusal = until("a refusal", || async { cleo.join_refusals().await.pop() }).await;
        assert_eq!((refusal.group, &refusal.name[..]), (group.id(), "tea"));
        let dismissed = cleo.dismiss_join_refusal(group.id()).await;
        dismissed.expect("dismissed");
        assert!(cleo.join_refusals().await.is_empty());
        assert_matches!(cleo.join_by(&asks, "cleo", "").await, Ok(Joined::Asked));
        let added = group.answer_applicant(cleo.user(), true).await;
        added.expect("added");
        assert!(cleo.preview(&asks).await.expect("a group").member);

        group.invite(dan.user()).await.expect("invited");
        let found = until("an invitation", || invitation(&dan, ann.user())).await;
        assert_eq!((found.group, &found.name[..]), (group.id(), "tea"));
        dan.group(found.group).join("dan").await.expect("joined");

        for invitation in group.invitations().await.expect("a list") {
            group.withdraw(&invitation).await.expect("withdrawn");
        }
        let gone = dan.preview(&asks).await.expect("a member").member;
        assert!(gone, "members still see the group");
        let eve = connect(us, "eve", Carrier::WebSocket).await;
        let withdrawn = eve.preview(&asks).await.expect_err("withdrawn");
        assert_eq!(withdrawn.code(), Some(Code::NotFound));
    });
}
