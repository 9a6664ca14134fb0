//! The HTTP API for application servers.
//!
//! An application has the rights of an owner in every group. All changes are commands like those
//! of users, so the same rules apply to them.

mod answer;
mod app_data;
mod arguments;
mod attempt;
mod blocks;
mod bots;
mod commands;
mod conversations;
mod document;
mod entries;
mod erasure;
mod export;
mod fields;
mod files;
mod group_keys;
mod group_pictures;
mod groups;
mod homes;
mod incoming;
mod lists;
mod members;
mod messages;
mod migration;
mod moderation;
mod path_params;
mod rate_limit;
mod reactions;
mod search;
mod signals;
mod slack;
mod streamed;
mod subs;
mod surrogates;
mod tool_error;
mod unread;
mod user_batches;
mod users;

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Extension, Request, State};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use folkmoot_actions::access::{self, By, Change};
use folkmoot_ports::moderation::{ModerationService, propose};
use folkmoot_ports::search::SearchService;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::proto::{Outcome, command};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::Instant;
use utoipa_axum::router::OpenApiRouter;

pub use answer::{Failure, unknown_path};
pub use commands::Commands;
pub use export::{PersonExports, zip_response};
use rate_limit::RateLimits;
pub use rate_limit::{BatchLimits, KeyLimits};
pub use signals::LiveSignals;
pub use slack::{
    card_markdown, emoji as slack_emoji, enclosed_address, escape_markdown, finish_lines,
    markdown as slack_markdown, with_address, with_emoji,
};
pub use surrogates::WholePairs;

/// Maximum size of a JSON request body, in bytes.
pub const REQUEST_MAX: usize = 256 * 1024;
/// Minimum interval between log lines that say that an API key reads a group. It is needed because
/// applications poll.
const LOG_READS_EVERY: Duration = Duration::from_secs(60);

/// What the key of an application allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// List, create and change users, and whom they block.
    Users,
    /// List, create and change groups, and decide about their members, webhooks and bots.
    Groups,
    /// `Read`, `Post`, `As` and `Direct` together.
    Messages,
    /// Read the messages and files of groups.
    Read,
    /// Post, edit and recall messages.
    Post,
    /// Act in the name of a user.
    As,
    /// Read or post in direct chats too.
    Direct,
    /// Add old messages in the name of any user, with any time, and without events or moderation.
    /// `Messages` does not contain this.
    Migrate,
    /// Mute and ban users in groups.
    Moderation,
}

impl Scope {
    /// All scopes.
    pub const ALL: &[Self] = &[
        Self::Users,
        Self::Groups,
        Self::Messages,
        Self::Read,
        Self::Post,
        Self::As,
        Self::Direct,
        Self::Migrate,
        Self::Moderation,
    ];

    /// The name in commands and in the documentation.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Users => "users",
            Self::Groups => "groups",
            Self::Messages => "messages",
            Self::Read => "read",
            Self::Post => "post",
            Self::As => "as",
            Self::Direct => "direct",
            Self::Migrate => "migrate",
            Self::Moderation => "moderation",
        }
    }

    /// The scope with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|one| one.name() == name)
    }
}

/// The application that sent a request.
#[derive(Debug, Clone)]
pub struct Application {
    /// The name of its key.
    pub name: String,
    /// What the key allows.
    pub scopes: Vec<Scope>,
    /// The issuer of its client tokens.
    pub realm: String,
}

impl Application {
    fn has(&self, scope: Scope) -> bool {
        let is_about_messages =
            matches!(scope, Scope::Read | Scope::Post | Scope::As | Scope::Direct);
        self.scopes.contains(&scope)
            || (is_about_messages && self.scopes.contains(&Scope::Messages))
    }

    fn require(&self, scope: Scope) -> Result<(), Failure> {
        let message = || format!("this key does not have the scope `{}`", scope.name());
        let has_scope = self.has(scope);
        has_scope.ok_or_else(|| Failure::new(Code::Forbidden, message()))
    }
}

/// What the handlers share.
pub(crate) struct Api {
    cluster_port: Arc<dyn ClusterPort>,
    media: Option<Arc<dyn MediaService>>,
    search: Option<Arc<dyn SearchService>>,
    commands: Arc<Commands>,
    moderation: Arc<dyn ModerationService>,
    signals: Arc<dyn LiveSignals>,
    /// Limits the log lines about a key that reads a group.
    logged_reads: RateLimits<(String, GroupId)>,
    sub_cache: subs::SubCache,
}

