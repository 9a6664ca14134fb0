//! Finds messages by their words.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use folkmoot_ports::member;
use folkmoot_ports::search::Reader;
use folkmoot_wire::proto::{EntryHeader, Search, SearchHit};
use folkmoot_wire::{Code, GroupId, limits};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Params, next_page, page_limit, page_start};
use crate::entries::{Entry, entry};
use crate::{Api, Application, Failure, Scope};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(search_messages))
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SearchQuery {
    /// The query, at most 1,000 characters. A message must contain all its words and "quoted
    /// phrases". The query can also have the filters `from:NAME`, `in:NAME`, `has:media`,
    /// `has:file`, `has:link`, `has:poll`, `before:2026-01-31`, `after:2026-01-31` (dates in UTC).
    /// With `as`, you can also use `from:me` and `mentions:me`.
    q: String,
    /// The id of the group in which to search. By default, all groups of the user in `as` are
    /// searched.
    group: Option<String>,
    /// Finds only what this user can read. The key needs the scope `as`, and `direct` to include
    /// direct chats. Encode `+` as `%2B`.
    #[serde(rename = "as")]
    user: Option<String>,
    /// The value of `next` in the previous answer to the same request.
    page: Option<String>,
    /// The number of hits in the page, at most 100. The default is 50.
    #[param(minimum = 1, maximum = 100)]
    limit: Option<u32>,
}

/// A message that a search has found.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Hit {
    /// The id of the message's group.
    group: String,
    message: Entry,
    /// The hit is a fuzzy match: a word differs from the query by one or two letters. Fuzzy matches
    /// come last, and only if there are fewer than 10 other hits.
    similar: bool,
}

/// A page of hits. Hits are ranked in this order: the query's words as a phrase, the same words
/// apart, other forms of the words, and longer words that contain them. Within each rank, the
/// newest message comes first.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct HitList {
    /// The hits. A page can have fewer than `limit` even if more pages follow.
    hits: Vec<Hit>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
    /// The home regions for which no node with a complete search index answered. Hits from their
    /// groups may be missing.
    incomplete_regions: Vec<String>,
    /// At least one of the searched groups has old messages in the archive (S3 storage), which
    /// searches do not cover.
    archived: bool,
}

/// Search messages
///
/// You can search one group, or all groups of a user. A new message becomes searchable after a few
/// seconds.
#[utoipa::path(
    get, path = "/v1/search",
    params(SearchQuery),
    responses((status = 200, body = HitList, description = "A page of hits")),
)]
async fn search_messages(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Params(query): Params<SearchQuery>,
) -> Result<Json<HitList>, Failure> {
    let service = api.search.as_ref().ok_or(Code::Unavailable)?;
    let limit = query.limit.unwrap_or(limits::search::HITS as u32);
    let mut request = Search {
        limit: page_limit(limit, limits::search::HITS_MAX as u32)?,
        page: page_start(query.page.as_deref())?,
        query: query.q,
        ..Search::default()
    };
    let mut group = None;
    if let Some(text) = &query.group {
        let id = api.chat(&application, text).await?;
        api.group_value(id).await?;
        request.group = id.to_bytes();
        group = Some(id);
    }
    let reader = match (&query.user, group) {
        (None, None) => return Err(Failure::invalid("name a `group`, or a user in `as`")),
        (None, Some(_)) => Reader::Application,
        (Some(text), _) => {
            application.require(Scope::As)?;
            let user = api.user(&application, text).await?;
            if let Some(group) = group {
                member(&*api.cluster_port, group, user).await?;
            }
            match application.has(Scope::Direct) {
                true => Reader::User(user),
                false => Reader::UserInGroups(user),
            }
        }
    };
    let found = service.search(reader, request).await?;
    let headers = found.hits.iter().filter_map(header_of);
    let users = headers.flat_map(|header| [header.sender].into_iter().chain(header.mentions));
    let users = users.collect();
    let subs = api.subs(users).await;
    let hit = |hit: &SearchHit| {
        let (header, sealed) = (header_of(hit)?, hit.entry.as_ref()?);
        Some(Hit {
            group: GroupId::from_slice(&hit.group).ok()?.to_string(),
            message: entry(&header, sealed, hit.change.as_ref(), &subs),
            similar: hit.similar,
        })
    };
    Ok(Json(HitList {
        hits: found.hits.iter().filter_map(hit).collect(),
        next: next_page(&found.next),
        incomplete_regions: found.incomplete_regions,
        archived: found.archived,
    }))
}

fn header_of(hit: &SearchHit) -> Option<EntryHeader> {
    hit.entry.as_ref()?.decode_header().ok()
}
