//! Lists and searches users and groups.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use bytes::Bytes;
use folkmoot_actions::conversations::Audience;
use folkmoot_ports::GroupsWanted;
use folkmoot_wire::proto::{GroupValue, Row, ScannedGroups, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, RegionId, UserId, limits, text};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::{self, AppData};
use crate::arguments::{
    PAGE_MAX, PageQuery, Params, PathParams, next_page, page_limit, page_start, rows_after,
};
use crate::fields::{file_text, non_empty, user_text};
use crate::path_params::UserPath;
use crate::users::User;
use crate::{Api, Application, Failure};

/// Number of groups that are read at the same time.
const AT_ONCE: usize = 16;

pub(crate) fn user_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(list_users))
}

pub(crate) fn group_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(list_groups))
        .routes(routes!(list_groups_of_user))
}

/// A page of users.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UserList {
    users: Vec<User>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

/// A group in a list.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ListedGroup {
    /// The id of the group.
    id: String,
    /// The group key that you chose, if any.
    key: Option<String>,
    /// The id of the group's picture, if it has one.
    picture: Option<String>,
    /// The name of the group. It is empty for a direct chat.
    name: String,
    /// The group is a direct chat of two users.
    direct: bool,
    /// The group is end-to-end encrypted: only members' devices can read and write messages.
    encrypted: bool,
    /// The group's home region.
    region: String,
    /// The jurisdiction (data residency zone) of `region`, if any.
    jurisdiction: Option<String>,
    /// The user who owns the group.
    owner: Option<String>,
    /// The `sub` of `owner`.
    owner_sub: Option<String>,
    /// The number of members.
    member_count: u32,
    /// Any user can join the group.
    open: bool,
    /// The group is dissolved: its members can read it, but nobody can change it.
    dissolved: bool,
    /// Your custom data about the group.
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
}

/// A page of groups.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct GroupList {
    groups: Vec<ListedGroup>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SearchQuery {
    /// A case-insensitive substring to find in names. A search for users also matches their `sub`.
    #[param(max_length = 256)]
    search: Option<String>,
    /// The value of `next` in the previous answer.
    page: Option<String>,
    /// The maximum page size, 100 items by default.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<u32>,
}

/// List or search the users
///
/// The list has no particular order. A page can be short or empty even if more pages follow. A
/// search has no index, so it scans all shards (partitions of the data). Each request scans at most
/// 32,000 users and groups, and fails with 503 if it needs an unreachable shard.
#[utoipa::path(
    get, path = "/v1/users", params(SearchQuery),
    responses((status = 200, body = UserList, description = "A page of users")),
)]
async fn list_users(
    State(api): State<Arc<Api>>,
    Params(query): Params<SearchQuery>,
) -> Result<Json<UserList>, Failure> {
    let found = api.scan(query, true).await?;
    let users = found.groups.into_iter().filter_map(|found| {
        let user = GroupId::from_slice(&found.group).ok()?.self_user()?;
        let home = api.home_in(user.region());
        Some(User::new(user, found.person.unwrap_or_default(), home))
    });
    Ok(Json(UserList {
        users: users.collect(),
        next: next_page(&found.next),
    }))
}

/// List or search the groups
///
/// The list has no particular order, and leaves out direct chats. A page can be short or empty even
/// if more pages follow. A group that moves to another home region between two pages can be missing
/// or appear twice. A search scans all shards, as `GET /v1/users` does.
#[utoipa::path(
    get, path = "/v1/groups", params(SearchQuery),
    responses((status = 200, body = GroupList, description = "A page of groups")),
)]
async fn list_groups(
    State(api): State<Arc<Api>>,
    Params(query): Params<SearchQuery>,
) -> Result<Json<GroupList>, Failure> {
    let found = api.scan(query, false).await?;
    let groups = found.groups.into_iter().filter_map(|found| {
        let group = GroupId::from_slice(&found.group).ok()?;
        Some((group, RegionId(found.region as u16), found.value?))
    });
    let groups = groups.collect();
    Ok(api.group_list(groups, &found.next).await)
}

