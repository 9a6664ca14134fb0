//! A client with the Rust SDK of an earlier release: `old-sdk EDGE AUTHORITY TOKEN GROUP`.
//!
//! It sends each line of its input as a message, after 100 other requests. It prints the messages
//! that it shows, and what quinn says about packets: that SDK does not pass the statistics on.

use std::error::Error;
use std::fmt::Debug;

use folkmoot_client::Client;
use tokio::sync::mpsc;
use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Metadata, Subscriber};

struct Packets;

impl Subscriber for Packets {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.is_event() && metadata.target() == "quinn_proto::connection"
    }

    fn event(&self, event: &Event<'_>) {
        event.record(&mut |field: &Field, value: &dyn Debug| {
            if field.name() == "message" {
                println!("quinn: {value:?}");
            }
        });
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let words = Vec::from_iter(std::env::args().skip(1));
    let [edge, authority, token, group] = &words[..] else {
        return Err("usage: old-sdk EDGE AUTHORITY TOKEN GROUP".into());
    };
    tracing::subscriber::set_global_default(Packets)?;
    let builder = Client::builder().edge(edge).token(token).only_quic();
    let builder = builder.trust_ca_pem(&std::fs::read_to_string(authority)?);
    let client = builder.connect().await?;
    let group = client.group(group.parse()?);
    let mut view = group.view().await?;
    tokio::spawn(async move {
        loop {
            let texts = view.messages().filter_map(|message| message.text.as_ref());
            println!("shows: {}", serde_json::json!(Vec::from_iter(texts)));
            if view.next().await.is_none() {
                break;
            }
        }
    });

    let (typed, mut lines) = mpsc::channel(1);
    std::thread::spawn(move || {
        let mut input = std::io::stdin().lines();
        input.try_for_each(|line| typed.blocking_send(line))
    });
    while let Some(line) = lines.recv().await {
        for _ in 0..100 {
            group.info().await?;
            // An edge limits the requests of a session.
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
        group.send(line?).await?;
    }
    client.close().await;
    Ok(())
}
