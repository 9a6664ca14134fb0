//! The search on the server, with two regions.

use std::collections::BTreeSet;
use std::fs;

use folkmoot_client::{
    Carrier, Client, ClientError, Code, Group, GroupId, Hit, Message, NewGroup, Post, Search,
};
use folkmoot_demo::irc::{self, Event};
use futures_util::future::join_all;
use rustix::process::{Pid, Signal, kill_process};

use super::api::{App, refused};
use super::node::{self, Cluster, Node, Running};
use super::people::{connect, runtime, until};

/// Lines of a real channel in each of two groups.
const LINES: usize = 120;

async fn new_group(owner: &Client, name: &str, region: &str) -> Group {
    let new = NewGroup {
        name: name.to_owned(),
        region: region.to_owned(),
        nick: "Ann".to_owned(),
        open: true,
        history_from_join: true,
        ..NewGroup::default()
    };
    let create = || async { owner.create_group(new.clone()).await.ok() };
    until("a home for the group", create).await
}

async fn say(group: &Group, text: &str) -> u64 {
    group.send(text).await.expect("said").seq
}

/// Posts the `part`th run of lines of the built-in channel. Returns their seqs.
async fn chatter(group: &Group, part: usize) -> Vec<u64> {
    let texts = irc::events(irc::BUILT_IN).filter_map(|event| match event {
        Event::Message { text, .. } if text.is_ascii() && !text.trim().is_empty() => Some(text),
        _ => None,
    });
    let texts: Vec<String> = texts.skip(part * LINES / 2).take(LINES / 2).collect();
    join_all(texts.iter().map(|text| say(group, text))).await
}

/// All pages of a search; `None` while a region is incomplete.
async fn all_hits(client: &Client, query: &str) -> Option<Vec<Hit>> {
    let mut search = Search {
        limit: 11,
        ..Search::new(query)
    };
    let mut hits = Vec::new();
    loop {
        let page = client.search_server(search.clone()).await.expect(query);
        if !page.incomplete_regions.is_empty() {
            return None;
        }
        hits.extend(page.hits);
        search.page = page.next;
        if search.page.is_none() {
            return Some(hits);
        }
    }
}

/// Waits until a search finds these texts. A similar one begins with `~`.
async fn finds(client: &Client, query: &str, expected: &[&str]) {
    let text = |hit: &Hit| {
        let mark = if hit.similar { "~" } else { "" };
        format!("{mark}{}", hit.message.text.as_deref().unwrap_or_default())
    };
    let look = || async {
        let texts: Vec<String> = all_hits(client, query).await?.iter().map(text).collect();
        (texts == expected).then_some(())
    };
    until(&format!("{query} to find {expected:?}"), look).await;
}

/// The messages that a user can read, from the history of all groups.
async fn visible_history(client: &Client, groups: &[GroupId]) -> Vec<Message> {
    let mut messages = Vec::new();
    for group in groups {
        let Ok(mut view) = client.group(*group).view().await else {
            continue;
        };
        while view.load_older(500).await.expect("a page") {}
        messages.extend(view.messages().cloned());
    }
    messages
}

/// Compares the hits with a scan of the history. The index must be up to date.
async fn assert_same_as_scan(client: &Client, history: &[Message]) {
    let mut total = 0;
    for query in ["the", "a", "i to", "ubuntu", "is it", "marker"] {
        let has_words = |message: &&Message| {
            let text = message.text.as_deref().unwrap_or_default().to_lowercase();
            let words: BTreeSet<&str> = text.split(|c: char| !c.is_alphanumeric()).collect();
            query.split(' ').all(|word| words.contains(word))
        };
        let place = |message: &Message| {
            let time = message.entry.header.time_ms();
            (time, message.entry.group, message.seq())
        };
        let mut scanned: Vec<_> = history.iter().filter(has_words).map(place).collect();
        scanned.sort_by(|a, b| b.cmp(a));
        let hits = until("all regions", || all_hits(client, query)).await;
        assert!(hits.is_sorted_by_key(|hit| hit.rank), "{query}");
        // The ranks 0 and 1 have the very words, together or apart.
        let exact = hits.iter().filter(|hit| hit.rank <= 1);
        let mut found: Vec<_> = exact.map(|hit| place(&hit.message)).collect();
        if query.contains(' ') {
            found.sort_by(|a, b| b.cmp(a));
        }
        assert_eq!(found, scanned, "{query}");
        total += found.len();
    }
    assert!(total > 20, "only {total} hits");
}

