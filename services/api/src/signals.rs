//! Shows that a user is typing or has read a group, sends signals, and counts viewers.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use folkmoot_ports::streamed::StreamPort;
use folkmoot_wire::proto::row;
use folkmoot_wire::proto::send_signal::Signal;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, Params, PathParams};
use crate::messages::Author;
use crate::path_params::{GroupPath, UserPath};
use crate::{Api, Application, Failure};

/// How long a request waits for the home to store a read cursor. `CURSOR_CHECK` is the interval
/// between checks.
const CURSOR_WAIT: Duration = Duration::from_secs(8);
const CURSOR_CHECK: Duration = Duration::from_millis(100);

/// Operations that the API delegates to the node's edge, because connected devices must be notified
/// of them. The futures fail with the same errors as a client's equivalent requests.
pub trait LiveSignals: Send + Sync + 'static {
    /// Shows for a few seconds that a member is typing. `members`: the size of the group.
    fn start_typing(
        &self,
        group: GroupId,
        user: UserId,
        members: u32,
    ) -> BoxFuture<'_, Result<(), Fault>>;

    /// Ends a user's typing indicator early, if it was started at this node.
    fn stop_typing(&self, group: GroupId, user: UserId);

    /// Sends a signal of a member, or of the application (`None`).
    fn send_signal(
        &self,
        group: GroupId,
        sender: Option<UserId>,
        name: String,
        signal: Signal,
    ) -> BoxFuture<'_, Result<(), Fault>>;

    /// The number of members up to which the list of conversations names those of a group. The API
    /// uses the edge's value, so that applications and clients get the same list.
    fn named_members(&self) -> u32;

    /// The maximum number of a user's conversations that are sorted or added up, also as at the edge.
    fn listed_conversations(&self) -> usize;

    /// The number of sessions that have a group active.
    fn viewers(&self, group: GroupId) -> BoxFuture<'_, Result<u64, Fault>>;

    /// Returns the port that accepts the pieces of streamed messages.
    fn streams(&self) -> &dyn StreamPort;

    /// Moves a read cursor, which the home stores a moment later. `is_hidden`: others get no receipt.
    fn mark_read(
        &self,
        group: GroupId,
        user: UserId,
        seq: u64,
        is_hidden: bool,
    ) -> BoxFuture<'_, Result<(), Fault>>;
}

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(show_typing))
        .routes(routes!(mark_read))
        .routes(routes!(send_signal))
}

