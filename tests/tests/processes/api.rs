//! The HTTP API for application servers, with real keys and nodes.

mod app_data;
mod blocks;
mod conversation;
mod deletion;
mod development_key;
mod examples;
mod files;
mod groups;
mod inbox;
mod lists;
mod migration;
mod streamed;
mod sync;
mod users;
mod watching;

use folkmoot_client::Trust;
use folkmoot_transport::tls;
use reqwest::Method;
use serde_json::{Value, json};

use super::node::{Cluster, Node};
use super::people::{runtime, until};

/// The scopes that allow everything.
const ALL: &str = "users,groups,messages,moderation";

/// A GIF of one pixel.
pub const PIXEL: &[u8] =
    b"GIF89a\x01\0\x01\0\x80\0\0\xff\xff\xff\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";

/// An application server that uses the API of a node.
pub struct App {
    http: reqwest::Client,
    at: String,
    key: String,
}

impl App {
    /// Creates a key with these scopes.
    pub fn new(node: &Node, name: &str, scopes: &str) -> Self {
        let new = json!({ "name": name, "scopes": Vec::from_iter(scopes.split(',')) });
        let made = node.at.http("POST /v1/keys", &new.to_string());
        let (status, made) = made.expect("an answer");
        assert_eq!(status, 200, "{made}");
        let made: Value = serde_json::from_str(&made).expect("JSON");
        Self::with_key(node, made["key"].as_str().expect("a key"))
    }

    pub fn with_key(node: &Node, key: &str) -> Self {
        let status = node.at.get("/v1/status").expect("a status");
        let pin = status["certificate"].as_str().expect("a certificate");
        let trust = Trust::Pinned(pin.parse().expect("a fingerprint"));
        let tls = tls::web_client(&trust).expect("TLS");
        let http = reqwest::Client::builder().tls_backend_preconfigured(tls);
        Self {
            http: http.build().expect("a client"),
            at: format!("https://{}", node.at.listen),
            key: key.to_owned(),
        }
    }

    /// Returns a client that uses this application's key at another node.
    pub fn at(&self, node: &Node) -> Self {
        Self::with_key(node, &self.key)
    }

    pub fn request(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        self.without_key(method, path).bearer_auth(&self.key)
    }

    pub fn without_key(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        self.http.request(method, format!("{}{path}", self.at))
    }

    /// Sends a request. Returns the status and the answer, which is null if it is empty.
    pub async fn ask(&self, method: Method, path: &str, body: Value) -> (u16, Value) {
        let request = self.request(method, path);
        let request = match body {
            Value::Null => request,
            body => request.json(&body),
        };
        answer(request).await
    }

    pub async fn get(&self, path: &str) -> (u16, Value) {
        self.ask(Method::GET, path, Value::Null).await
    }

    pub async fn post(&self, path: &str, body: Value) -> (u16, Value) {
        self.ask(Method::POST, path, body).await
    }

    pub async fn patch(&self, path: &str, body: Value) -> (u16, Value) {
        self.ask(Method::PATCH, path, body).await
    }

    pub async fn delete(&self, path: &str) -> (u16, Value) {
        self.ask(Method::DELETE, path, Value::Null).await
    }

    /// Creates a user. Returns its id.
    pub async fn user(&self, sub: &str, name: &str) -> String {
        let new = json!({ "sub": sub, "name": name });
        let (status, user) = self.post("/v1/users", new).await;
        assert_eq!(status, 200, "{user}");
        user["id"].as_str().expect("an id").to_owned()
    }
}

pub async fn answer(request: reqwest::RequestBuilder) -> (u16, Value) {
    let answer = request.send().await.expect("an answer");
    let status = answer.status().as_u16();
    let text = answer.text().await.expect("all of it");
    match text.as_str() {
        "" => (status, Value::Null),
        text => (status, serde_json::from_str(text).expect(text)),
    }
}