fn index_folders(node: &Node) -> Vec<std::path::PathBuf> {
    let folders = fs::read_dir(node.data.join("search")).into_iter().flatten();
    folders.flatten().map(|folder| folder.path()).collect()
}

async fn check_bad_input(client: &Client, foreign: GroupId) {
    for query in ["", "?!", "🦆🦆🦆", &"duck ".repeat(200)] {
        finds(client, query, &[]).await;
    }
    let code = |search| async {
        match client.search_server(search).await {
            Err(ClientError::Fault(fault)) => fault.code,
            other => panic!("{other:?}"),
        }
    };
    let thousand_words = Search::new("word ".repeat(1_000));
    assert_eq!(code(thousand_words).await, Code::TooLarge);
    let (mut wrong_page, mut outside) = (Search::new("tea"), Search::new("marker"));
    (wrong_page.page, outside.group) = (Some("nonsense".into()), Some(foreign));
    assert_eq!(code(wrong_page).await, Code::Invalid);
    assert_eq!(code(outside).await, Code::NotFound);
}

async fn check_http_api(node: &Node, secret: GroupId) {
    let texts = async |app: &App, query: &str| {
        let (status, found) = app.get(&format!("/v1/search?{query}")).await;
        assert_eq!(status, 200, "{found}");
        let hits = found["hits"].as_array().expect("hits").iter();
        let texts = hits.map(|hit| hit["message"]["text"].as_str().expect("a text").to_owned());
        texts.collect::<Vec<_>>()
    };
    let (full, plain) = (
        App::new(node, "full", "messages"),
        App::new(node, "plain", "read,as"),
    );
    let in_secret = format!("q=marker&group={secret}");
    assert_eq!(texts(&plain, &in_secret).await, ["secret marker"]);
    let key = ["key", "create", "--name", "limited", "--scope", "messages"];
    let key = node.json(&[&key[..], &["--group", &secret.to_string()]].concat());
    let limited = App::with_key(node, key["key"].as_str().expect("a key"));
    assert_eq!(texts(&limited, &in_secret).await, ["secret marker"]);
    let everywhere = limited.get("/v1/search?q=marker&as=sub:ann").await;
    assert_eq!(refused(everywhere).0, 403);
    let direct = "q=direct%20marker&as=sub:bob";
    assert_eq!(texts(&full, direct).await, ["direct marker"]);
    assert!(texts(&plain, direct).await.is_empty());
    let long = format!("as=sub:bob&q={}", "word+".repeat(1_000));
    for (query, status) in [
        ("q=marker", 400),
        (&format!("{in_secret}&as=sub:bob"), 404),
        (&long, 413),
    ] {
        let answer = full.get(&format!("/v1/search?{query}")).await;
        assert_eq!(refused(answer).0, status);
    }
}

