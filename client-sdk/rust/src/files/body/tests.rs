use std::sync::{Arc, Mutex};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_transport::Trust;
use ring::digest::{SHA256, digest};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::sync::watch;

use super::{Body, OFFER_TYPE};
use crate::file_requests::FileRequests;
use crate::token::StaticToken;

const FILE: &str = "one two three!";
const PART: usize = 4;

type Requests = Arc<Mutex<Vec<String>>>;

fn response(status: u16, kind: &str, body: &str) -> String {
    let headers = format!("content-type: {kind}\r\ncontent-length: {}", body.len());
    format!("HTTP/1.1 {status} X\r\nconnection: close\r\n{headers}\r\n\r\n{body}")
}

/// Starts a server that closes no connection. `answer` gets the request and its first wanted byte.
async fn serve(answer: impl Fn(&str, usize) -> String + Send + 'static) -> (String, Requests) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let requests = Requests::default();
    let seen = Arc::clone(&requests);
    tokio::spawn(async move {
        let mut open = Vec::new();
        while let Ok((mut socket, _)) = listener.accept().await {
            let mut request = String::new();
            while !request.ends_with("\r\n\r\n") {
                request.push(char::from(socket.read_u8().await.unwrap()));
            }
            let from = match request.split_once("bytes=") {
                Some((_, range)) => range.split_once('-').unwrap().0.parse().unwrap(),
                None => 0,
            };
            let text = answer(&request, from);
            seen.lock().unwrap().push(request);
            socket.write_all(text.as_bytes()).await.unwrap();
            open.push(socket);
        }
    });
    (address, requests)
}

/// Reads the file twice. The CDN has a wrong answer for the part that begins at the byte
/// `wrong_at`. Returns how often it was asked.
async fn read_twice(wrong_at: usize, wrong: String) -> usize {
    let (cdn, requests) = serve(move |_, from| match from == wrong_at {
        true => wrong.clone(),
        false => response(206, "text/html", &FILE[from..FILE.len().min(from + PART)]),
    })
    .await;
    let (edge, _) = serve(move |request, from| {
        let rest = &FILE[from..];
        if !request.contains(OFFER_TYPE) {
            return response(if from == 0 { 200 } else { 206 }, "video/mp4", rest);
        }
        let parts = rest.as_bytes().chunks(PART).take(2);
        let hashes = parts.map(|part| URL_SAFE_NO_PAD.encode(digest(&SHA256, part)));
        let hashes: Vec<String> = hashes.collect();
        let offer = json!({
            "url": format!("http://{cdn}/file"), "type": "video/mp4",
            "size": FILE.len(), "part": PART, "hashes": hashes,
        });
        response(200, OFFER_TYPE, &offer.to_string())
    })
    .await;
    let (_session, edge) = watch::channel(Some(crate::file_requests::CurrentEdge {
        address: edge,
        visitor_token: None,
    }));
    let token = Arc::new(StaticToken("secret".to_owned()));
    let files = FileRequests::new(edge, token, Ok(Trust::Public), true);
    for _ in 0..2 {
        let mut body = Body::open(&files, "/group/file".to_owned()).await.unwrap();
        assert_eq!(body.kind(), "video/mp4");
        let mut bytes: Vec<u8> = Vec::new();
        while let Some(chunk) = body.chunk().await.unwrap() {
            bytes.extend_from_slice(&chunk);
        }
        assert_eq!(bytes, FILE.as_bytes());
    }
    let requests = requests.lock().unwrap();
    assert!(!requests.concat().contains("secret"));
    requests.len()
}

#[tokio::test]
async fn all_parts_come_from_a_cdn_that_works() {
    assert_eq!(read_twice(usize::MAX, String::new()).await, 2 * 4);
}

#[tokio::test]
async fn the_edge_continues_after_a_wrong_answer_of_the_cdn() {
    for wrong in [
        response(206, "video/mp4", "four"),
        response(206, "video/mp4", "on"),
        response(200, "video/mp4", FILE),
        response(200, "text/html", "<h1>Try again later</h1>"),
        response(503, "text/html", ""),
    ] {
        assert_eq!(read_twice(0, wrong.clone()).await, 1);
        assert_eq!(read_twice(3 * PART, wrong).await, 4);
    }
}

#[tokio::test]
async fn the_edge_continues_when_the_cdn_hangs() {
    let half = response(206, "video/mp4", "two ").replace("two ", "tw");
    let asked = tokio::join!(read_twice(0, String::new()), read_twice(PART, half));
    assert_eq!(asked, (1, 2));
}