/// The status and the name of an error.
pub fn refused((status, answer): (u16, Value)) -> (u16, String) {
    let error = &answer["error"];
    assert!(error["message"].is_string(), "{answer}");
    (status, error["name"].as_str().expect("a name").to_owned())
}

#[test]
fn an_application_manages_keys_users_groups_and_files() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--local-http=127.0.0.1:0"];
    let node = &Node::start(&folder.path().join("node"), &flags, &[]);
    runtime().block_on(async {
        // It expects no other key.
        users::keys_work_until_they_are_revoked_and_only_in_the_header(node).await;
        let shop = &App::new(node, "shop", ALL);
        // It expects the first read of a log.
        groups::keys_need_their_own_scopes_to_read_to_act_as_users_and_for_direct_chats(node, shop)
            .await;
        groups::an_application_runs_a_group(node, shop).await;
        groups::an_application_posts_as_itself_as_a_bot_and_as_a_user(node, shop).await;
        groups::the_admin_port_and_the_api_clean_or_refuse_a_name_alike(node, shop).await;
        groups::an_application_needs_scopes_and_existing_groups(node).await;
        lists::answers_have_the_sub_beside_each_id(shop).await;
        lists::all_lists_page_alike(shop).await;
        files::an_application_sends_and_receives_files(node, shop).await;
        app_data::kind_and_data_of_messages_travel_between_the_api_and_the_sdk(node, shop).await;
        app_data::groups_and_users_have_data_and_users_a_picture_and_a_status(node, shop).await;
        examples::everybody_can_read_the_description(node).await;
        users::bad_requests_get_clear_errors(node).await;
    });
}

#[test]
fn an_application_takes_part_in_conversations() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--shards=1", "--link-previews=off"];
    let node = &Node::start(&folder.path().join("node"), &flags, &[]);
    runtime().block_on(async {
        let shop = &App::new(node, "shop", ALL);
        // The first one expects no other group, and the second one no other message.
        conversation::a_group_has_its_data_before_its_members_and_lists_its_bans(shop).await;
        conversation::direct_chats_and_unread_counts_need_their_scopes(node, shop).await;
        conversation::a_streamed_answer_keeps_its_data_and_fills_no_page(shop).await;
        conversation::recalled_and_expired_messages_and_anonymous_voters_stay_hidden(node, shop)
            .await;
        blocks::a_block_stops_messages_in_all_conversations_of_two(node, shop).await;
        watching::the_next_request_finishes_the_group_of_a_key(shop).await;
        watching::the_token_of_a_visitor_opens_only_the_files_of_its_group(node, shop).await;
        watching::events_do_not_fill_the_first_page(shop).await;
        streamed::an_answer_is_interrupted_repeated_and_stopped(shop).await;
        streamed::a_long_answer_continues_in_further_messages_also_when_repeated(shop).await;
        streamed::an_answer_ends_with_its_key_and_with_its_user(node, shop).await;
    });
}

#[test]
fn an_application_uses_two_regions() {
    let cluster = Cluster::start(&["eu", "us"], &["--link-previews=off"]);
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    runtime().block_on(async {
        let shop = &App::new(eu, "shop", ALL);
        let there = &shop.at(us);
        until("the key in the other region", || async {
            (there.get("/v1/users/sub:nobody").await.0 != 401).then_some(())
        })
        .await;
        // It expects no other user or group.
        lists::lists_have_each_user_and_group_of_all_regions_once(eu, shop, there).await;
        lists::a_command_finds_a_group_of_another_region_by_its_name(eu, us);
        groups::a_repeated_request_changes_nothing_in_any_region(shop, there).await;
        conversation::a_bot_types_and_reads_a_message_its_thread_and_its_reactions(eu, shop, there)
            .await;
        watching::two_regions_get_one_group_for_a_key(shop, there).await;
        watching::watchers_get_only_the_files_since_their_arrival(eu, us, shop).await;
        users::a_disabled_user_is_disconnected_in_all_regions(us, shop, there).await;
    });
}