/// List the groups of a user
///
/// Direct chats are included only if the key has the scope `direct`. A page can be short or empty
/// even if more pages follow. The list reflects a join or leave after a short delay.
#[utoipa::path(
    get, path = "/v1/users/{user}/groups",
    params(UserPath, PageQuery),
    responses((status = 200, body = GroupList, description = "A page of groups")),
)]
async fn list_groups_of_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<GroupList>, Failure> {
    let limit = query.limit()?;
    let after = rows_after(query.page.as_deref(), RowKind::Listed)?;
    let user = api.user(&application, &user).await?;
    let (groups, next) = api.groups_of(&application, user, after, limit).await?;
    let reads: Vec<_> = groups
        .iter()
        .map(|group| api.stored_value(*group))
        .collect();
    let values: Vec<_> = stream::iter(reads).buffered(AT_ONCE).try_collect().await?;
    let groups = groups.into_iter().zip(values);
    let groups = groups.map(|(group, value)| (group, api.region_of(&group), value));
    let groups = groups.collect();
    Ok(api.group_list(groups, &next).await)
}

/// Returns the group that a row of a user's group list names, unless the user has left it.
fn listed_group(row: Row) -> Option<GroupId> {
    match (RowKey::from_slice(&row.key), row.value) {
        (Ok(RowKey::Listed(group)), Some(row::Value::Listed(value))) if value.listed => Some(group),
        _ => None,
    }
}

impl Api {
    /// A page of the groups of a user that the key may see, and where the next page starts.
    pub(crate) async fn groups_of(
        &self,
        application: &Application,
        user: UserId,
        after: Bytes,
        limit: u32,
    ) -> Result<(Vec<GroupId>, Bytes), Failure> {
        let rows = self
            .cluster_port
            .rows(user.self_group(), Some(RowKind::Listed), after, limit);
        let (rows, next) = rows.await?;
        let groups = rows.into_iter().filter_map(listed_group);
        let groups = groups.filter(|group| application.shows(group));
        Ok((groups.collect(), next))
    }

    /// Reads a page of the users if `users` is true, and otherwise of the groups.
    async fn scan(&self, query: SearchQuery, users: bool) -> Result<ScannedGroups, Failure> {
        let search = query.search.unwrap_or_default();
        text::check_length("search", &search, limits::NAME_MAX)?;
        let wanted = GroupsWanted {
            users,
            search,
            from: page_start(query.page.as_deref())?,
            limit: page_limit(query.limit.unwrap_or(PAGE_MAX), PAGE_MAX)?,
        };
        Ok(self.cluster_port.scan_groups(&wanted).await?)
    }

    async fn group_list(
        &self,
        mut groups: Vec<(GroupId, RegionId, GroupValue)>,
        next: &[u8],
    ) -> Json<GroupList> {
        groups.retain(|(_, _, value)| !value.deleted);
        let owners = groups
            .iter()
            .map(|(_, _, value)| value.owner.clone())
            .collect();
        let subs = self.subs(owners).await;
        let groups = groups.into_iter().map(|(group, region, value)| {
            let home = self.home_in(region);
            ListedGroup {
                id: group.to_string(),
                key: non_empty(&value.key),
                picture: file_text(&value.picture),
                name: value.name,
                direct: group.is_direct(),
                encrypted: group.is_encrypted(),
                region: home.region,
                jurisdiction: home.jurisdiction,
                owner: user_text(&value.owner),
                owner_sub: subs.of(&value.owner),
                member_count: value.member_count,
                open: value.open,
                dissolved: value.dissolved,
                data: app_data::parse(&value.data),
            }
        });
        Json(GroupList {
            groups: groups.collect(),
            next: next_page(next),
        })
    }
}
