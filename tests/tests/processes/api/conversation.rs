//! What a bot or a backend does in a conversation: it reads, types, and counts unread messages.

use folkmoot_client::{Carrier, Event, NewPoll, Post};
use reqwest::Method;
use serde_json::{Value, json};

use super::groups::id;
use super::{App, answer, refused};
use crate::node::Node;
use crate::people::{connect, until};
use crate::tentative::Person;

/// The id and the path of a group with `ann` and `bot`. `cid` is no member.
async fn ticket(shop: &App) -> (String, String) {
    for sub in ["ann", "bot", "cid"] {
        shop.user(sub, sub).await;
    }
    let new = json!({ "name": "ticket", "members": ["sub:ann", "sub:bot"] });
    let group = id(shop.post("/v1/groups", new).await);
    let path = format!("/v1/groups/{group}");
    (group, path)
}

async fn say(app: &App, path: &str, sub: &str, message: Value) -> u64 {
    let (status, posted) = app
        .post(&format!("{path}/messages?as=sub:{sub}"), message)
        .await;
    assert_eq!(status, 201, "{posted}");
    posted["seq"].as_u64().expect("a seq")
}

async fn read(app: &App, path: &str) -> Value {
    let (status, found) = app.get(path).await;
    assert_eq!(status, 200, "{path}: {found}");
    found
}

async fn put(app: &App, path: &str) -> u16 {
    app.ask(Method::PUT, path, Value::Null).await.0
}

async fn set_text(app: &App, message: &str, sub: &str, text: &str) -> u16 {
    let path = format!("{message}/text?as=sub:{sub}");
    app.ask(Method::PUT, &path, json!({ "text": text })).await.0
}

fn column(list: &Value, field: &str) -> Value {
    let items = list.as_array().expect("a list").iter();
    items.map(|item| item[field].clone()).collect()
}

async fn see_typing(person: &mut Person, is_typing: bool) {
    let has_changed = |event| match event {
        Event::Presence { people, .. } => people
            .iter()
            .any(|one| one.typing == is_typing)
            .then_some(()),
        _ => None,
    };
    person.see(has_changed).await;
}

pub async fn a_bot_types_and_reads_a_message_its_thread_and_its_reactions(
    eu: &Node,
    shop: &App,
    bot: &App,
) {
    let (group, path) = ticket(shop).await;
    let bot_id = shop.user("bot", "bot").await;
    let ann = connect(eu, "ann", Carrier::Quic).await;
    let mut ann = Person::of(ann, group.parse().expect("an id")).await;
    ann.group
        .watch_presence([bot_id.parse().expect("an id")])
        .await
        .expect("few");
    let seq = ann
        .group
        .send("Where is my order?")
        .await
        .expect("sent")
        .seq;
    let message = format!("{path}/messages/{seq}");
    until("the group", || async {
        (bot.get(&path).await.0 == 200).then_some(())
    })
    .await;

    assert_eq!(put(bot, &format!("{path}/typing?as=sub:bot")).await, 204);
    see_typing(&mut ann, true).await;
    ann.group
        .edit(seq, "Where is order 7?")
        .await
        .expect("edited");
    let question = read(bot, &message).await;
    assert_eq!(
        [&question["text"], &question["sub"]],
        ["Where is order 7?", "ann"]
    );
    for text in ["one", "two", "three"] {
        say(bot, &path, "bot", json!({ "text": text, "thread": seq })).await;
    }
    see_typing(&mut ann, false).await;

    let page = read(bot, &format!("{message}/replies?limit=2")).await;
    assert_eq!(column(&page["entries"], "text"), json!(["two", "three"]));
    let page = read(bot, &format!("{message}/replies?before={}", page["next"])).await;
    assert_eq!(column(&page["entries"], "text"), json!(["one"]));
    assert_eq!(page["next"], Value::Null);
    for (emoji, on) in [("👎", true), ("👎", false), ("👍", true)] {
        ann.group.react(seq, emoji, on).await.expect("a member");
    }
    let found = until("the reaction", || async {
        let found = read(bot, &format!("{message}/reactions")).await;
        (found["users"][0]["emoji"] == json!(["👍"])).then_some(found)
    })
    .await;
    assert_eq!(found["reactions"], json!([{ "emoji": "👍", "count": 1 }]));
    assert_eq!(column(&found["users"], "sub"), json!(["ann"]));

    assert_eq!(put(bot, &format!("{path}/typing?as=sub:cid")).await, 404);
    let mute = format!("{path}/members/sub:bot/mute");
    shop.ask(Method::PUT, &mute, json!({ "seconds": 600 }))
        .await;
    assert_eq!(put(shop, &format!("{path}/typing?as=sub:bot")).await, 403);
}

