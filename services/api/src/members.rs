//! Lists, adds and removes the members of groups, and changes their roles.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use folkmoot_actions::{applicant_of, kinds};
use folkmoot_ports::{MembersWanted, Sorted, is_member, member_at_home, member_in};
use folkmoot_wire::proto::{Append, JoinBody, Kind, MemberValue, Role, RoleBody, Row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, Params, PathParams, next_page, page_limit, page_start};
use crate::attempt::Attempt;
use crate::groups::group_id;
use crate::path_params::{GroupPath, UserPath};
use crate::{Api, Application, Failure};

/// Maximum number of users in one request.
const USERS_MAX: usize = 100;
/// Number of users who are read at the same time.
const AT_ONCE: usize = 16;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(list_members, add_members))
        .routes(routes!(get_member, change_member, remove_member))
}

/// What a member may do.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum MemberRole {
    ReadOnly = Role::ReadOnly as isize,
    Member = Role::Member as isize,
    Admin = Role::Admin as isize,
    /// A group has one owner. If you set a new owner, the previous owner becomes an admin.
    Owner = Role::Owner as isize,
}

impl From<Role> for MemberRole {
    fn from(role: Role) -> Self {
        match role {
            Role::None | Role::ReadOnly => Self::ReadOnly,
            Role::Member => Self::Member,
            Role::Admin => Self::Admin,
            Role::Owner => Self::Owner,
        }
    }
}

/// A member of a group.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Member {
    /// The id of the user.
    id: String,
    /// The id of the user in your application.
    sub: Option<String>,
    /// The name of the user in this group. It may be empty.
    name: String,
    role: MemberRole,
    /// When the member's mute ends, in milliseconds since 1970. It is 0 if they are not muted.
    muted_until_ms: u64,
}

/// A page of members.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct MemberList {
    members: Vec<Member>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct MembersQuery {
    /// Finds the members whose name has a word that begins with this text. A page can be short or
    /// empty even if more pages follow.
    search: Option<String>,
    /// Lists only members with this role. You cannot combine this with `search`.
    role: Option<MemberRole>,
    /// The value of `next` in the previous answer.
    page: Option<String>,
    /// The number of members in the page, at most 500. The default is 100.
    #[param(minimum = 1, maximum = 500)]
    limit: Option<u32>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewMembers {
    /// The users to add, at most 100.
    members: Option<Vec<String>>,
    /// Another name for `members`.
    users: Option<Vec<String>>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MemberChange {
    role: MemberRole,
}

/// List the members of a group by name
#[utoipa::path(
    get, path = "/v1/groups/{group}/members",
    params(GroupPath, MembersQuery),
    responses((status = 200, body = MemberList, description = "A page of members")),
)]
async fn list_members(
    State(api): State<Arc<Api>>,
    PathParams(group): PathParams<String>,
    Params(query): Params<MembersQuery>,
) -> Result<Json<MemberList>, Failure> {
    let group = group_id(&group)?;
    let sorted = match (query.role, query.search) {
        (Some(_), Some(_)) => {
            return Err(Failure::invalid("use either `search` or `role`"));
        }
        (Some(role), None) => Sorted::Role(role as u8),
        (None, search) => Sorted::Nick(search.unwrap_or_default()),
    };
    let limit = page_limit(query.limit.unwrap_or(100), limits::PAGE_ROWS)?;
    let after = page_start(query.page.as_deref())?;
    api.group_value(group).await?;
    let wanted = MembersWanted {
        sorted,
        after,
        limit,
    };
    let found = api.cluster_port.members(group, &wanted).await?;
    let members: Vec<_> = found.rows.into_iter().filter_map(member).collect();
    let users = members.iter().map(|(user, _)| user.to_bytes()).collect();
    let subs = api.subs(users).await;
    let members = members.into_iter();
    let members = members.map(|(user, value)| describe(user, subs.of(user.as_bytes()), value));
    Ok(Json(MemberList {
        members: members.collect(),
        next: next_page(&found.next),
    }))
}

/// Add members to a group
///
/// The request does not affect existing members. Banned users have to be unbanned first.
#[utoipa::path(
    post, path = "/v1/groups/{group}/members", request_body = NewMembers,
    params(
        GroupPath,
        ("Idempotency-Key" = Option<String>, Header, description = "A retry with the same value does not re-add users who have left since the first request"),
    ),
    responses((status = 204, description = "All listed users are members")),
)]
async fn add_members(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
    Body(new): Body<NewMembers>,
) -> Result<StatusCode, Failure> {
    let group = group_id(&group)?;
    let named = new.members.xor(new.users);
    let named = named.ok_or_else(|| Failure::invalid("use either `members` or `users`"))?;
    let users = api.users(&attempt.application, &named).await?;
    api.group_value(group).await?;
    api.add(&attempt, group, &users).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Show a member
#[utoipa::path(
    get, path = "/v1/groups/{group}/members/{user}",
    params(GroupPath, UserPath),
    responses((status = 200, body = Member, description = "The member")),
)]
async fn get_member(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, user)): PathParams<(String, String)>,
) -> Result<Json<Member>, Failure> {
    let group = group_id(&group)?;
    let user = api.user(&application, &user).await?;
    api.describe_member(group, user).await
}

