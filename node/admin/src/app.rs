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
    ///
    /// # Errors
    /// When the data folder is not writable.
    pub fn of(config: &Config, running: &Arc<Running>) -> anyhow::Result<Option<Arc<Self>>> {
        if !config.is_on("app") {
            return Ok(None);
        }
        let login_url = config.optional("login_url").map(str::to_owned);
        let is_for_trying = running.identity.kind == Kind::Development
            && login_url.is_none()
            && running.sign_in.url().is_none();
        let by_name = match config.text("sign_in_by_name") {
            _ if running.jwt_secret().is_none() => ByName::Off,
            "anywhere" => ByName::Anywhere,
            "loopback" => ByName::with_key(running)?,
            "" if is_for_trying => ByName::with_key(running)?,
            _ => ByName::Off,
        };
        if matches!(by_name, ByName::Anywhere) {
            tracing::warn!(
                "`sign_in_by_name` = \"anywhere\": everybody who can reach this node can sign in as any user, without a password"
            );
        }
        Ok(Some(Arc::new(Self {
            title: config.text("app_title").to_owned(),
            login_url,
            by_name,
            running: Arc::clone(running),
        })))
    }

    /// The address that opens the app on this machine, signed in as the user who started the node.
    /// `None`: users do not sign in by name.
    #[must_use]
    pub fn link(&self) -> Option<String> {
        self.by_name.link(self.running.at.local_http?)
    }

    /// Whether users may sign in by their name alone.
    fn signs_in_by_name(&self, reach: Reach) -> bool {
        match self.by_name {
            ByName::Off => false,
            ByName::Loopback { .. } => reach == Reach::Loopback,
            ByName::Anywhere => true,
        }
    }
}

/// Returns the routes that serve the app's files and sign people in.
pub fn routes(app: &Arc<App>, reach: Reach, pages: Pages) -> Router {
    sign_in::routes(app, reach)
        .merge(account_routes::routes(&app.running))
        .merge(providers::routes(&app.running))
        .merge(passkeys::routes(app))
        .merge(files::routes(app.running.web_files.as_deref(), pages))
}