pub async fn recalled_and_expired_messages_and_anonymous_voters_stay_hidden(
    node: &Node,
    shop: &App,
) {
    let (group, path) = ticket(shop).await;
    let at = |seq: u64, rest: &str| format!("{path}/messages/{seq}{rest}");
    let ann = connect(node, "ann", Carrier::Quic).await;
    let anns = ann.group(group.parse().expect("an id"));
    let lunch = || NewPoll::new("Lunch?", ["Soup", "Pizza"]);
    for (poll, voters, choices) in [
        (lunch(), json!(["ann"]), json!([[1]])),
        (lunch().anonymous(), json!([]), json!([[]])),
    ] {
        let seq = anns.post(Post::poll(poll)).await.expect("a poll").seq;
        anns.vote(seq, &[1]).await.expect("a member");
        let found = read(shop, &at(seq, "/reactions")).await;
        assert_eq!(found["poll"]["options"], json!(["Soup", "Pizza"]));
        assert_eq!(found["poll"]["votes"], json!([0, 1]));
        assert_eq!(column(&found["users"], "sub"), voters);
        anns.react(seq, "👍", true).await.expect("a member");
        let found = read(shop, &at(seq, "/reactions")).await;
        assert_eq!(column(&found["users"], "choices"), choices);
        anns.recall(seq).await.expect("her own");
        let nothing = json!({ "reactions": [], "poll": null, "users": [], "incomplete": false, "next": null });
        assert_eq!(read(shop, &at(seq, "/reactions")).await, nothing);
    }

    let root = say(
        shop,
        &path,
        "ann",
        json!({ "text": "secret", "data": { "secret": 1 } }),
    )
    .await;
    let edit = anns.edit(root, "secret!").await.expect("her own").seq;
    say(
        shop,
        &path,
        "ann",
        json!({ "text": "stays", "thread": root }),
    )
    .await;
    anns.recall(root).await.expect("her own");
    let recalled = read(shop, &at(root, "")).await;
    assert!(recalled["recalled"] == true && !recalled.to_string().contains("secret"));
    assert_eq!(set_text(shop, &at(root, ""), "ann", "back").await, 404);
    let timed = json!({ "text": "secret", "thread": root, "keep_seconds": 5 });
    let timed = say(shop, &path, "ann", timed).await;
    until("the timer", || async {
        (shop.get(&at(timed, "")).await.0 == 404).then_some(())
    })
    .await;
    for list in [at(root, "/replies"), format!("{path}/messages?limit=1")] {
        let page = read(shop, &list).await;
        assert_eq!(column(&page["entries"], "text"), json!(["stays"]));
    }
    for seq in [0, edit, timed, 999] {
        for rest in ["", "/replies", "/reactions"] {
            assert_eq!(
                refused(shop.get(&at(seq, rest)).await).0,
                404,
                "{seq}{rest}"
            );
        }
    }
}

pub async fn a_streamed_answer_keeps_its_data_and_fills_no_page(shop: &App) {
    let (_, path) = ticket(shop).await;
    say(shop, &path, "ann", json!({ "text": "question" })).await;
    let order = |n: u8| json!({ "text": "…", "kind": "shop.order", "data": { "order": n } });
    let seq = say(shop, &path, "bot", order(7)).await;
    let message = format!("{path}/messages/{seq}");
    assert_eq!(set_text(shop, &message, "bot", "word").await, 204);
    assert_eq!(read(shop, &message).await["data"]["order"], 7);
    shop.patch(&format!("{message}?as=sub:bot"), order(8)).await;
    for n in 1..=60 {
        assert_eq!(set_text(shop, &message, "bot", &n.to_string()).await, 204);
    }
    let entries = &read(shop, &format!("{path}/messages?limit=2")).await["entries"];
    assert_eq!(column(entries, "text"), json!(["question", "60"]));
    assert_eq!(entries[1]["content_kind"], "shop.order");
    assert_eq!(entries[1]["data"]["order"], 8);
    assert_eq!(set_text(shop, &message, "ann", "mine").await, 403);
    assert_eq!(set_text(shop, &message, "bot", " ").await, 400);
}

