//! The chat app, which every node serves at `/`.

mod account_routes;
pub mod accounts;
mod files;
mod passkeys;
mod policy;
mod providers;
mod sign_in;

use std::sync::Arc;

use axum::Router;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::config::Config;
use folkmoot_ops::Kind;

pub use files::{File, Pages, console_routes, content_type};
use sign_in::ByName;
pub use sign_in::link;

/// The clients that can reach a server of this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reach {
    /// Only programs on this machine.
    Loopback,
    /// Everybody who can reach `listen`.
    Anywhere,
}

/// The app, as the operator configured it.
pub struct App {
    title: String,
    /// Where users sign in, if the operator's application does it.
    login_url: Option<String>,
    by_name: ByName,
    running: Arc<Running>,
}

impl App {
    /// The app of this node; `None` if it is off.
    #[must_use]
    pub fn of(config: &Config, running: &Arc<Running>) -> Option<Arc<Self>> {
        (config.text("app") == "on").then_some(())?;
        let login_url = config.optional("login_url").map(str::to_owned);
        let is_for_trying = running.identity.kind == Kind::Development
            && login_url.is_none()
            && running.sign_in.url().is_none();
        let by_name = match config.text("sign_in_by_name") {
            "anywhere" => ByName::Anywhere,
            "loopback" => ByName::Loopback,
            "" if is_for_trying => ByName::Loopback,
            _ => ByName::Off,
        };
        let by_name = match running.jwt_secret {
            Some(_) => by_name,
            None => ByName::Off,
        };
        if by_name == ByName::Anywhere {
            tracing::warn!(
                "`sign_in_by_name` = \"anywhere\": everybody who can reach this node can sign in as any user, without a password"
            );
        }
        Some(Arc::new(Self {
            title: config.text("app_title").to_owned(),
            login_url,
            by_name,
            running: Arc::clone(running),
        }))
    }

    /// Whether users may sign in by their name alone.
    #[must_use]
    pub fn signs_in_by_name(&self, reach: Reach) -> bool {
        match self.by_name {
            ByName::Off => false,
            ByName::Loopback => reach == Reach::Loopback,
            ByName::Anywhere => true,
        }
    }
}

/// The files of the app, and how to sign in to it.
pub fn routes(app: &Arc<App>, reach: Reach, pages: Pages) -> Router {
    sign_in::routes(app, reach)
        .merge(account_routes::routes(&app.running))
        .merge(providers::routes(&app.running))
        .merge(passkeys::routes(app))
        .merge(files::routes(app.running.web_files.as_deref(), pages))
}
