//! The Rust SDK and the TypeScript SDK in one conversation. `typescript.mjs` is the other member.

use std::process::{Child, Command};

use folkmoot_client::{Post, View};

use super::everyday::file;
use super::phone::{Phone, lines, reaches};
use crate::node::Node;
use crate::people::until;

struct Program(Child);

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

pub async fn both_sdks_share_a_group(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let [rust] = Phone::several(node, ["rust"]).await;
    let other = Phone::new(node, "typescript").await.user();
    let group = rust.group_with(&[]).await;
    let status = node.at.get("/v1/status").expect("a status");
    let script = "/tests/processes/encryption/typescript.mjs";
    let program = Command::new("node")
        .arg(format!("{}{script}", env!("CARGO_MANIFEST_DIR")))
        .arg(format!(
            "ws://{}/v1/ws",
            status["local_http"].as_str().expect("on")
        ))
        .arg(group.id().to_string())
        .arg(folder.path().join("keys"))
        .env("TOKEN", node.at.token("typescript"))
        .spawn();
    let _program = Program(program.expect("Node is installed"));
    until("its keys", || async {
        rust.keys.has_keys(other).await.ok().filter(|has| *has)
    })
    .await;
    group.add(other, "TypeScript").await.expect("added");

    // More than one piece.
    let content: Vec<u8> = (0..=250).cycle().take(70_000).collect();
    let scan = group
        .upload(&mut file(folder.path(), "scan", &content).await)
        .await;
    let post = Post::text("reverse it").attach(scan.expect("uploaded"));
    let question = group.post(post).await.expect("sent").seq;
    group.react(question, "🦘", true).await.expect("reacted");
    let mut view = group.view().await.expect("a view");
    let last = |view: &View| lines(view).pop();
    reaches(&mut view, last, Some("reverse it: scan 🦘".to_owned())).await;
    let answer = view.messages().last().expect("the answer");
    let download = group.download_file(&answer.attachments[0]).await;
    let reversed = download.expect("found").bytes().await.expect("whole");
    assert!(reversed.iter().rev().eq(&content));
    let reactions = |view: &View| {
        let reactions = view.get(question)?.reactions.iter();
        Some(Vec::from_iter(
            reactions.map(|it| (it.emoji.clone(), it.count)),
        ))
    };
    reaches(&mut view, reactions, Some(vec![("🦘".to_owned(), 2)])).await;
}