#[test]
fn users_find_what_they_can_read_in_all_regions() {
    let mut cluster = Cluster::start(&["eu", "us"], &["--shards", "1"]);
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let bob = connect(us, "bob", Carrier::WebSocket).await;
        let near = new_group(&ann, "Platform team", "eu").await;
        let far = new_group(&ann, "Tea room", "us").await;
        let secret = new_group(&ann, "Secret", "us").await;
        let direct = ann.open_direct(bob.user()).await.expect("a direct chat");
        let groups = [near.id(), far.id(), secret.id(), direct.id()];
        say(&near, "kubernetes before Bob").await;
        tokio::join!(chatter(&near, 0), chatter(&far, 1));
        for group in [&near, &far] {
            bob.group(group.id()).join("Bob").await.expect("joined");
        }
        let (near_of_bob, far_of_bob) = (bob.group(near.id()), bob.group(far.id()));
        let (anns, bobs) = tokio::join!(chatter(&near, 2), chatter(&far_of_bob, 3));
        for seq in &anns[..5] {
            near.edit(*seq, "the edited marker").await.expect("edited");
        }
        for seq in &bobs[..10] {
            far_of_bob.recall(*seq).await.expect("recalled");
        }
        let hide = || async { near_of_bob.hide(&anns[3..20]).await.ok() };
        until("deleted for Bob", hide).await;
        say(&secret, "secret marker").await;
        say(&direct, "direct marker").await;
        let link = "our Kubernetes: https://example.org";
        let post = Post::text(link).mention(bob.user());
        near.post(post).await.expect("said");
        say(&far_of_bob, "我家在上海东边 🎉").await;

        // Each user asks the own region for a message of the other one.
        finds(&ann, "上海", &["我家在上海东边 🎉"]).await;
        finds(&bob, "kuberntes", &[&format!("~{link}")]).await;
        finds(&ann, "kubern", &[link, "kubernetes before Bob"]).await;
        finds(&ann, "“before bob”", &["kubernetes before Bob"]).await;
        finds(&ann, "“bob before”", &[]).await;
        finds(&ann, "🎉 from:bob in:tea", &["我家在上海东边 🎉"]).await;
        finds(&ann, "上海 in:platform", &[]).await;
        finds(&ann, "上海 from:me", &[]).await;
        finds(&ann, "上海 before:2020-01-01", &[]).await;
        finds(&bob, "mentions:me has:link", &[link]).await;
        assert_eq!(bob.search_all("KUBERNETES", 9).await.len(), 1);
        let history = visible_history(&bob, &groups).await;
        assert_same_as_scan(&bob, &history).await;
        check_bad_input(&bob, secret.id()).await;
        check_http_api(us, secret.id()).await;

        // The indexes follow a move, a split and a rebuild.
        let before = index_folders(eu);
        eu.json(&["group", "rehome", &near.id().to_string(), "us"]);
        eu.json(&["shard", "split", "2"]);
        let rebuilding = us.json(&["search", "--rebuild"]);
        assert_eq!(rebuilding["indexes"][0]["region"], "eu", "{rebuilding}");
        say(&near, "marker after the move").await;
        finds(&ann, "marker move", &["marker after the move"]).await;
        node::until("the new index", || {
            let folders = index_folders(eu);
            (folders.len() == 1 && folders != before).then_some(())
        });
        let history = visible_history(&ann, &groups).await;
        assert_same_as_scan(&ann, &history).await;
        near.remove(bob.user()).await.expect("removed");
        finds(&bob, "kubernetes", &[]).await;

        // While a region is down, the others answer and name it.
        let home = new_group(&ann, "Home", "eu").await;
        say(&home, "上海 at home").await;
        let both = ["上海 at home", "我家在上海东边 🎉"];
        finds(&ann, "上海", &both).await;
        us.kill();
        let page = ann.search_server(Search::new("上海")).await;
        let page = page.expect("the hits of this region");
        assert_eq!(page.hits.len(), 1);
        assert_eq!(page.incomplete_regions, ["us"]);

        // It returns with a damaged index.
        for folder in index_folders(us) {
            for file in fs::read_dir(folder).expect("an index").flatten() {
                if file.path().extension().is_some_and(|end| end == "idx") {
                    fs::write(file.path(), "damaged").expect("written");
                }
            }
        }
        us.again();
        finds(&ann, "上海", &both).await;
        assert!(us.log().contains("the search index is damaged"));

        // A node without an index still searches those of the others.
        eu.kill();
        let mut without_index = node::command();
        without_index.env("FOLKMOOT_SEARCH", "off");
        eu.again_through(without_index);
        let look = || async {
            let page = ann.search_server(Search::new("上海")).await.ok()?;
            (page.hits.len() == 1 && page.incomplete_regions == ["eu"]).then_some(())
        };
        until("the hits of the other region", look).await;
        assert!(index_folders(eu).is_empty());
        assert_eq!(eu.json(&["search"])["indexes"][0]["state"], "off");
    });
}

#[test]
fn two_voters_and_a_full_follower_index_a_shard_and_stand_in_for_each_other() {
    let cluster = Cluster::start_at(&["eu", "eu", "eu", "us"], |place| {
        let own = ["", "--search=off", "", "--follow=full"][place];
        let flags = ["--shards=1", own]
            .into_iter()
            .filter(|flag| !flag.is_empty());
        (Running::anywhere(), flags.map(str::to_owned).collect())
    });
    let [first, without_index, third, follower] = &cluster.nodes[..] else {
        panic!("four nodes");
    };
    runtime().block_on(async {
        let near = connect(without_index, "ann", Carrier::Quic).await;
        let far = connect(follower, "ann", Carrier::Quic).await;
        let group = new_group(&near, "Tea room", "eu").await;
        say(&group, "green tea").await;
        node::until("three indexes with the message", || {
            let listed = first.json(&["search"]);
            let indexes = listed["indexes"].as_array()?.iter();
            let counts = indexes.map(|index| index["messages"].as_u64());
            counts.eq([1, 0, 1, 1].map(Some)).then_some(())
        });
        finds(&far, "tea", &["green tea"]).await;

        // The node keeps its connections, and answers nothing.
        let pid = Pid::from_raw(third.at.pid.try_into().expect("a pid")).expect("not 0");
        kill_process(pid, Signal::STOP).expect("it runs");
        finds(&near, "tea", &["green tea"]).await;
    });
}
