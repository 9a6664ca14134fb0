//! Returns how many members have read an entry, and which.

use folkmoot_storage::ReadersOf;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{GetReaders, GetReceipts, Readers, Receipts};
use folkmoot_wire::{Code, Fault, limits};

use super::answer::Reply;
use super::arguments::{check_list, group_id, invalid, page_limit};
use super::members::visible_members;
use crate::session::Session;
use folkmoot_ports::ReadersWanted;

/// Refuses requests about entries that the user may not see.
fn check_visible(from: u64, seq: u64) -> Result<(), Fault> {
    (seq >= from).ok_or_else(|| invalid(format!("seq {seq}: you can see entries from {from} on")))
}

fn check_has_receipts(session: &Session) -> Result<(), Fault> {
    let detail = "you have turned your receipts off, so you cannot see those of others";
    let has_receipts = session.recipient.has_receipts();
    has_receipts.ok_or_else(|| Fault::new(Code::Forbidden, detail))
}

pub(super) async fn get_receipts(session: &Session, request: &GetReceipts) -> Reply {
    let group = group_id(&request.group)?;
    let from = session.visible_from(group).await?;
    check_has_receipts(session)?;
    check_list("seqs", &request.seqs, limits::RECEIPTS)?;
    let (first, last) = (request.seqs.iter().min(), request.seqs.iter().max());
    if let (Some(first), Some(last)) = (first, last)
        && last - first > limits::RECEIPTS_APART
    {
        let detail = format!("seqs: at most {} apart", limits::RECEIPTS_APART);
        return Err(invalid(detail));
    }
    request
        .seqs
        .iter()
        .try_for_each(|seq| check_visible(from, *seq))?;
    let found = session.port().readers(group, &request.seqs).await?;
    Ok(Body::Receipts(Receipts {
        group: group.to_bytes(),
        readers: found.by_seq,
        members: found.members,
    }))
}

pub(super) async fn get_readers(session: &Session, request: &GetReaders) -> Reply {
    let group = group_id(&request.group)?;
    let from = session.visible_from(group).await?;
    check_has_receipts(session)?;
    check_visible(from, request.seq)?;
    let max = match request.unread {
        true => limits::NOT_READ_BY,
        false => limits::SMALL_GROUP,
    };
    let members = session.group_value(group).await?.member_count;
    if members > max {
        let detail = format!("only available in groups of up to {max} members: use GetReceipts");
        return Err(invalid(detail));
    }
    let wanted = ReadersWanted {
        of: ReadersOf {
            seq: request.seq,
            unread: request.unread,
            as_shown: true,
        },
        after: request.page.clone(),
        limit: page_limit(request.limit, limits::PAGE_ROWS),
    };
    let found = session.port().find_readers(group, &wanted).await?;
    Ok(Body::Readers(Readers {
        group: group.to_bytes(),
        members: visible_members(session, found.rows),
        next: found.next,
    }))
}
