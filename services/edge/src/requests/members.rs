//! Returns the members of a group, by page.

use bytes::Bytes;
use folkmoot_storage::Sorted;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetMembers, Member, MemberOrder, MemberStatus, MemberValue, Members, Role, RoleCount, Row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, bans, limits, text};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use super::answer::Reply;
use super::arguments::{check_list, group_id, invalid, page_limit, user_id};
use crate::fanout::seen_by_others;
use crate::session::Session;
use folkmoot_ports::{MembersWanted, is_member, member_in};

/// Number of concurrent reads when members are requested by id.
const AT_ONCE: usize = 16;

/// Returns a page of members. The token for the next page is opaque to clients. In the order
/// by user it is the last member's id; in other orders the cluster creates it.
pub(super) async fn get_members(session: &Session, request: &GetMembers) -> Reply {
    let group = group_id(&request.group)?;
    let me = session.member(group).await?;
    if request.banned && me.authority.unwrap_or_default().role < Role::Admin as i32 {
        return Err(Fault::new(Code::Forbidden, "only admins can list the bans"));
    }
    let page = page(session, group, request).await?;
    Ok(Body::Members(page))
}

/// The page as the user of this session may see it. The caller has checked the user's rights.
pub(super) async fn page(
    session: &Session,
    group: GroupId,
    request: &GetMembers,
) -> Result<Members, Fault> {
    if request.page.len() > limits::MEMBER_PAGE_TOKEN {
        return Err(invalid_page());
    }
    let sorted = sorted(request)?;
    let read = async {
        match sorted {
            None if !request.users.is_empty() => {
                members_among(session, group, &request.users).await
            }
            None => by_user(session, group, request).await,
            Some(sorted) => by_index(session, group, request, sorted).await,
        }
    };
    // Pages are cached only for active groups: the node has their heads, and so can tell whether a
    // page is outdated.
    let (core, viewer) = (&session.core, session.recipient.id);
    let is_common = request.prefix.is_empty() && request.users.is_empty() && !request.banned;
    let mut page = match core.fanout.members_if_active(viewer, &group) {
        Some(members) if is_common && members > limits::SMALL_GROUP => {
            let head = session.head(group).await?;
            let shared = core.member_pages.page(request, &head, members);
            shared.members.get_or_init(|| read).await.clone()?
        }
        _ => read.await?,
    };
    hide_settings(session, &mut page.members);
    Ok(page)
}

fn invalid_page() -> Fault {
    invalid("page: use the token of the previous reply to the same request")
}

/// The requested order, or `None` for the order by user, which needs no index.
fn sorted(request: &GetMembers) -> Result<Option<Sorted>, Fault> {
    let order = MemberOrder::try_from(request.order)
        .map_err(|_| invalid("order: not supported by this version"))?;
    if order != MemberOrder::Role && request.role != 0 {
        return Err(invalid("role: requires the order by role"));
    }
    if order != MemberOrder::Nick && !request.prefix.is_empty() {
        return Err(invalid("prefix: requires the order by nick"));
    }
    if order != MemberOrder::User && request.banned {
        return Err(invalid("banned: requires the order by user"));
    }
    if (order != MemberOrder::User || request.banned) && !request.users.is_empty() {
        return Err(invalid("users: requires the order by user, without banned"));
    }
    match order {
        MemberOrder::User => Ok(None),
        MemberOrder::Role => match Role::try_from(request.role) {
            Ok(role) if role != Role::None => Ok(Some(Sorted::Role(role as u8))),
            _ => Err(invalid("role: required for the order by role")),
        },
        MemberOrder::Nick if text::length(&request.prefix) > limits::NICK_MAX => {
            Err(invalid("prefix: longer than the longest nick"))
        }
        MemberOrder::Nick => Ok(Some(Sorted::Nick(request.prefix.clone()))),
    }
}

/// Reads the member rows of `users`, and leaves out those who are not members.
async fn members_among(
    session: &Session,
    group: GroupId,
    users: &[Bytes],
) -> Result<Members, Fault> {
    check_list("users", users, limits::MEMBERS_NAMED)?;
    let cluster_port = session.port();
    let mut reads = Vec::with_capacity(users.len());
    for user in users {
        reads.push(cluster_port.row(group, RowKey::Member(user_id(user)?)));
    }
    let rows = stream::iter(reads).buffered(AT_ONCE);
    let rows: Vec<Option<Row>> = rows.try_collect().await?;
    Ok(Members {
        group: group.to_bytes(),
        members: users_among(rows.into_iter().flatten().collect(), is_member),
        ..Members::default()
    })
}

