//! One client's stream, from `Hello` to `Closing`.
//!
//! A reader accepts up to [`limits::SESSION_REQUESTS`] open requests, and a writer empties the
//! outbound queue. Requests that have to wait run in their own tasks, so that the reader can
//! continue. The reader itself waits only when the session has no memory left for requests or
//! replies: the edge reads nothing from a client that does not read its replies.

mod hello;
mod reader;
#[cfg(test)]
mod tests;
mod writer;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_replication::meta::creators::is_provider_paused;
use folkmoot_transport::{Connection, FrameRecv, FrameSend, FramedStream, finish_and_close};
use folkmoot_wire::proto::{Closing, server_frame};
use folkmoot_wire::{Code, Fault, limits};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout, timeout_at};

use crate::auth::check_creator;
use crate::calls::Calls;
use crate::frames::{encode, push};
use crate::requests::edges::other_edges;
use crate::session::{Greeting, Session};
use crate::state::Core;
use crate::stats::Counters;
pub(crate) use hello::authenticate;
use writer::write;

/// How long a closing session waits for the replies to its open requests.
const GRACE: Duration = Duration::from_secs(2);
/// How long a closing session waits until the remaining frames are written.
const FLUSH: Duration = Duration::from_secs(5);
/// Maximum time over which the reconnects are spread when clients have to move to other edges. Up
/// to this limit, each session adds one millisecond.
const MOVE_SPREAD: Duration = Duration::from_secs(2);
/// Maximum interval between two checks for an expired token. A single timer could fire too late,
/// because timers stop while the machine sleeps.
const TOKEN_CHECK: Duration = Duration::from_secs(60);

/// Why a session ends.
#[derive(Debug)]
enum End {
    /// The client has disconnected.
    Left,
    /// Writing to the client has failed.
    Broken(Code),
    /// The edge ends the session, and tells the client this reason.
    Close(Fault),
}

/// Serves a connection until it ends.
pub(crate) async fn serve(
    core: Arc<Core>,
    calls: Option<Arc<Calls>>,
    connection: Arc<dyn Connection>,
) {
    let stopped = core.stopped.clone();
    tokio::select! {
        biased;
        () = stopped.cancelled() => {
            connection.close(Code::Draining as u32, Code::Draining.name());
        }
        () = greet(core, calls, Arc::clone(&connection)) => {}
    }
}

/// Refuses a client because the edge is full, and tells the client when to return. Without
/// this, all refused clients would return at once.
pub(crate) async fn refuse_busy(core: Arc<Core>, connection: Arc<dyn Connection>) {
    let fault = core.retry_within(limits::GREETING_WAIT, Code::Busy);
    let refused = async {
        let _refusal = core.refusals.enter()?;
        let accepted = timeout(limits::HELLO_DEADLINE, connection.accept()).await;
        // Keeps the receiving half of the stream open, without reading from it.
        let FramedStream { tx, rx: _rx } = accepted.ok()?.ok()??;
        refuse(&core, &connection, tx, 0, fault).await;
        Some(())
    };
    tokio::select! {
        biased;
        () = core.stopped.cancelled() => {}
        _ = refused => {}
    }
    connection.close(Code::Busy as u32, Code::Busy.name());
}

/// Waits for `Hello` until its deadline, and then runs the session.
async fn greet(core: Arc<Core>, calls: Option<Arc<Calls>>, connection: Arc<dyn Connection>) {
    let deadline = Instant::now() + limits::HELLO_DEADLINE;
    let FramedStream { tx, mut rx } = match timeout_at(deadline, connection.accept()).await {
        Ok(Ok(Some(stream))) => stream,
        Ok(Ok(None)) => return,
        Ok(Err(error)) => return connection.close(error.code() as u32, &error.to_string()),
        Err(_) => {
            let code = Code::HelloTimeout;
            return connection.close(code as u32, code.name());
        }
    };
    let first = match timeout_at(deadline, rx.recv()).await {
        Ok(Ok(Some(frame))) => Ok(frame),
        Ok(Ok(None)) => return,
        Ok(Err(error)) => Err(Fault::new(error.code(), error.to_string())),
        Err(_) => Err(Code::HelloTimeout.into()),
    };
    let greeting = match first {
        // Boxed at once, because this variable takes up memory in the task for the whole session.
        Ok(frame) => Box::pin(hello::check(&core, frame))
            .await
            .map(|greeting| Box::new(greeting.over(connection.kind()))),
        Err(fault) => Err((0, fault)),
    };
    match greeting {
        Ok(greeting) => run(core, calls, connection, greeting, tx, rx).await,
        Err((id, fault)) => Box::pin(refuse(&core, &connection, tx, id, fault)).await,
    }
}

