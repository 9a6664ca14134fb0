//! Hides a user's status and presence from those whom the user has blocked. They also stay hidden
//! if the user's blocks cannot be read in time.

use std::time::Duration;

use folkmoot_actions::consent::contact_in;
use folkmoot_wire::UserId;
use tokio::time::timeout;

use crate::session::Session;

/// Timeout for reading whether a user has blocked another.
const WAIT: Duration = Duration::from_secs(1);

/// Whether `user` has blocked the session's user. Also true if the read fails or times out.
pub(super) async fn may_be_blocked_by(session: &Session, user: UserId) -> bool {
    if user == session.user {
        return false;
    }
    let read = contact_in(session.port(), user.self_group(), session.user);
    match timeout(WAIT, Box::pin(read)).await {
        Ok(Ok(contact)) => contact.is_some_and(|contact| contact.blocked),
        _ => true,
    }
}

/// The status of `user`, as the user of the session sees it.
pub(super) async fn shown_status(session: &Session, user: UserId, status: String) -> String {
    match !status.is_empty() && may_be_blocked_by(session, user).await {
        true => String::new(),
        false => status,
    }
}
