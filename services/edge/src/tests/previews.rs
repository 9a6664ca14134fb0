//! Rights and limits of link previews.

use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_ports::previews::PreviewService;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Content, Kind, LinkPreview, PreviewLink};
use folkmoot_wire::{Code, Fault, limits};
use prost::Message;

use super::client::{Client, error};
use super::world::World;
use crate::EdgeOptions;

const URL: &str = "https://example.org";

#[derive(Debug)]
struct NoPages;

#[async_trait]
impl PreviewService for NoPages {
    async fn preview(&self, _: &str) -> Result<Option<LinkPreview>, Fault> {
        Ok(None)
    }
}

async fn ask(client: &mut Client, url: &str) -> Body {
    client
        .call(Request::PreviewLink(PreviewLink { url: url.into() }))
        .await
}

#[tokio::test(start_paused = true)]
async fn each_user_gets_a_limited_number() {
    let world = World::with(EdgeOptions {
        previews: Some(Arc::new(NoPages)),
        ..EdgeOptions::default()
    });
    let none = Body::LinkPreview(LinkPreview::default());
    let mut ann = Client::connect(&world, "ann").await;
    assert_eq!(
        error(ask(&mut ann, "ftp://example.org").await).0,
        Code::Invalid
    );
    for _ in 0..limits::previews::PER_MINUTE {
        assert_eq!(ask(&mut ann, URL).await, none);
    }
    let mut phone = Client::connect(&world, "ann").await;
    assert_eq!(error(ask(&mut phone, URL).await).0, Code::TooManyRequests);
    let mut bob = Client::connect(&world, "bob").await;
    assert_eq!(ask(&mut bob, URL).await, none);
}

#[tokio::test(start_paused = true)]
async fn an_edge_without_previews_makes_none_and_still_checks_them() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    assert_eq!(error(ask(&mut ann, URL).await).0, Code::Forbidden);
    let group = ann.create("tea", |_| {}).await;
    let content = Content {
        text: "no link".into(),
        preview: Some(LinkPreview {
            url: URL.into(),
            ..LinkPreview::default()
        }),
        ..Content::default()
    };
    let send = ann.entry(group, Kind::Message, content.encode_to_vec().into());
    assert_eq!(error(ann.call(Request::Send(send)).await).0, Code::Invalid);
}
