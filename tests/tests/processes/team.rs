//! A team from its first minute: colleagues, a guest, and the commands that change them.

use std::assert_matches;
use std::time::{SystemTime, UNIX_EPOCH};

use folkmoot_client::{Client, ClientError, Code, GroupId, NewGroup, NewLink};
use serde_json::json;

use super::accounts::{
    Browser, PASSWORD, assert_refused, end_of, found_team, ok, open, start, text,
};
use super::people::{runtime, until};

async fn colleagues(client: &Client) -> Vec<String> {
    let found = client.colleagues("").await.expect("a colleague");
    found.into_iter().map(|(_, entry)| entry.name).collect()
}

#[test]
fn a_newcomer_finds_the_team_and_a_guest_finds_nobody_until_their_time_ends() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, link) = start(folder.path(), &[]);
    runtime().block_on(async {
        let (mut ada, team) = found_team(&node, &link).await;
        assert_eq!(ok(ada.get("/v1/app").await)["team"]["name"], "Engine");
        let adas = ada.connect(&node).await;
        let mut groups: Vec<GroupId> = vec![text(&team["group"]).parse().expect("an id")];
        for name in ["news", "random"] {
            let new = NewGroup {
                name: name.into(),
                ..NewGroup::default()
            };
            let id = adas.create_group(new).await.expect("created").id();
            node.json(&["team", "add-group", &id.to_string()]);
            groups.push(id);
        }

        let mut bob = Browser::new(&node);
        ok(bob.accept(&text(&team["invitation"]), "Bob").await);
        let bobs = bob.connect(&node).await;
        for id in &groups {
            let group = bobs.group(*id);
            let settings = until("a member", || async { group.settings().await.ok() }).await;
            assert!(settings.threads_apart && settings.members_pin && settings.rules.members_add);
        }

        let now = SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .expect("a time");
        let until_ms = now.as_millis() as u64 + 3_600_000;
        let random = adas.group(groups[2]);
        let link = random.create_link(NewLink::new().guests(until_ms)).await;
        let (mut gus, link) = (Browser::new(&node), link.expect("a link").to_string());
        let check = gus.post("/v1/sign-in/invitation/check", json!({ "link": link }));
        let seen = ok(check.await);
        assert_eq!(
            [&seen["kind"], &seen["untilAt"]],
            [&json!("guest"), &json!(until_ms)]
        );
        ok(gus.accept(&link, "Gus").await);
        let guss = gus.connect(&node).await;
        guss.group(groups[2]).send("hello").await.expect("a member");
        let refused = guss.colleagues("").await;
        assert_matches!(refused, Err(ClientError::Fault(f)) if f.code == Code::Forbidden);
        assert!(guss.open_direct(bobs.user()).await.is_err());
        assert_eq!(colleagues(&bobs).await, ["Ada L", "Bob"]);
        assert!(guss.group(groups[0]).settings().await.is_err());

        let connection = open(&node, &gus.token().await).await.expect("a session");
        assert!(!node.ask(&["user", "kind", "Gus", "king"]).status.success());
        node.json(&["user", "kind", "Gus", "guest", "--for", "1s"]);
        assert_eq!(end_of(connection).await, Code::UserDisabled);
        assert_refused(gus.sign_in("Gus", PASSWORD).await, (403, "user_disabled"));

        let link = random
            .create_link(NewLink::new().accounts().approval())
            .await;
        let (mut eve, link) = (Browser::new(&node), link.expect("a link"));
        ok(eve.accept(&link.to_string(), "Eve").await);
        let eves = eve.connect(&node).await;
        until("a request", || async {
            random.applicants().await.ok()?.pop()
        })
        .await;
        let shop = super::api::App::new(&node, "shop", "users,groups");
        for (group, waits) in [(groups[1], true), (groups[2], false)] {
            let added = json!({ "users": [eves.user().to_string()] });
            assert!(
                shop.post(&format!("/v1/groups/{group}/members"), added)
                    .await
                    .0
                    < 300
            );
            let user = ok(shop.get(&format!("/v1/users/{}", eves.user())).await);
            assert_eq!(user["kind"] == "applicant", waits, "{user}");
        }

        node.json(&["team", "off"]);
        assert!(bobs.colleagues("").await.is_err());
    });
}

#[test]
fn the_first_owner_of_a_cluster_in_use_turns_no_team_on() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, _) = start(folder.path(), &[]);
    // Until this command, a new cluster serves no application.
    let link = node.json(&["owner"]);
    let link = super::accounts::secret_of(link["link"].as_str().expect("a link"));
    runtime().block_on(async {
        let shop = super::api::App::new(&node, "shop", "users");
        shop.user("42", "A customer").await;
        let (ada, _) = found_team(&node, &link).await;
        assert!(ok(ada.get("/v1/app").await)["team"].is_null());
        node.json(&["team", "set", "--name", "Engine"]);
        let end = json!({ "until_ms": 1 });
        let refused = shop.patch("/v1/users/account:ada%20l", end).await;
        assert_refused(refused, (400, "invalid"));
    });
}

#[test]
fn removing_a_kind_that_a_rule_names_says_what_to_do() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, _) = start(folder.path(), &[]);
    for change in [
        "set agent --reach *",
        "set customer --reach agent",
        "default customer",
    ] {
        let arguments: Vec<&str> = ["kind"].into_iter().chain(change.split(' ')).collect();
        super::node::until(change, || {
            node.ask(&arguments).status.success().then_some(())
        });
    }
    for (kind, advice) in [("agent", "kind set customer"), ("customer", "kind default")] {
        let refusal = node.ask(&["kind", "remove", kind]).stderr;
        assert!(String::from_utf8_lossy(&refusal).contains(advice), "{kind}");
    }
}