/// Reads a page of members, or of banned users, in the order of their ids.
async fn by_user(
    session: &Session,
    group: GroupId,
    request: &GetMembers,
) -> Result<Members, Fault> {
    let mut after = match request.page.len() {
        0 => Bytes::new(),
        _ => UserId::from_slice(&request.page)
            .map(|user| RowKey::Member(user).to_bytes())
            .map_err(|_| invalid_page())?,
    };
    let cluster_port = session.port();
    let kind = Some(RowKind::Member);
    let limit = page_limit(request.limit, limits::PAGE_ROWS);
    if request.banned {
        let wanted = MembersWanted {
            sorted: Sorted::Banned,
            after,
            limit,
        };
        let found = cluster_port.members(group, &wanted).await?;
        return Ok(Members {
            group: group.to_bytes(),
            members: banned_users(session, found.rows),
            next: match RowKey::from_slice(&found.next) {
                Ok(RowKey::Member(user)) => user.to_bytes(),
                _ => Bytes::new(),
            },
            counts: Vec::new(),
        });
    }
    let mut row_limit = limit;
    let (members, next) = loop {
        let (rows, more) = cluster_port.rows(group, kind, after, row_limit).await?;
        // A page ends at a member: its token must not name a user who is banned or has left.
        let mut members = users_among(rows, is_member);
        let has_more = !more.is_empty() || members.len() > limit as usize;
        members.truncate(limit as usize);
        if !has_more {
            break (members, None);
        }
        if let Some(last) = members.last().map(|member| member.user.clone()) {
            break (members, Some(last));
        }
        (after, row_limit) = (more, limits::PAGE_ROWS);
        // A local read never suspends, so yield to let the node deliver messages in between.
        tokio::task::yield_now().await;
    };
    Ok(Members {
        group: group.to_bytes(),
        members,
        next: next.unwrap_or_default(),
        counts: Vec::new(),
    })
}

/// Reads a page of members by role or by nick. The first page also has the count for each role.
async fn by_index(
    session: &Session,
    group: GroupId,
    request: &GetMembers,
    sorted: Sorted,
) -> Result<Members, Fault> {
    let wanted = MembersWanted {
        sorted,
        after: request.page.clone(),
        limit: page_limit(request.limit, limits::PAGE_ROWS),
    };
    let found = session.port().members(group, &wanted).await?;
    let counts = match request.page.is_empty() {
        true => counts(&found.by_role),
        false => Vec::new(),
    };
    Ok(Members {
        group: group.to_bytes(),
        members: users_among(found.rows, is_member),
        next: found.next,
        counts,
    })
}

fn counts(by_role: &[u64]) -> Vec<RoleCount> {
    let numbered = (0..).zip(by_role);
    let some = numbered.filter(|(_, members)| **members > 0);
    some.map(|(role, &members)| RoleCount { role, members })
        .collect()
}

/// The members among the rows, with the fields that the user of this session may see.
pub(super) fn visible_members(session: &Session, rows: Vec<Row>) -> Vec<Member> {
    let mut members = users_among(rows, is_member);
    hide_settings(session, &mut members);
    members
}

fn banned_users(session: &Session, rows: Vec<Row>) -> Vec<Member> {
    let now_ms = session.port().wall_ms();
    users_among(rows, |value| {
        bans::status_at(&value.authority.unwrap_or_default(), now_ms) == MemberStatus::Banned
    })
}

fn users_among(rows: Vec<Row>, is_wanted: impl Fn(&MemberValue) -> bool) -> Vec<Member> {
    let member = |row: Row| {
        let (user, value) = member_in(row)?;
        is_wanted(&value).then(|| Member {
            user: user.to_bytes(),
            value: Some(value),
        })
    };
    rows.into_iter().filter_map(member).collect()
}

/// Removes the private settings of all but the user of this session.
fn hide_settings(session: &Session, members: &mut [Member]) {
    for Member { user, value } in members {
        if user[..] != session.user.as_bytes()[..]
            && let Some(own) = value.as_mut().and_then(|value| value.self_.as_mut())
        {
            *own = seen_by_others(own);
        }
    }
}
