//! Incoming webhooks: URLs that accept what other systems would post to Slack, and respond as these
//! systems expect.

mod admission;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{ConnectInfo, Path, State};
use axum::routing::post;
use folkmoot_actions::access::{Credential, judge, person_of, with_mark};
use folkmoot_ports::bots::{
    OLD_WEBHOOK_REFUSED, bots_of, has_refused_old_webhook, is_webhook_paused, parse_webhook_path,
};
use folkmoot_ports::moderation::ModerationService;
use folkmoot_ports::{ClusterPort, member_of};
use folkmoot_wire::proto::{Append, IncomingWebhook, Role, meta_command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, UserId, limits};
use futures_util::StreamExt;
use tokio::time::{Instant, timeout};

use crate::attempt::{self, hash_prefix};
use crate::messages::message;
use crate::tool_error::ToolError;
use crate::{answer, slack};
use admission::Admission;

/// How long a request waits for the home of the webhook's creator, or for the meta shard.
const CREATOR_WAIT: Duration = Duration::from_secs(1);

/// The state that all requests to incoming webhooks share.
struct Incoming {
    cluster_port: Arc<dyn ClusterPort>,
    moderation: Arc<dyn ModerationService>,
    admission: Admission,
}

pub(crate) fn routes(
    cluster_port: Arc<dyn ClusterPort>,
    moderation: Arc<dyn ModerationService>,
) -> Router {
    let incoming = Incoming {
        cluster_port,
        moderation,
        admission: Admission::new(),
    };
    Router::new()
        .route("/v1/in/{webhook}", post(receive))
        .method_not_allowed_fallback(answer::unknown_method)
        .with_state(Arc::new(incoming))
}

async fn receive(
    State(incoming): State<Arc<Incoming>>,
    ConnectInfo(remote): ConnectInfo<SocketAddr>,
    Path(path): Path<String>,
    body: Body,
) -> Result<&'static str, ToolError> {
    let (cluster_port, admission) = (&*incoming.cluster_port, &incoming.admission);
    let (group, hash) = parse_webhook_path(&path).ok_or(ToolError::UNKNOWN)?;
    let admitted = admission.admit(group, &hash, remote.ip(), Instant::now());
    admitted.map_err(ToolError::rate_limited)?;
    let webhook = find(cluster_port, group, &hash).await?;
    admission.learn(group, &hash, webhook.is_some());
    let webhook = webhook.ok_or(ToolError::UNKNOWN)?;
    check_creator(cluster_port, group, &webhook).await?;
    let (body, is_partial) = read_beginning(body).await?;
    let posted = slack::read(&body, is_partial)?;
    let mut random = [0; 32];
    cluster_port.random(&mut random);
    let append = Append {
        device: hash_prefix(blake3::hash(&webhook.hash).as_bytes()),
        client_msg_id: ClientMsgId::new(cluster_port.stamp()?, hash_prefix(&random)).to_bytes(),
        sender_name: posted.name.unwrap_or_else(|| webhook.name.clone()),
        mentions_all: posted.mentions_all,
        ..Append::default()
    };
    attempt::post(
        cluster_port,
        Some(&incoming.moderation),
        group,
        message(append, &posted.text),
        webhook,
    )
    .await?;
    Ok("ok")
}

async fn find(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    hash: &Bytes,
) -> Result<Option<IncomingWebhook>, Fault> {
    // Only the home knows that a webhook was revoked a moment ago.
    let row = match cluster_port.row_at_home(group, RowKey::Bots).await {
        Err(fault) if fault.code == Code::NotFound => None,
        row => row?,
    };
    let mut webhooks = bots_of(row).webhooks.into_iter();
    Ok(webhooks.find(|webhook| webhook.hash == hash))
}

/// Refuses a webhook whose creator is disabled, muted, blocked or no longer an admin. The last case
/// covers creators who lost the role before the cluster began to revoke webhooks on such a loss.
async fn check_creator(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    webhook: &IncomingWebhook,
) -> Result<(), ToolError> {
    let now_ms = cluster_port.wall_ms();
    if is_webhook_paused(cluster_port.placement().state(), webhook, now_ms) {
        if webhook.key.is_empty() {
            note_refused_old_webhook(cluster_port, now_ms).await;
        }
        return Err(ToolError::PROHIBITED);
    }
    let Ok(creator) = UserId::from_slice(&webhook.by) else {
        // An application created it.
        return Ok(());
    };
    let person = cluster_port.row_at_home(creator.self_group(), RowKey::Person);
    let (member, person) = tokio::join!(
        cluster_port.row_at_home(group, RowKey::Member(creator)),
        timeout(CREATOR_WAIT, person),
    );
    let authority = member_of(member?).ok().and_then(|member| member.authority);
    if authority.is_none_or(|authority| authority.role < Role::Admin as i32) {
        return Err(ToolError::UNKNOWN);
    }
    if authority.is_some_and(|authority| authority.silenced_until_ms() > cluster_port.wall_ms()) {
        return Err(ToolError::PROHIBITED);
    }
    // Ignore a failed read: alerts must arrive while the creator's home is unreachable, just as
    // users can still connect then.
    let person = person.ok().and_then(Result::ok).flatten();
    let person = with_mark(cluster_port.placement().state(), creator, person_of(person));
    judge(Credential::Standing, &person, cluster_port.wall_ms()).map_err(|_| ToolError::PROHIBITED)
}

/// Records in the meta shard that a paused old webhook was refused, so that a finding can report
/// the pause. If that fails, the next refusal tries again.
async fn note_refused_old_webhook(cluster_port: &dyn ClusterPort, now_ms: u64) {
    if has_refused_old_webhook(cluster_port.placement().state(), now_ms) {
        return;
    }
    let note = meta_command::Op::set_setting(OLD_WEBHOOK_REFUSED, now_ms.to_string());
    let _ = timeout(CREATOR_WAIT, cluster_port.change_cluster(note)).await;
}

/// Returns the beginning of a body, and whether more followed. Reads and discards the rest, because
/// many clients read no response until they have sent everything.
async fn read_beginning(body: Body) -> Result<(Vec<u8>, bool), ToolError> {
    let (mut beginning, mut length) = (Vec::new(), 0);
    let mut chunks = body.into_data_stream();
    while length <= limits::WEBHOOK_REQUEST_MAX
        && let Some(chunk) = chunks.next().await
    {
        let chunk = chunk.map_err(|_| ToolError::NO_JSON)?;
        let room = limits::WEBHOOK_READ_MAX - beginning.len();
        beginning.extend_from_slice(&chunk[..room.min(chunk.len())]);
        length += chunk.len();
    }
    Ok((beginning, length > limits::WEBHOOK_READ_MAX))
}