/// Change the role of a member
#[utoipa::path(
    patch, path = "/v1/groups/{group}/members/{user}", request_body = MemberChange,
    params(GroupPath, UserPath),
    responses((status = 200, body = Member, description = "The changed member")),
)]
async fn change_member(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, user)): PathParams<(String, String)>,
    Body(change): Body<MemberChange>,
) -> Result<Json<Member>, Failure> {
    let role = change.role as u32;
    let append = Append::with_body(Kind::Role as i32, &RoleBody { role });
    let (group, user) = api.append_about(&attempt, &group, &user, append).await?;
    api.describe_member(group, user).await
}

/// Remove a member
///
/// Nobody can remove the owner: make another member the owner first.
#[utoipa::path(
    delete, path = "/v1/groups/{group}/members/{user}",
    params(GroupPath, UserPath),
    responses((status = 204, description = "The user is not a member")),
)]
async fn remove_member(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, user)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let append = Append::with_body(Kind::Leave as i32, &());
    api.append_about(&attempt, &group, &user, append).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn member(row: Row) -> Option<(UserId, MemberValue)> {
    member_in(row).filter(|(_, value)| is_member(value))
}

fn describe(user: UserId, sub: Option<String>, value: MemberValue) -> Member {
    let authority = value.authority.unwrap_or_default();
    Member {
        id: user.to_string(),
        sub,
        name: value.self_.unwrap_or_default().nick,
        role: authority.role().into(),
        muted_until_ms: authority.muted_until_ms,
    }
}

impl Api {
    /// The users whom a request names.
    pub(crate) async fn users(
        &self,
        application: &Application,
        named: &[String],
    ) -> Result<Vec<UserId>, Failure> {
        if named.len() > USERS_MAX {
            let message = format!("at most {USERS_MAX} users in one request");
            return Err(Failure::new(Code::TooLarge, message));
        }
        let users = named.iter().map(|user| self.user(application, user));
        // Boxed, because the compiler cannot show that the closure lives long enough.
        let users: Vec<_> = users.map(Box::pin).collect();
        stream::iter(users).buffered(AT_ONCE).try_collect().await
    }

    /// Adds users to a group. A user of the kind `applicant` who has asked to join this group gets
    /// the kind of their link.
    pub(crate) async fn add(
        &self,
        attempt: &Attempt,
        group: GroupId,
        users: &[UserId],
    ) -> Result<(), Failure> {
        let names: Vec<_> = users
            .iter()
            .map(|user| Box::pin(self.person(*user)))
            .collect();
        let people: Vec<_> = stream::iter(names).buffered(AT_ONCE).try_collect().await?;
        let mut joins = Vec::with_capacity(users.len());
        let mut accepted = Vec::new();
        for ((index, user), person) in (1..).zip(users).zip(people) {
            let port = &*self.cluster_port;
            let request = match person.kind == kinds::APPLICANT {
                true => port.row_at_home(group, RowKey::Applicant(*user)).await?,
                false => None,
            };
            let admit = request.and_then(applicant_of).map(|request| {
                kinds::admit(port, *user, request.account_kind, request.account_until_ms)
            });
            accepted.push(admit.transpose()?.map(|op| (*user, op)));
            let body = JoinBody {
                nick: person.name,
                role: 0,
            };
            let join = Append {
                subject: user.to_bytes(),
                ..Append::with_body(Kind::Join as i32, &body)
            };
            joins.push(self.command(attempt, index, join)?);
        }
        let answers = self.cluster_port.propose_many(group, joins, false).await;
        for (answer, applicant) in answers.iter().zip(accepted) {
            if let (Ok(_), Some((user, op))) = (answer, applicant) {
                self.cluster_port.propose(user.self_group(), op).await?;
            }
        }
        for answer in answers {
            answer?;
        }
        Ok(())
    }

    /// Appends an entry whose subject is `user`, such as a role change, a removal or a ban. `group`
    /// and `user` are the texts in the request's path. Returns the ids that they name.
    pub(crate) async fn append_about(
        &self,
        attempt: &Attempt,
        group: &str,
        user: &str,
        mut append: Append,
    ) -> Result<(GroupId, UserId), Failure> {
        let group = group_id(group)?;
        let user = self.user(&attempt.application, user).await?;
        append.subject = user.to_bytes();
        self.commit(attempt, group, append).await?;
        Ok((group, user))
    }

    async fn describe_member(&self, group: GroupId, user: UserId) -> Result<Json<Member>, Failure> {
        match member_at_home(&*self.cluster_port, group, user).await {
            Ok(value) => {
                let sub = self.sub_of(&user.to_bytes()).await;
                Ok(Json(describe(user, sub, value)))
            }
            Err(fault) if matches!(fault.code, Code::NotFound | Code::Banned) => Err(Failure::new(
                Code::NotFound,
                format!("{user} is no member of this group"),
            )),
            Err(fault) => Err(fault.into()),
        }
    }
}