/// Sends the reason why there will be no session, and closes the connection. The reason is the
/// reply to the request `id`, or a `Closing` frame if `id` is 0.
async fn refuse(
    core: &Core,
    connection: &Arc<dyn Connection>,
    mut tx: Box<dyn FrameSend>,
    id: u64,
    fault: Fault,
) {
    let frame = if id == 0 {
        closing(core, &**connection, &fault)
    } else {
        encode(id, server_frame::Body::Error((&fault).into()))
    };
    let (code, reason) = (fault.code as u32, fault.to_string());
    let last = async {
        if tx.send(frame).await.is_ok() {
            finish_and_close(&**connection, tx, code, &reason).await;
        }
    };
    let _ = timeout(FLUSH, last).await;
    connection.close(code, &reason);
}

/// Encodes `Closing`, the last frame. For a client that is sent away, it lists other edges.
fn closing(core: &Core, connection: &dyn Connection, fault: &Fault) -> Bytes {
    let sends_away = matches!(fault.code, Code::Draining | Code::ClockDrift | Code::Busy);
    push(server_frame::Body::Closing(Closing {
        edges: sends_away.then(|| other_edges(core, connection.remote().ip())),
        code: fault.code as u32,
        reason: fault.to_string(),
        retry_after_ms: fault.retry_after_ms,
    }))
}

/// Runs the session of a client whose `Hello` was accepted, until it has ended.
async fn run(
    core: Arc<Core>,
    calls: Option<Arc<Calls>>,
    connection: Arc<dyn Connection>,
    greeting: Box<Greeting>,
    tx: Box<dyn FrameSend>,
    mut rx: Box<dyn FrameRecv>,
) {
    let sessions = core.counters.sessions(connection.kind());
    sessions.fetch_add(1, Ordering::Relaxed);
    let session = Arc::new(Session::new(
        Arc::clone(&core),
        calls,
        &greeting,
        Arc::clone(&connection),
    ));
    let outbound = Arc::clone(&session.recipient.outbound);
    let writer = write(
        Arc::clone(&outbound),
        Arc::clone(&connection),
        tx,
        core.options.stall,
    );
    let writer = tokio::spawn(writer);
    core.add(&session.recipient, &greeting.hello);
    let wait_for_expiry = Box::pin(wait_for_expiry(&core, &session, greeting.identity.key));
    let end = tokio::select! {
        biased;
        code = outbound.failed() => match code {
            Code::UserDisabled | Code::TokenExpired => End::Close(code.into()),
            // The user's home is unreachable. A lost connection gives the same code, but closes the
            // queue.
            Code::Unavailable if !outbound.is_closed() => End::Close(code.into()),
            code => End::Broken(code),
        },
        () = core.turn_to_leave() => {
            End::Close(core.retry_within(move_spread(&core), Code::Draining))
        }
        () = core.sent_away() => End::Close(core.retry_within(MOVE_SPREAD, Code::ClockDrift)),
        code = wait_for_expiry => End::Close(code.into()),
        end = session.read(greeting, &mut rx) => end,
    };
    Box::pin(session.finish(&connection, end, writer)).await;
    sessions.fetch_sub(1, Ordering::Relaxed);
}

/// The time over which the clients of a stopping edge spread their reconnects. It is short if there
/// are few clients, or if they are sent away one after another.
fn move_spread(core: &Core) -> Duration {
    let all_leave = core.draining.is_cancelled();
    let sessions = if all_leave {
        core.session_count().max(1)
    } else {
        1
    };
    Duration::from_millis(sessions as u64).min(MOVE_SPREAD)
}

