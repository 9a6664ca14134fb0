//! From an empty folder to a team, its devices and its passwords.

use folkmoot_client::{GroupId, NewLink};

use super::super::people::runtime;
use super::*;

const ENDED: (u16, &str) = (404, "link_ended");
const SIGNED_OUT: (u16, &str) = (401, "signed_out");

#[test]
fn the_owners_link_works_once_and_a_colleague_gets_in() {
    let folder = tempfile::tempdir().expect("a folder");
    let runtime = runtime();
    let (mut node, link) = start(folder.path(), &[]);
    assert!(!node.log().contains(&link) && !node.log().contains("development"));
    let mut bob = runtime.block_on(async {
        // A mail scanner loads the page and runs its script, but fills in no form.
        let mut scanner = Browser::new(&node);
        let check = "/v1/sign-in/owner/check";
        for _ in 0..3 {
            let page = scanner.request(Method::GET, &format!("/?owner={link}"));
            assert_eq!(page.send().await.expect("the page").status(), 200);
            let checked = ok(scanner.post(check, json!({ "link": link })).await);
            assert_eq!(checked, json!({ "first": true }));
        }
        let form =
            |link: &str, password| json!({ "link": link, "name": "Eve", "password": password });
        let claim = "/v1/sign-in/owner";
        let weak = scanner.post(claim, form(&link, "short")).await;
        assert_refused(weak, (400, "bad_password"));
        let guessed = form(&"0".repeat(link.len()), PASSWORD);
        assert_refused(scanner.post(claim, guessed).await, ENDED);

        let (mut ada, team) = found_team(&node, &link).await;
        assert_eq!(
            (&team["role"], &team["name"]),
            (&json!("owner"), &json!("ada l"))
        );
        assert_refused(scanner.post(check, json!({ "link": link })).await, ENDED);
        assert_refused(scanner.post(claim, form(&link, PASSWORD)).await, ENDED);

        let (mut bob, invitation) = (Browser::new(&node), text(&team["invitation"]));
        let check = "/v1/sign-in/invitation/check";
        let seen = ok(bob.post(check, json!({ "link": invitation })).await);
        assert_eq!(
            (&seen["name"], &seen["members"]),
            (&json!("Engine"), &json!(1))
        );
        assert_refused(bob.accept(&invitation, "ADA  l").await, (409, "name_taken"));
        assert_eq!(
            ok(bob.accept(&invitation, "Bob").await)["role"],
            Value::Null
        );
        let group: GroupId = text(&team["group"]).parse().expect("an id");
        let (adas, bobs) = (ada.connect(&node).await, bob.connect(&node).await);
        let mut entries = adas.group(group).entries().await.expect("active");
        bobs.group(group).send("hello").await.expect("committed");
        loop {
            let entry = timeout(PATIENCE, entries.next()).await.expect("in time");
            if entry.expect("an entry").text().as_deref() == Some("hello") {
                break;
            }
        }

        // Only marked links create accounts, as often as they allow. Bob may not mark one.
        let for_accounts = || NewLink::new().accounts().uses(1);
        let own = super::super::sdk::open_group(&bobs).await;
        let refused = own
            .create_link(for_accounts())
            .await
            .expect_err("no operator");
        assert_eq!(refused.code(), Some(Code::Forbidden));
        let link_of = async |new| adas.group(group).create_link(new).await.expect("a link");
        let (plain, once) = (link_of(NewLink::new()).await, link_of(for_accounts()).await);
        let mut cat = Browser::new(&node);
        let refused = cat.accept(&plain.to_string(), "Cat").await;
        assert_refused(refused, (404, "link_for_accounts"));
        ok(cat.accept(&once.to_string(), "Cat").await);
        assert_refused(cat.accept(&once.to_string(), "Dan").await, ENDED);
        let asks = link_of(for_accounts().approval()).await.to_string();
        assert_eq!(ok(cat.accept(&asks, "Dan").await)["asked"], true);

        // The command makes another owner of somebody who has an account, but only with its password.
        let link = secret_of(&text(&node.json(&["owner"])["link"]));
        let as_bob = |password| json!({ "link": link, "name": "bob", "password": password });
        let stranger = scanner.post(claim, as_bob("not the password")).await;
        assert_refused(stranger, (409, "name_taken"));
        assert_eq!(ok(bob.post(claim, as_bob(PASSWORD)).await)["role"], "owner");

        // The links of a person end with the role.
        let no_role = json!({ "user": team["user"], "role": "none" });
        as_owner(&node, "/roles", no_role).await;
        assert_refused(cat.accept(&invitation, "Fay").await, ENDED);
        bob
    });
    let token = runtime.block_on(bob.token());
    assert!(node.stop().success(), "{}", node.log());
    node.again();
    node::until("a ready node", || node.at.ready().then_some(()));
    runtime.block_on(async {
        assert!(open(&node, &token).await.is_ok());
        bob.copy_at(&node).token().await;
    });
}