pub async fn direct_chats_and_unread_counts_need_their_scopes(node: &Node, shop: &App) {
    let (group, path) = ticket(shop).await;
    let open = async |app: &App, members: &[&str]| {
        app.post("/v1/direct-chats", json!({ "members": members }))
            .await
    };
    let (status, chat) = open(shop, &["sub:bot", "sub:ann"]).await;
    assert_eq!(status, 200, "{chat}");
    assert_eq!(open(shop, &["sub:ann", "sub:bot"]).await.1, chat);
    assert_eq!(open(shop, &["sub:ann", "sub:ann"]).await.0, 400);
    assert_eq!(open(shop, &["sub:ann", "sub:nobody"]).await.0, 404);
    let direct = format!("/v1/groups/{}", chat["id"].as_str().expect("an id"));
    let seq = say(shop, &direct, "bot", json!({ "text": "psst" })).await;
    let first = say(shop, &path, "bot", json!({ "text": "one" })).await;
    say(
        shop,
        &path,
        "bot",
        json!({ "text": "two", "mentions": ["sub:ann"] }),
    )
    .await;
    let unread = "/v1/users/sub:ann/unread";
    until("both groups", || async {
        read(shop, unread).await["groups"].get(1).map(drop)
    })
    .await;

    let no_direct = App::new(node, "no-direct", "groups,read,post,as,moderation");
    let no_as = App::new(node, "no-as", "groups,read,post,direct");
    let key = node.json(&[
        "key",
        "create",
        "--name=one",
        "--scope=groups,messages,moderation",
        "--group",
        &group,
    ]);
    let one_group = App::with_key(node, key["key"].as_str().expect("a key"));
    let (typing, mark) = ("typing?as=sub:bot", "members/sub:ann/read");
    let message = format!("{direct}/messages/{seq}");
    for app in [&no_direct, &one_group] {
        for rest in ["", "/replies", "/reactions"] {
            assert_eq!(app.get(&format!("{message}{rest}")).await.0, 403);
            read(app, &format!("{path}/messages/{first}{rest}")).await;
        }
        assert_eq!(app.get(&format!("{direct}/bans")).await.0, 403);
        assert_eq!(set_text(app, &message, "bot", "other").await, 403);
    }
    for app in [&no_direct, &no_as, &one_group] {
        assert_eq!(open(app, &["sub:bot", "sub:cid"]).await.0, 403);
        assert_eq!(put(app, &format!("{direct}/{typing}")).await, 403);
        assert_eq!(put(app, &format!("{direct}/{mark}")).await, 403);
    }
    assert_eq!(no_as.get(unread).await.0, 403);
    assert_eq!(one_group.get(unread).await.0, 403);

    let counts = async |field| column(&read(&no_direct, unread).await["groups"], field);
    assert_eq!(counts("unread").await, json!([2]));
    assert_eq!(counts("mentions").await, json!([1]));
    let ann = connect(node, "ann", Carrier::Quic).await;
    ann.people().set_receipts(false).await.expect("stored");
    for (seq, status) in [(first, 204), (1, 204), (0, 400), (999, 400)] {
        assert_eq!(put(shop, &format!("{path}/{mark}?seq={seq}")).await, status);
        assert_eq!(counts("unread").await, json!([1]));
    }
    let bot = connect(node, "bot", Carrier::Quic).await;
    let bots = bot.group(group.parse().expect("an id"));
    let seen = bots
        .cursors(&[ann.user()])
        .await
        .expect("an answer")
        .cursors;
    assert!(
        seen.iter()
            .filter_map(|one| one.cursor)
            .all(|cursor| cursor.seq < first)
    );
    assert_eq!(
        put(shop, &format!("{path}/members/sub:cid/read")).await,
        404
    );
    // A closed ticket must not stay unread for ever.
    assert_eq!(shop.delete(&path).await.0, 204);
    assert_eq!(put(shop, &format!("{path}/{mark}")).await, 204);
    assert_eq!(counts("unread").await, json!([]));
}

pub async fn a_group_has_its_data_before_its_members_and_lists_its_bans(shop: &App) {
    ticket(shop).await;
    let create = async |data: Value| {
        let new = json!({ "name": "7", "members": ["sub:ann", "sub:cid"], "data": data });
        let request = shop.request(Method::POST, "/v1/groups").json(&new);
        answer(request.header("Idempotency-Key", "7")).await
    };
    assert_eq!(create(json!({ "long": "x".repeat(2_000) })).await.0, 413);
    assert_eq!(
        column(&read(shop, "/v1/groups").await["groups"], "name"),
        json!(["ticket"])
    );
    let created = create(json!({ "open": true })).await;
    assert_eq!(created.1["data"]["open"], true);
    let path = format!("/v1/groups/{}", id(created));
    let log = read(shop, &format!("{path}/messages")).await;
    assert_eq!(
        column(&log["entries"], "kind"),
        json!(["create", "profile", "join", "join"])
    );
    shop.patch(&path, json!({ "data": { "open": false } }))
        .await;
    let (_, repeated) = create(json!({ "open": true })).await;
    assert_eq!(repeated["data"]["open"], false, "{repeated}");

    let bans = format!("{path}/bans");
    for sub in ["ann", "cid"] {
        assert_eq!(put(shop, &format!("{bans}/sub:{sub}")).await, 204);
    }
    shop.delete(&format!("{bans}/sub:ann")).await;
    assert_eq!(
        column(&read(shop, &bans).await["bans"], "sub"),
        json!(["cid"])
    );
    assert_eq!(shop.get(&format!("{bans}?page=00")).await.0, 400);
}
