use std::fs;
use std::io::{self, BufRead, BufReader, Read};
use std::net::TcpListener;

use serde_json::json;

use super::*;

/// Answers two requests like a node that demands its key. Returns the method of each, and whether it
/// had the key.
fn serve(listener: &TcpListener, key_file: &Path) -> [(String, bool); 2] {
    [(); 2].map(|()| {
        let (mut stream, _) = listener.accept().unwrap();
        let mut reader = BufReader::new(&stream);
        let lines = reader.by_ref().lines().map(Result::unwrap);
        let head = Vec::from_iter(lines.take_while(|line| !line.is_empty()));
        let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name));
        let length = header("content-length: ").map_or(0, |length| length.parse().unwrap());
        io::copy(&mut reader.take(length), &mut io::sink()).unwrap();
        let has_key = header("authorization: ") == Some("Bearer secret");
        let (status, body) = match has_key {
            true => ("200 OK", json!({ "length": length })),
            false => ("401 Unauthorized", json!({ "key_file": key_file })),
        };
        write!(
            stream,
            "HTTP/1.1 {status}\r\nconnection: close\r\n\r\n{body}"
        )
        .unwrap();
        (head[0].split(' ').next().unwrap().to_owned(), has_key)
    })
}

#[tokio::test]
async fn a_large_body_is_sent_only_with_the_key() {
    #[expect(deprecated, reason = "the node uses this provider")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    for (length, first_method) in [(100, "POST"), (300_000, "GET")] {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let addr = listener.local_addr().unwrap();
        let folder = tempfile::tempdir().unwrap();
        let key_file = folder.path().join(admin_key::FILE);
        fs::write(&key_file, "secret").unwrap();
        let running = json!({ "admin": addr }).to_string();
        fs::write(folder.path().join("running.json"), running).unwrap();
        let node = std::thread::spawn(move || serve(&listener, &key_file));

        let client = AdminClient::at(addr, false).unwrap();
        let body = json!("a".repeat(length - 2));
        let answer = client.post("/v1/word-lists", &body).await.unwrap();
        assert_eq!(answer["length"], length);
        let expected = [(first_method.to_owned(), false), ("POST".to_owned(), true)];
        assert_eq!(node.join().unwrap(), expected);
    }
}