/// The key for unsent messages. A new cluster has it once its nodes agree on their version.
async fn unsent_key(browser: &mut Browser) -> String {
    for _ in 0..600 {
        if let Some(key) = ok(browser.ask_for_token().await)["unsentKey"].as_str() {
            return key.to_owned();
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
    }
    panic!("no key for unsent messages");
}

#[test]
fn sessions_end_one_by_one_and_with_the_password() {
    let folder = tempfile::tempdir().expect("a folder");
    let runtime = runtime();
    let (node, link) = start(folder.path(), &[]);
    runtime.block_on(async {
        let (mut laptop, team) = found_team(&node, &link).await;
        let signed_in = async |password| {
            let mut browser = Browser::new(&node);
            let token = text(&ok(browser.sign_in("Ada L", password).await)["token"]);
            let connection = open(&node, &token).await.expect("a session");
            (browser, token, connection)
        };
        let (mut phone, token, connection) = signed_in(PASSWORD).await;
        let listed = ok(laptop.get("/v1/sign-in/sessions").await);
        let [own, other] = &listed["sessions"].as_array().expect("a list")[..] else {
            panic!("not two sessions: {listed}");
        };
        assert_eq!(
            (&own["current"], &other["current"]),
            (&json!(true), &json!(false))
        );
        assert_eq!(other["device"], "Firefox on Linux");
        let end = json!({ "id": other["id"] });
        ok(laptop.post("/v1/sign-in/sessions/end", end).await);
        assert_eq!(end_of(connection).await, Code::TokenExpired);
        assert_eq!(open(&node, &token).await.err(), Some(Code::TokenExpired));
        assert_refused(phone.ask_for_token().await, SIGNED_OUT);

        let (mut tablet, _, connection) = signed_in(PASSWORD).await;
        let key = unsent_key(&mut tablet).await;
        let second = "the second password";
        let change = |old| json!({ "old": old, "password": second });
        let wrong = laptop.post("/v1/sign-in/password", change("wrong")).await;
        assert_refused(wrong, (401, "wrong_password"));
        ok(laptop.post("/v1/sign-in/password", change(PASSWORD)).await);
        assert_eq!(end_of(connection).await, Code::TokenExpired);
        laptop.token().await;
        let is_by_password = async |browser: &mut Browser| {
            let (status, answer) = browser.ask_for_token().await;
            let is_said = answer["error"]["password_changed"] == true;
            assert_refused((status, answer), SIGNED_OUT);
            is_said
        };
        assert!(is_by_password(&mut tablet).await);
        assert!(!is_by_password(&mut phone).await, "it was ended before");

        let (mut again, _, connection) = signed_in(second).await;
        assert_eq!(unsent_key(&mut again).await, key);
        let path = format!("/people/{}/password-link", text(&team["user"]));
        let link = secret_of(&text(&as_owner(&node, &path, json!({})).await["link"]));
        assert_eq!(end_of(connection).await, Code::TokenExpired);
        assert!(is_by_password(&mut laptop).await);
        assert_refused(
            laptop.sign_in("ada l", second).await,
            (401, "wrong_password"),
        );
        let form = json!({ "link": link, "password": "the third password" });
        let checked = laptop.post("/v1/sign-in/password-link/check", form.clone());
        assert_eq!(ok(checked.await)["name"], "ada l");
        let set = "/v1/sign-in/password-link";
        assert!(ok(laptop.post(set, form.clone()).await)["passwordLinkAt"].is_u64());
        assert_refused(phone.post(set, form).await, ENDED);

        let mut stolen = laptop.copy_at(&node);
        ok(laptop.post("/v1/sign-out", json!({})).await);
        assert!(laptop.cookie.ends_with('='));
        assert_refused(stolen.ask_for_token().await, SIGNED_OUT);
    });
}
