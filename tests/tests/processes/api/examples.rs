//! The examples and the description of the API.

use std::path::{Path, PathBuf};
use std::process::Command;

use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Process;
use folkmoot_wire::limits;
use serde_json::{Value, json};
use tokio::time::{Duration, sleep};

use super::App;
use crate::node::Node;
use crate::people::runtime;

/// The packages that the examples need.
const PACKAGES: [&str; 5] = [
    "blake3==1.0.12",
    "grpcio-tools==1.86.1",
    "protobuf==7.37.1",
    "requests==2.34.2",
    "websockets==17.4",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Python with these packages.
fn python() -> Command {
    let tools = Command::new(root().join("scripts/ensure-python.sh"))
        .arg("examples")
        .args(PACKAGES)
        .output()
        .expect("the script runs");
    assert!(tools.status.success(), "{tools:?}");
    let tools = PathBuf::from(String::from_utf8(tools.stdout).expect("a path").trim());
    Command::new(tools.join("python3"))
}

/// An example for this node, and a key of it.
fn example(name: &str, node: &Node, key: &str) -> Command {
    let address = node.json(&["status"])["local_http"].clone();
    let address = address.as_str().expect("an address");
    let mut command = python();
    command
        .arg(root().join("docs/examples").join(name))
        .env("CHAT_KEY", key)
        .env("CHAT_URL", format!("http://{address}"));
    command
}

#[test]
fn the_examples_work() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = [
        "--local-http=127.0.0.1:0",
        "--outgoing-networks=127.0.0.0/8",
        "--link-previews=off",
    ];
    let node = Node::start(&folder.path().join("node"), &flags, &[]);
    the_example_of_a_client_works(&node);
    the_example_of_an_application_server_works(&node);
    // The last one, because its bot answers in every group.
    a_bot_answers_what_users_write(&node);
}

fn a_bot_answers_what_users_write(node: &Node) {
    let port = ports::free().expect("a port").port().to_string();
    runtime().block_on(async {
        let shop = App::new(node, "echo", "users,groups,messages");
        let url = format!("http://127.0.0.1:{port}");
        let hook = node.json(&["hook", "add", &url, "--kind", "message"]);
        let mut bot = example("bot.py", node, &shop.key);
        bot.env(
            "CHAT_HOOK_SECRET",
            hook["secret"].as_str().expect("a secret"),
        );
        let _bot = Process::from(bot.env("PORT", port).spawn().expect("python runs"));
        shop.user("ann", "Ann").await;
        let new = json!({ "name": "echo", "members": ["sub:ann"] });
        let (_, group) = shop.post("/v1/groups", new).await;
        let path = format!(
            "/v1/groups/{}/messages",
            group["id"].as_str().expect("an id")
        );
        // The node refuses this answer as too long, which must not delay the next one.
        let long = json!({ "text": "x".repeat(limits::BODY_MAX - 8) });
        assert_eq!(shop.post(&format!("{path}?as=sub:ann"), long).await.0, 201);
        let hello = json!({ "text": "hello" });
        let posted = shop.post(&format!("{path}?as=sub:ann"), hello).await;
        assert_eq!(posted.0, 201, "{}", posted.1);
        loop {
            let (_, page) = shop.get(&path).await;
            let last = page["entries"].as_array().expect("entries").last();
            let last = last.expect("an entry");
            if last["name"] == "Echo" {
                assert_eq!(last["text"], "You said: hello");
                break;
            }
            sleep(Duration::from_millis(100)).await;
        }
    });
}

fn the_example_of_an_application_server_works(node: &Node) {
    let scopes = "users,groups,messages,moderation";
    let key = node.json(&["key", "create", "--name", "shop", "--scope", scopes]);
    let key = key["key"].as_str().expect("a key");
    let output = example("server.py", node, key).output();
    let output = output.expect("python runs");
    let said = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{output:?}");
    assert!(
        said.contains("message Shop bot Order 1 is on its way"),
        "{said}"
    );
    assert!(said.contains("mute shop"), "{said}");
}

fn the_example_of_a_client_works(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let schema = std::fs::read_dir(root().join("wire/proto/folkmoot/v1")).expect("the schema");
    let schema = schema.map(|file| file.expect("a file").file_name());
    let generated = python()
        .current_dir(root().join("wire/proto"))
        .args(["-m", "grpc_tools.protoc", "-I."])
        .arg(format!("--python_out={}", folder.path().display()))
        .args(schema.map(|name| format!("folkmoot/v1/{}", name.display())))
        .output()
        .expect("python runs");
    assert!(generated.status.success(), "{generated:?}");
    let output = example("client.py", node, "")
        .env("CHAT_TOKEN", node.at.token("ann"))
        .env("PYTHONPATH", folder.path())
        .env("PYTHONUTF8", "1")
        .output()
        .expect("python runs");
    assert!(output.status.success(), "{output:?}");
    assert_eq!(
        String::from_utf8_lossy(&output.stdout),
        "2 <ann> hello\n  👍 1\n3 <ann> the menu\n  menu.txt: green tea\n"
    );
}

/// A node in the same shell would take such a variable as its own setting.
#[test]
fn no_example_reads_a_variable_of_the_node() {
    let files = std::fs::read_dir(root().join("docs/examples")).expect("the examples");
    let paths = files.map(|file| file.expect("a file").path());
    for path in paths.filter(|path| path.is_file()) {
        let source = std::fs::read_to_string(&path).expect("text");
        assert!(!source.contains("FOLKMOOT_"), "{path:?}");
    }
}

pub async fn everybody_can_read_the_description(node: &Node) {
    let nobody = App::with_key(node, "");
    let (status, document) = nobody.get("/v1/openapi.json").await;
    assert_eq!((status, &document["openapi"]), (200, &Value::from("3.1.0")));
    let page = nobody
        .request(reqwest::Method::GET, "/v1/docs")
        .send()
        .await;
    let page = page.expect("a page").text().await.expect("text");
    assert!(page.contains("/v1/groups/{group}/messages"), "{page}");
    assert!(!page.contains("src="), "{page}");
}
