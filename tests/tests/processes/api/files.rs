//! Files between an application and its users.

use folkmoot_client::{Carrier, Post, Upload};
use reqwest::Method;
use serde_json::{Value, json};

use super::groups::id;
use super::{App, PIXEL, answer, refused};
use crate::node::Node;
use crate::people::{connect, until};

async fn send(app: &App, method: Method, path: &str, bytes: &[u8]) -> (u16, Value) {
    answer(app.request(method, path).body(bytes.to_vec())).await
}

/// The file, or the status of the refusal.
async fn download(app: &App, path: &str) -> Result<Vec<u8>, u16> {
    let answer = app
        .request(Method::GET, path)
        .send()
        .await
        .expect("an answer");
    match answer.status().as_u16() {
        200 => Ok(answer.bytes().await.expect("all of it").to_vec()),
        status => Err(status),
    }
}

pub async fn an_application_sends_and_receives_files(node: &Node, shop: &App) {
    let folder = tempfile::tempdir().expect("a folder");
    shop.user("ann", "Ann").await;
    let new = json!({ "name": "orders", "members": ["sub:ann"] });
    let group = id(shop.post("/v1/groups", new.clone()).await);
    let other = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
    let path = format!("/v1/groups/{group}");
    let messages = format!("{path}/messages");
    let ann = connect(node, "ann", Carrier::Quic).await;
    let group = ann.group(group.parse().expect("an id"));

    // Larger than a request with JSON, and than one part of a file.
    let invoice: Vec<u8> = (0..1_500_000_u32).map(|at| (at % 251) as u8).collect();
    let upload = format!("{path}/files?name=../invoice.bin");
    let form = shop
        .request(Method::POST, &upload)
        .body("--x\r\n\r\ntea\r\n--x--");
    let form = form.header("content-type", "multipart/form-data; boundary=x");
    assert_eq!(answer(form).await.0, 400);
    let file = id(send(shop, Method::POST, &upload, &invoice).await);
    let post = json!({ "files": [file] });
    let seq = shop.post(&messages, post.clone()).await.1["seq"]
        .as_u64()
        .expect("a seq");
    let message = group.message(seq).await.expect("read").expect("a message");
    assert_eq!(
        (message.text, &*message.attachments[0].name),
        (None, "invoice.bin")
    );
    let bytes = group.download(&message.attachments[0].object).await;
    assert!(bytes.expect("allowed").bytes().await.expect("read") == invoice);

    let notes = folder.path().join("notes.txt");
    std::fs::write(&notes, "to do").expect("a file");
    let mut notes = Upload::open(&notes).await.expect("a file");
    let notes = group.upload(&mut notes).await.expect("uploaded");
    let sent = group
        .post(Post::text("notes").attach(notes))
        .await
        .expect("sent");
    group.edit(sent.seq, "my notes").await.expect("edited");
    let (_, page) = shop.get(&format!("{messages}?after={seq}")).await;
    let notes = page["entries"][0]["files"][0]["id"]
        .as_str()
        .expect("an id");
    let notes_path = format!("{path}/files/{notes}");
    assert_eq!(download(shop, &notes_path).await, Ok(b"to do".to_vec()));

    // A file belongs to its group, and a key needs the scopes.
    assert_eq!(
        download(shop, &format!("{other}/files/{notes}")).await,
        Err(404)
    );
    assert_eq!(
        refused(shop.post(&format!("{other}/messages"), post).await).0,
        404
    );
    assert_eq!(
        refused(shop.post(&messages, json!({ "files": [] })).await).0,
        400
    );
    assert_eq!(
        download(&App::new(node, "writer", "post"), &notes_path).await,
        Err(403)
    );
    let reader = App::new(node, "reader", "read");
    assert_eq!(
        refused(send(&reader, Method::POST, &upload, b"x").await).0,
        403
    );

    assert_eq!(shop.delete(&format!("{messages}/{seq}")).await.0, 204);
    let recalled = format!("{path}/files/{file}");
    until("the end of the recalled file", || async {
        // Only the status: a download breaks off if its file goes meanwhile.
        let answer = shop.request(Method::GET, &recalled).send().await.ok()?;
        (answer.status().as_u16() == 404).then_some(())
    })
    .await;

    let picture = "/v1/users/sub:ann/picture";
    assert_eq!(
        refused(send(shop, Method::PUT, picture, b"a text").await).0,
        400
    );
    assert_eq!(send(shop, Method::PUT, picture, PIXEL).await.0, 204);
    let (_, first) = shop.get("/v1/users/sub:ann").await;
    assert!(first["picture"].is_string());
    assert_eq!(send(shop, Method::PUT, picture, PIXEL).await.0, 204);
    assert_eq!(shop.get("/v1/users/sub:ann").await.1, first);
    assert!(
        download(shop, picture)
            .await
            .expect("a picture")
            .starts_with(b"GIF")
    );
    assert_eq!(shop.delete(picture).await.0, 204);
    assert_eq!(download(shop, picture).await, Err(404));
}
