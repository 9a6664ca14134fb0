use folkmoot_wire::{RegionId, Slot};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use super::*;

/// Plays a server until the first message has arrived. Returns the lines that the client wrote.
async fn listen(listener: TcpListener) -> Vec<String> {
    let (mut stream, _) = listener.accept().await.unwrap();
    let (reader, mut writer) = stream.split();
    let info = b"INFO {\"headers\":true,\"max_payload\":65536}\r\n";
    writer.write_all(info).await.unwrap();
    let (mut reader, mut lines) = (BufReader::new(reader).lines(), Vec::new());
    loop {
        match reader.next_line().await.unwrap().unwrap().as_str() {
            "PING" => writer.write_all(b"PONG\r\n").await.unwrap(),
            "null" => return lines,
            line => lines.push(line.to_owned()),
        }
    }
}

/// What a hook writes to publish the event `7`, which is `null`.
async fn written_by(hook: u32) -> Vec<String> {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("nats://secret@{}/chat", listener.local_addr().unwrap());
    let networks = "127.0.0.1".parse().unwrap();
    let server = Server::parse(&url.parse().unwrap(), PORT, &networks).unwrap();
    let nats = Nats::new(hook, server);
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    tokio::select! {
        biased;
        lines = listen(listener) => lines,
        ended = nats.send(&group, "7", Value::Null) => panic!("without an answer: {ended:?}"),
    }
}

#[tokio::test]
async fn each_hook_has_its_own_message_ids_and_logs_in_with_its_token() {
    for hook in [1, 2] {
        let lines = written_by(hook).await;
        let has = |text: &str| lines.iter().any(|line| line.contains(text));
        assert!(has(&format!("Nats-Msg-Id: 7-hook-{hook}")), "{lines:?}");
        assert!(has("Content-Type: application/cloudevents+json"));
        assert!(has(r#""auth_token":"secret""#), "{lines:?}");
    }
}