/// Keeps [`Core::paused_providers`] current, so that other changes of the cluster wake no account's
/// connection.
pub(crate) async fn follow_providers(core: &Core) {
    loop {
        let placement = core.cluster_port.placement();
        let state = placement.state();
        let paused: Vec<String> = (state.providers.iter())
            .filter(|provider| is_provider_paused(state, &provider.name))
            .map(|provider| provider.name.clone())
            .collect();
        if *core.paused_providers.borrow() != paused {
            core.paused_providers.send_replace(paused);
        }
        core.cluster_port.placement_newer_than(state.version).await;
    }
}

/// Waits until the session's token or the user's time-limited access expires, and returns the
/// reason. A token also ends when its creator leaves, its key is replaced, or its key or provider
/// is paused. `token_key` is the fingerprint of the key that has verified the token.
async fn wait_for_expiry(core: &Core, session: &Session, token_key: u64) -> Code {
    let mut key_ends = std::pin::pin!(async {
        let mut auth = core.auth.subscribe();
        let _ = auth.wait_for(|auth| !auth.has_key(token_key)).await;
    });
    let (recipient, token_ends_ms) = (&session.recipient, session.token_ends_ms);
    let mut paused_providers = core.paused_providers.subscribe();
    loop {
        let version = core.cluster_port.placement().state().version;
        if check_creator(&*core.cluster_port, &session.token_creator).is_err() {
            return Code::TokenExpired;
        }
        let has_paused_provider = !paused_providers.borrow_and_update().is_empty();
        // Only the row of sessions knows at which provider this one began.
        if let Some(claim) = recipient.account_session
            && has_paused_provider
            && let Err(Fault { code, .. }) =
                Box::pin(core.check_session(recipient.user, claim)).await
        {
            return code;
        }
        let (ends_ms, code) = match recipient.until_ms.load(Ordering::Relaxed) {
            until_ms if (1..=token_ends_ms).contains(&until_ms) => (until_ms, Code::UserDisabled),
            _ => (token_ends_ms, Code::TokenExpired),
        };
        let left = match ends_ms.saturating_sub(core.cluster_port.wall_ms()) {
            0 => return code,
            left => Duration::from_millis(left).min(TOKEN_CHECK),
        };
        let roles_may_change = async { core.cluster_port.placement_newer_than(version).await };
        tokio::select! {
            biased;
            _ = timeout(left, recipient.until_changed.notified()) => {}
            () = roles_may_change, if !session.token_creator.is_empty() => {}
            _ = paused_providers.changed(), if recipient.account_session.is_some() => {}
            () = &mut key_ends, if recipient.account_session.is_none() => return Code::TokenExpired,
        }
    }
}

impl Session {
    /// Ends the session: stops its pushes, waits for the replies to its open requests, sends
    /// the reason, and waits until everything is written.
    async fn finish(
        &self,
        connection: &Arc<dyn Connection>,
        end: End,
        writer: JoinHandle<Option<Box<dyn FrameSend>>>,
    ) {
        self.core.remove(&self.recipient);
        let outbound = &self.recipient.outbound;
        if !matches!(end, End::Broken(_)) {
            self.tasks.close();
            let _ = timeout(GRACE, self.open.all_answered()).await;
        }
        self.cancel.cancel();
        self.sends.clear();
        self.activations.clear();
        let (code, reason) = match &end {
            End::Left => (0, "goodbye".to_owned()),
            End::Broken(code) => (*code as u32, code.name().to_owned()),
            End::Close(fault) => {
                outbound.last(closing(&self.core, &**connection, fault));
                (fault.code as u32, fault.to_string())
            }
        };
        match &end {
            End::Broken(Code::SlowConsumer) => Counters::add(&self.core.counters.slow_consumers),
            End::Close(fault) if (100..=104).contains(&(fault.code as u32)) => {
                Counters::add(&self.core.counters.bad_frames);
            }
            _ => {}
        }
        outbound.close();
        let abort = writer.abort_handle();
        let last = async {
            if let Ok(Some(tx)) = writer.await {
                finish_and_close(&**connection, tx, code, &reason).await;
            }
        };
        if timeout(FLUSH, last).await.is_err() {
            abort.abort();
        }
        tracing::debug!(user = %self.user, code, reason, "session ended");
        connection.close(code, &reason);
    }
}