/// The routes of the API, with their whole paths.
pub struct Routes {
    /// Each request needs an [`Application`] and an `Arc` of [`KeyLimits`] as extensions.
    pub operations: Router,
    /// The documentation, for everybody.
    pub documentation: Router,
    /// The URLs of webhooks. Each request needs the address of its client as `ConnectInfo`.
    pub webhooks: Router,
}

/// Creates the routes. Without `media`, the routes for files refuse all requests. `wrap` adds the
/// node's layers to the operations, such as [`limit_rate`].
#[must_use]
pub fn routes(
    cluster_port: Arc<dyn ClusterPort>,
    media: Option<Arc<dyn MediaService>>,
    search: Option<Arc<dyn SearchService>>,
    commands: Arc<Commands>,
    moderation: Arc<dyn ModerationService>,
    signals: Arc<dyn LiveSignals>,
    wrap: impl FnOnce(Router) -> Router,
) -> Routes {
    let webhooks = incoming::routes(Arc::clone(&cluster_port), Arc::clone(&moderation));
    let api = Arc::new(Api {
        cluster_port,
        media,
        search,
        commands,
        moderation,
        signals,
        logged_reads: RateLimits::new(LOG_READS_EVERY, 1),
        sub_cache: subs::SubCache::default(),
    });
    let (operations, document) = operations().split_for_parts();
    let operations = operations
        .method_not_allowed_fallback(answer::unknown_method)
        .with_state(api);
    Routes {
        operations: wrap(operations).route_layer(DefaultBodyLimit::max(REQUEST_MAX)),
        documentation: document::routes(document)
            .method_not_allowed_fallback(answer::unknown_method),
        webhooks,
    }
}

fn operations() -> OpenApiRouter<Arc<Api>> {
    let groups = groups::routes()
        .merge(group_keys::routes())
        .merge(group_pictures::routes())
        .merge(lists::group_routes())
        .merge(members::routes())
        .merge(bots::routes());
    let users = users::routes()
        .merge(user_batches::routes())
        .merge(lists::user_routes())
        .merge(blocks::routes())
        .merge(erasure::routes())
        .merge(export::routes())
        .merge(files::picture_routes());
    let reads = entries::routes()
        .merge(reactions::routes())
        .merge(conversations::routes())
        .merge(unread::routes())
        .merge(signals::read_routes())
        .merge(files::read_routes());
    let posts = messages::routes()
        .merge(signals::routes())
        .merge(streamed::routes())
        .merge(files::post_routes());
    document::new()
        .merge(scoped(Scope::Users, users))
        .merge(scoped(Scope::Groups, groups))
        .merge(scoped(Scope::Read, reads))
        .merge(scoped(Scope::Post, posts))
        .merge(scoped(Scope::Migrate, migration::routes()))
        .merge(scoped(Scope::Read, search::routes()))
        .merge(scoped(Scope::Moderation, moderation::routes()))
}

/// Lets only applications with this scope use the routes, and documents it.
fn scoped(scope: Scope, mut routes: OpenApiRouter<Arc<Api>>) -> OpenApiRouter<Arc<Api>> {
    document::add_scope(routes.get_openapi_mut(), scope);
    routes.route_layer(from_fn(move |request: Request, next: Next| {
        check_scope(scope, request, next)
    }))
}

async fn check_scope(scope: Scope, request: Request, next: Next) -> Result<Response, Failure> {
    let application = request.extensions().get::<Application>();
    application.ok_or(Code::Internal)?.require(scope)?;
    Ok(next.run(request).await)
}

/// A layer that counts each request against the limit of its key.
///
/// # Errors
/// `too_many_requests`.
pub async fn limit_rate(
    State(limits): State<Arc<KeyLimits>>,
    Extension(application): Extension<Application>,
    request: Request,
    next: Next,
) -> Result<Response, Failure> {
    limits.take(application.name, Instant::now())?;
    Ok(next.run(request).await)
}

impl Api {
    /// Proposes a command.
    async fn propose(&self, group: GroupId, op: command::Op) -> Result<Outcome, Fault> {
        let (cluster_port, moderation) = (&*self.cluster_port, Some(&self.moderation));
        propose(cluster_port, moderation, group, "", op).await
    }

    /// Disables, enables or signs out a user.
    async fn change_access(&self, user: UserId, change: Change) -> Result<(), Fault> {
        access::change(&*self.cluster_port, user, change, By::Application).await
    }
}

#[cfg(test)]
mod tests;

#[cfg(test)]
#[path = "../../../scripts/reference/page.rs"]
mod reference_page;
