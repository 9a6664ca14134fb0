//! A store shows nothing to another user, and opens without a connection for its owner.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_client::{Claim, ClientBuilder, LocalStore, Record};
use tokio::time::sleep;

use super::*;
use crate::support::store::ArchiveStore;

fn jwt(subject: &str, expires_at: u64) -> String {
    let claims = format!(r#"{{"iss":"app","sub":"{subject}","exp":{expires_at}}}"#);
    format!("header.{}.signature", URL_SAFE_NO_PAD.encode(claims))
}

/// A device on which Ann has read one message.
struct Device {
    edge: Edge,
    store: ArchiveStore,
}

impl Device {
    async fn of_ann() -> Self {
        let (edge, store) = (Edge::start(LATENCY), ArchiveStore::default());
        edge.say("for ann");
        let device = Self { edge, store };
        let builder = device.online().token(jwt("ann", 4_000_000_000));
        assert_eq!(shown(builder).await, Some(1));
        device
    }

    fn online(&self) -> ClientBuilder {
        let builder = self.edge.builder(&self.store.memory);
        builder.store(self.store.clone())
    }

    /// No edge listens at this client's address.
    fn offline(&self) -> ClientBuilder {
        Client::builder()
            .edge(Edge::address(99))
            .dialer(self.edge.client.clone())
            .store(self.store.clone())
    }
}

/// The number of messages that the client shows. `None` if it does not start.
async fn shown(builder: ClientBuilder) -> Option<usize> {
    let client = builder.connect().await.ok()?;
    let view = client.group(group()).view().await.expect("a view");
    let count = view.messages().count();
    client.close().await;
    Some(count)
}

fn failing(builder: ClientBuilder) -> ClientBuilder {
    builder.token_with(|| async { Err("no network".to_owned()) })
}

fn hanging(builder: ClientBuilder) -> ClientBuilder {
    builder.token_with(std::future::pending)
}

#[tokio::test(start_paused = true)]
async fn the_owner_starts_offline_with_any_token_or_none() {
    let device = Device::of_ann().await;
    assert_eq!(shown(device.offline().token(jwt("ann", 1))).await, Some(1));
    assert_eq!(shown(device.offline().token("opaque")).await, Some(1));
    assert_eq!(shown(failing(device.offline())).await, Some(1));
    assert_eq!(shown(failing(device.online())).await, Some(1));
    assert_eq!(shown(hanging(device.offline())).await, Some(1));
}

#[tokio::test(start_paused = true)]
async fn after_the_token_of_another_user_the_store_opens_only_with_proof() {
    let device = Device::of_ann().await;
    assert_eq!(shown(device.offline().token(jwt("bob", 1))).await, None);
    assert_eq!(shown(failing(device.offline())).await, None);
    assert_eq!(shown(device.offline().token(jwt("ann", 1))).await, Some(1));
    assert_eq!(shown(failing(device.offline())).await, Some(1));
}

#[tokio::test(start_paused = true)]
async fn a_client_that_reaches_an_edge_waits_for_a_slow_token() {
    let device = Device::of_ann().await;
    assert_eq!(shown(hanging(device.online())).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_late_token_of_another_user_ends_the_client_and_takes_back_their_messages() {
    let mut device = Device::of_ann().await;
    let builder = device.offline().token_with(|| async {
        sleep(Duration::from_secs(20)).await;
        Ok(jwt("bob", 1))
    });
    let client = builder.connect().await.expect("it cannot tell yet");
    let _receipt = client
        .group(group())
        .submit(SendOptions::text("of bob"))
        .await;
    client.stored().await.expect("stored");
    assert_eq!(device.store.load().await.expect("loaded").outbox.len(), 1);
    sleep(Duration::from_secs(30)).await;
    assert_eq!(device.store.load().await.expect("loaded").outbox.len(), 0);
    assert_matches!(client.stored().await, Err(ClientError::WrongStore { .. }));
    assert!(client.group(group()).view().await.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_store_without_a_claim_opens_offline_and_gets_one_from_its_next_session() {
    let mut device = Device::of_ann().await;
    let as_released = vec![Record::Claim(Claim::default())];
    device.store.append(as_released).await.expect("stored");
    assert_eq!(shown(device.offline().token(jwt("ann", 1))).await, Some(1));
    let online = device.online().token(jwt("ann", 4_000_000_000));
    assert_eq!(shown(online).await, Some(1));
    assert_eq!(shown(device.offline().token(jwt("bob", 1))).await, None);
}

#[tokio::test(start_paused = true)]
async fn an_edge_can_confirm_the_owner_under_another_subject() {
    let device = Device::of_ann().await;
    let renamed = jwt("ann at work", 4_000_000_000);
    assert_eq!(shown(device.online().token(&renamed)).await, Some(1));
    assert_eq!(shown(device.offline().token(&renamed)).await, Some(1));
}
