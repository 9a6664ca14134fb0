//! Reports and the notices of moderators.

use folkmoot_client::proto::ReportReason;
use folkmoot_client::{Client, Group, ModeratorNotice, Report, UserId};
use futures_util::stream::try_unfold;

use super::Optionally;
use crate::datum::Kept;
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::lines::lines;
use crate::shared::Shared;

lines! { shared;
    on group: Group, needs Turn {
        /// Reports a message to the moderators, with a `text` of at most 300 characters. Pass what the
        /// user saw as `quote`, in case that the author has just recalled it. In a direct chat,
        /// moderators get the messages around it only with `with_context`.
        report_message(
            seq: u64, reason: ReportReason, text: String = "", quote: String = "", with_context: bool = false,
        ) = {
            let report = Report::message(group.id(), seq, reason).text(text).quote(&quote);
            send(&shared, report.when(with_context, Report::with_context)).await?
        };
        /// Reports this group to the moderators.
        report(#[swift = "reason"] reason: ReportReason, text: String = "") =
            send(&shared, Report::group(group.id(), reason).text(text)).await?;
    }

    on client: Client, needs Turn {
        /// Reports a user to the moderators. It does not `block` that user.
        report_user(user: UserId, reason: ReportReason, text: String = "") =
            client.report(Report::person(user, reason).text(text)).await?;
        /// The latest decisions about this user and about their reports, and then each later list.
        watch_moderator_notices() -> Stream<Vec<Kept<ModeratorNotice>>> = notices(client).await;
        /// Sets `is_seen` of a notice, on all devices.
        mark_notice_seen(notice: Kept<ModeratorNotice>) = client.mark_notice_seen(&notice.id).await?;
        /// Objects to a decision with at most 300 characters. It needs `may_answer`, and ends it.
        answer_notice(notice: Kept<ModeratorNotice>, text: String) =
            client.answer_notice(&notice.id, text).await?;
    }
}

async fn send(shared: &Shared, report: Report) -> Result<()> {
    let client = shared.session.running_client();
    let client = client.ok_or_else(Failure::closed)?;
    Ok(client.report(report).await?)
}

async fn notices(client: Client) -> Stream<Vec<Kept<ModeratorNotice>>> {
    let first = (client.moderator_notices().await, client, false);
    let lists = try_unfold(first, |(mut moderator_notices, client, waits)| async move {
        if waits && moderator_notices.next().await.is_none() {
            // This fails with the reason of the end.
            client.stored().await?;
            return Ok(None);
        }
        let list = Kept::each(moderator_notices.list().to_vec());
        Ok(Some((list, (moderator_notices, client, true))))
    });
    Stream::of_states(lists)
}
