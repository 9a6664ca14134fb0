//! Builds messages from the arguments of calls, and queues them in the order of the calls.

use folkmoot_client::proto::{Attachment, Content, LinkPreview};
use folkmoot_client::{ClientError, GroupId, Post, SendOptions, UserId};
use folkmoot_wire::app_data;
use futures_util::FutureExt;

use crate::datum::{Json, Kept};
use crate::failure::{Failure, Result};
use crate::rows::RefusalRow;
use crate::shared::Shared;
use crate::source::Source;

#[derive(Default)]
pub(crate) struct Draft {
    pub(crate) text: String,
    pub(crate) kind: Option<String>,
    pub(crate) data: Option<Json>,
    pub(crate) reply_to: Option<u64>,
    pub(crate) thread: Option<u64>,
    pub(crate) mentions: Vec<UserId>,
    pub(crate) files: Vec<Source>,
    pub(crate) uploaded: Vec<Kept<Attachment>>,
    pub(crate) preview: Option<Kept<LinkPreview>>,
}

impl Draft {
    /// Checks a new message, and uploads its files. Without files, this does not wait.
    pub(crate) async fn into_post(self, shared: &Shared, group: GroupId) -> Result<Post> {
        if self.text.trim().is_empty() && self.files.is_empty() && self.uploaded.is_empty() {
            return Err(Failure::invalid("a message needs a text or a file"));
        }
        self.into_edit(shared, group).await
    }

    /// Like `into_post` for an edit, which may be empty because the message keeps its files.
    pub(crate) async fn into_edit(self, shared: &Shared, group: GroupId) -> Result<Post> {
        let content = Content {
            text: self.text,
            kind: self.kind.unwrap_or_default(),
            data: self.data.map(|json| json.0).unwrap_or_default(),
            ..Content::default()
        };
        // The edge may see kind and data only hours later.
        app_data::check_content(&content)?;
        let mut post = Post::text(content.text)
            .kind(content.kind)
            .data(content.data)
            .reply_to(self.reply_to.unwrap_or_default())
            .thread(self.thread.unwrap_or_default());
        post = self.mentions.into_iter().fold(post, Post::mention);
        if let Some(preview) = self.preview {
            post = post.preview(preview.clone());
        }
        for file in self.uploaded {
            post = post.attach(file.clone());
        }
        for file in self.files {
            let group = shared.client().await?.group(group);
            post = post.attach(file.upload(shared, &group).await?);
        }
        Ok(post)
    }
}

/// Stores a message and lets the client send it. With `waits_for_commit`, returns its seq.
pub(crate) async fn send(
    shared: &Shared,
    group: GroupId,
    draft: Draft,
    mentions_all: bool,
    waits_for_commit: bool,
) -> Result<Option<u64>> {
    let (session, text) = (shared.session.clone(), draft.text.clone());
    let message = SendOptions {
        mentions_all,
        ..draft.into_post(shared, group).await?.into()
    };
    let in_order = async {
        let order = session.send_order.lock().await;
        Ok((session.client().await?, order))
    };
    let (client, order) = shared.in_time(in_order).await?;
    let group = client.group(group);
    let mut receipt = group.submit(message).await?;
    drop(order);
    client.stored().await?;
    session.check_store();
    if waits_for_commit {
        return Ok(Some(receipt.await?.seq));
    }
    // The client itself refuses a message that is too large, or too much for the outbox.
    if let Some(outcome) = tokio::task::unconstrained(&mut receipt).now_or_never() {
        outcome?;
        return Ok(None);
    }
    tokio::spawn(async move {
        // If the client ends instead, the next one sends the message.
        if let Err(error) = receipt.await
            && error != ClientError::Cancelled
            && client.stored().await.is_ok()
        {
            session.report_refusal(RefusalRow {
                group: group.id().to_string(),
                text: Some(text),
                failure: error.into(),
            });
        }
    });
    Ok(None)
}