pub(crate) fn read_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(count_viewers))
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewSignal {
    /// The name of the signal, such as `heart`. At most 64 bytes.
    #[schema(min_length = 1)]
    name: String,
    /// A number to send. Clients receive the sum of the counts in concurrent signals with this
    /// `name`. With `as`, the maximum is 100.
    count: Option<u32>,
    /// A string of at most 1,024 bytes, to send instead of `count`. It replaces the sender's
    /// previous value for this `name`.
    value: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ViewerCount {
    /// The number of connected clients that have the group open, in all regions.
    viewers: u64,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct Typist {
    /// The member who types, such as the user of your bot. The key needs the scope `as`. Encode `+`
    /// as `%2B`.
    #[serde(rename = "as")]
    user: String,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ReadUpTo {
    /// The `seq` of the last message that the member has read. The default is the newest message.
    #[param(minimum = 1)]
    seq: Option<u64>,
}

/// Show that a member is typing
///
/// The indicator lasts 6 seconds, or until you post as this user through the same node. To keep it
/// visible, repeat the request every 4 seconds. A user can be shown as typing in one group at a
/// time, and appears online meanwhile. The user must be a member, and the group can have at most
/// 200 members.
#[utoipa::path(
    put, path = "/v1/groups/{group}/typing",
    params(GroupPath, Typist),
    responses((status = 204, description = "The member is typing")),
)]
async fn show_typing(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
    Params(typist): Params<Typist>,
) -> Result<StatusCode, Failure> {
    let group = api.chat(&application, &group).await?;
    let (user, _) = api.enabled_user(&application, &typist.user).await?;
    let value = api.writable_group(group).await?;
    api.signals
        .start_typing(group, user, value.member_count)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Send a signal
///
/// A signal is an ephemeral event, which is not stored and may be lost. Clients that have the group
/// open get it within about a second, batched with other signals. A retry sends the signal again.
#[utoipa::path(
    post, path = "/v1/groups/{group}/signals", request_body = NewSignal,
    params(GroupPath, Author),
    responses((status = 204, description = "The node has accepted the signal")),
)]
async fn send_signal(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
    Params(author): Params<Author>,
    Body(new): Body<NewSignal>,
) -> Result<StatusCode, Failure> {
    let signal = match (new.count, new.value) {
        (Some(count), None) => Signal::Count(count),
        (None, Some(value)) => Signal::Value(value),
        _ => return Err(Failure::invalid("a signal has either `count` or `value`")),
    };
    let group = api.chat_to_write(&application, &group).await?;
    api.writable_group(group).await?;
    let sender = match &author.user {
        Some(user) => Some(api.enabled_user(&application, user).await?.0),
        None => None,
    };
    api.signals
        .send_signal(group, sender, new.name, signal)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Count the viewers of a group
///
/// Counts the connected clients that have the group open, including those of non-members. A member
/// whom another user added is counted only after sending their first message. If a node fails, its
/// clients stay in the count for a few seconds.
#[utoipa::path(
    get, path = "/v1/groups/{group}/viewers",
    params(GroupPath),
    responses((status = 200, body = ViewerCount, description = "The number of viewers")),
)]
async fn count_viewers(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
) -> Result<Json<ViewerCount>, Failure> {
    let group = api.chat(&application, &group).await?;
    api.group_value(group).await?;
    let viewers = api.signals.viewers(group).await?;
    Ok(Json(ViewerCount { viewers }))
}

/// Mark messages as read by a member
///
/// Moves the member's read position forward to `seq`, never backward. Mentions of the user up to
/// `seq` become read too, which does not happen when you only post as the user. Other members see a
/// read receipt, unless the user has turned receipts off. In a group with `threads_apart`, threads
/// stay unread. The response comes once the position is stored, after about a second. The key also
/// needs the scope `as`.
#[utoipa::path(
    put, path = "/v1/groups/{group}/members/{user}/read",
    params(GroupPath, UserPath, ReadUpTo),
    responses((status = 204, description = "The read position is stored")),
)]
async fn mark_read(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, user)): PathParams<(String, String)>,
    Params(read): Params<ReadUpTo>,
) -> Result<StatusCode, Failure> {
    let group = api.chat(&application, &group).await?;
    let (user, person) = api.enabled_user(&application, &user).await?;
    let head = api.cluster_port.confirmed_head(group).await?;
    let head = head.ok_or(Code::NotFound)?;
    let seq = read.seq.unwrap_or(head.seq);
    api.signals
        .mark_read(group, user, seq, person.hides_receipts)
        .await?;
    // Deleted messages count as read without a cursor.
    if seq > head.floor_seq() {
        api.wait_for_cursor(group, user, seq).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

impl Api {
    async fn wait_for_cursor(&self, group: GroupId, user: UserId, seq: u64) -> Result<(), Fault> {
        let end = Instant::now() + CURSOR_WAIT;
        while Instant::now() < end {
            let row = self.cluster_port.row_at_home(group, RowKey::Cursor(user));
            match row.await?.and_then(|row| row.value) {
                Some(row::Value::Cursor(cursor)) if cursor.seq >= seq => return Ok(()),
                _ => sleep(CURSOR_CHECK).await,
            }
        }
        let detail = "the home of the group has not stored the mark yet";
        Err(Fault::new(Code::Unavailable, detail))
    }
}
