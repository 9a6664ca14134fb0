//! Creates, shows and changes users.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use folkmoot_actions::access::{Change, is_in_effect};
use folkmoot_actions::{commands, kinds};
use folkmoot_ports::UserCreation;
use folkmoot_wire::proto::{PersonValue, SetDetails, SetPerson, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, text};
use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app_data::{self, AppData};
use crate::arguments::{Body, DataChange, PathParams, check_number};
use crate::fields::file_text;
use crate::homes::Home;
use crate::path_params::UserPath;
use crate::{Api, Application, Failure};

/// The pauses between checks whether a new user's self group exists.
const USER_LOOKUP_PAUSES: [Duration; 6] = [
    Duration::from_millis(20),
    Duration::from_millis(80),
    Duration::from_millis(200),
    Duration::from_millis(700),
    Duration::from_secs(2),
    Duration::from_secs(5),
];

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(create_user))
        .routes(routes!(get_user, change_user))
        .routes(routes!(end_sessions))
}

/// A user.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct User {
    /// The id of the user in Folkmoot.
    id: String,
    /// The name that others see. It is empty if the user has no name yet.
    name: String,
    /// The user is disabled and cannot connect.
    disabled: bool,
    /// The region that stores the user's profile and private data.
    region: String,
    /// The jurisdiction (data residency zone) of `region`, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    jurisdiction: Option<String>,
    /// The id of the user in your application. If an older Folkmoot release created the user, the
    /// field is missing until they connect or you send them to `POST /v1/users`.
    #[serde(skip_serializing_if = "Option::is_none")]
    sub: Option<String>,
    /// A value to put into the user's tokens as the claim `folkmoot_user`. With it, the user can
    /// sign in even while the cluster's first region, which stores the user directory, is
    /// unreachable. Only `POST /v1/users` and `PATCH /v1/users` return it.
    #[serde(skip_serializing_if = "Option::is_none")]
    folkmoot_user: Option<String>,
    /// The id of the user's picture, if they have one. A new picture gets a new id.
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<String>,
    /// The status line that others see, if the user has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<String>,
    /// Your custom data about the user, if any.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: Option<AppData>,
    /// The user's kind (permission class), such as `guest`. It is missing for the default kind.
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<String>,
    /// When the user loses all access, in milliseconds since 1970, if their access expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    until_ms: Option<u64>,
}

impl User {
    pub(crate) fn new(user: UserId, person: PersonValue, home: Home) -> Self {
        Self {
            id: user.to_string(),
            name: person.name,
            disabled: person.disabled,
            region: home.region,
            jurisdiction: home.jurisdiction,
            sub: (!person.sub.is_empty()).then_some(person.sub),
            folkmoot_user: None,
            picture: file_text(&person.picture),
            status: (!person.status.is_empty()).then_some(person.status),
            data: app_data::parse(&person.data),
            kind: (!person.kind.is_empty()).then_some(person.kind),
            until_ms: (person.until_ms > 0).then_some(person.until_ms),
        }
    }
}

/// A user to create or update. Fields that you omit keep their values.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewUser {
    /// The user's id in your application and in their tokens, 1 to 512 bytes long.
    #[schema(min_length = 1)]
    sub: String,
    /// The home region of a new user, by default this node's region. Users never move, so the
    /// request fails with `already_exists` if the user already has a different home region.
    region: Option<String>,
    /// The name that others see. At most 64 characters. An empty name changes nothing.
    #[schema(max_length = 64)]
    name: Option<String>,
    /// If true, the user's sessions end, and all nodes refuse the user's tokens.
    disabled: Option<bool>,
    /// The status line that others see, with at most 140 characters. The user can change it too.
    #[schema(max_length = 140)]
    status: Option<String>,
    /// Replaces your custom data about the user (at most 1 KiB of JSON). `null` removes it. Other
    /// users can read it; only this API can change it.
    #[serde(default)]
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: DataChange,
    /// The user's new kind (permission class). `folkmoot kind ls` lists the kinds.
    kind: Option<String>,
    /// When the user loses all access, in milliseconds since 1970. 0 means never.
    until_ms: Option<u64>,
}

/// A change of a user. Fields that you omit keep their values.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UserChange {
    /// The name that others see, at most 64 characters. It does not replace a nickname that the
    /// user chose for a group.
    #[schema(max_length = 64)]
    name: Option<String>,
    /// If true, the user's sessions end, and all nodes refuse the user's tokens.
    disabled: Option<bool>,
    /// The status line that others see, with at most 140 characters. The user can change it too.
    #[schema(max_length = 140)]
    status: Option<String>,
    /// Replaces your custom data about the user (at most 1 KiB of JSON). `null` removes it. Other
    /// users can read it; only this API can change it.
    #[serde(default)]
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    data: DataChange,
    /// The user's new kind (permission class), from `folkmoot kind ls`. An empty string selects the
    /// default kind.
    kind: Option<String>,
    /// When the user loses all access, in milliseconds since 1970. 0 means never.
    until_ms: Option<u64>,
}

/// The checked form of a [`UserChange`].
struct CheckedChange {
    name: Option<String>,
    access: Option<Change>,
    status: Option<String>,
    data: Option<String>,
    kind: Option<String>,
    until_ms: Option<u64>,
}

impl UserChange {
    fn checked(self) -> Result<CheckedChange, Failure> {
        let status = self.status.as_deref().map(text::clean_name);
        text::check_length(
            "status",
            status.as_deref().unwrap_or_default(),
            limits::STATUS_MAX,
        )?;
        check_number("until_ms", self.until_ms)?;
        Ok(CheckedChange {
            name: self.name.as_deref().map(clean_name).transpose()?,
            access: self.disabled.map(Change::to_disabled),
            status,
            data: self.data.checked()?,
            kind: self.kind,
            until_ms: self.until_ms,
        })
    }
}

/// Create or update a user
///
/// If a user with this `sub` exists, the request updates that user, so it is safe to repeat. A
/// user's first connection also creates the user.
#[utoipa::path(post, path = "/v1/users", request_body = NewUser, responses((status = 200, body = User, description = "The user")))]
async fn create_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Body(new): Body<NewUser>,
) -> Result<Json<User>, Failure> {
    api.create_or_update_user(&application, new).await.map(Json)
}

/// Show a user
#[utoipa::path(
    get, path = "/v1/users/{user}",
    params(UserPath),
    responses((status = 200, body = User, description = "The user")),
)]
async fn get_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
) -> Result<Json<User>, Failure> {
    let user = api.user(&application, &user).await?;
    api.describe(user).await
}

/// Change name, status, data or kind of a user, disable it, or enable it again
#[utoipa::path(
    patch, path = "/v1/users/{user}", request_body = UserChange,
    params(UserPath),
    responses((status = 200, body = User, description = "The user")),
)]
async fn change_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    Body(change): Body<UserChange>,
) -> Result<Json<User>, Failure> {
    let change = change.checked()?;
    let user = api.user(&application, &user).await?;
    api.update_user(user, api.person(user).await?, change)
        .await?;
    api.describe(user).await
}

/// End all sessions of a user
///
/// All nodes refuse the user's tokens that were issued before this request. The user can connect
/// with a new token.
#[utoipa::path(
    delete, path = "/v1/users/{user}/sessions",
    params(UserPath),
    responses((status = 204, description = "The sessions end within seconds.")),
)]
async fn end_sessions(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
) -> Result<StatusCode, Failure> {
    let user = api.user(&application, &user).await?;
    api.change_access(user, Change::SignOut).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn clean_name(name: &str) -> Result<String, Failure> {
    let name = name.trim();
    if text::length(name) > limits::NICK_MAX {
        let message = format!("name: at most {} characters", limits::NICK_MAX);
        return Err(Failure::invalid(message));
    }
    if name.chars().any(char::is_control) {
        return Err(Failure::invalid("name: control characters are not allowed"));
    }
    Ok(text::clean_name(name))
}

impl Api {
    /// Creates the user with this `sub` if there is none, and stores the fields that differ. A
    /// request of the wrong form creates no user.
    pub(crate) async fn create_or_update_user(
        &self,
        application: &Application,
        new: NewUser,
    ) -> Result<User, Failure> {
        let (port, realm, sub) = (&*self.cluster_port, &application.realm, new.sub);
        let set_sub = commands::set_sub(&sub)?;
        let change = UserChange {
            name: new.name,
            disabled: new.disabled,
            status: new.status,
            data: new.data,
            kind: new.kind,
            until_ms: new.until_ms,
        };
        let mut change = change.checked()?;
        if change.kind.is_some() || change.until_ms.is_some() {
            let kind = change.kind.as_deref().unwrap_or_default();
            kinds::check(port.placement().state(), kind)?;
        }
        let user = self.resolve_in(realm, &sub, new.region.as_deref()).await?;
        self.wait_for_self_group(user).await?;
        let mut person = self.person(user).await?;
        if person.erased_ms > 0 {
            let message = "this user is being erased: afterwards, the `sub` creates a new user";
            return Err(Failure::new(Code::UserDisabled, message));
        }
        let lacks_sub = person.sub.is_empty();
        if lacks_sub {
            self.propose(user.self_group(), set_sub).await?;
        }
        let is_needed =
            |access: &Change| !is_in_effect(port.placement().state(), user, &person, *access);
        change.access = change.access.filter(is_needed);
        change.name = change.name.filter(|name| !name.is_empty());
        if self.update_user(user, person.clone(), change).await? || lacks_sub {
            person = self.person(user).await?;
        }
        Ok(User {
            folkmoot_user: port.user_claim(realm, &sub, user),
            ..User::new(user, person, self.home_in(user.region()))
        })
    }

    /// Finds or creates the user with this `sub`, and checks that they live in the chosen `region`.
    async fn resolve_in(
        &self,
        realm: &str,
        sub: &str,
        region: Option<&str>,
    ) -> Result<UserId, Failure> {
        let port = &*self.cluster_port;
        let chosen = region.map(|name| port.placement().home_for_users(name));
        let chosen = chosen.transpose()?;
        let creation = UserCreation {
            token_ms: None,
            region,
        };
        let user = port.resolve_user_with(realm, sub, creation).await?;
        let lives_in = self.home_in(user.region()).region;
        if chosen.is_some_and(|chosen| self.home_in(chosen).region != lives_in) {
            let message = format!(
                "this user lives in region {lives_in}, and users never move: nothing was changed"
            );
            return Err(Failure::new(Code::AlreadyExists, message));
        }
        Ok(user)
    }

    /// Stores `access`, and the other fields of `change` that differ from `held`, the user's row.
    /// Returns whether it has proposed a command.
    async fn update_user(
        &self,
        user: UserId,
        held: PersonValue,
        change: CheckedChange,
    ) -> Result<bool, Fault> {
        // The first kind is stored even if it is the default one: it admits a person who has
        // returned after an erasure.
        let has_kind = held.kind_hlc > 0
            && change.kind.as_ref().is_none_or(|kind| *kind == held.kind)
            && change.until_ms.is_none_or(|ms| ms == held.until_ms);
        let names_kind = change.kind.is_some() || change.until_ms.is_some();
        let set_kind = || kinds::change(&*self.cluster_port, user, change.kind, change.until_ms);
        let set_kind = names_kind.then(set_kind).transpose()?.filter(|_| !has_kind);
        let details = SetDetails {
            status: change.status.filter(|status| *status != held.status),
            data: change.data.filter(|data| *data != held.data),
            ..SetDetails::default()
        };
        // A name from a token is stored again, so that no later token replaces it.
        let name =
            (change.name).filter(|name| *name != held.name || name.is_empty() == held.chosen);
        let has_details = details != SetDetails::default();
        let writes = has_details || set_kind.is_some() || name.is_some() || change.access.is_some();
        // Set the details first, so that nothing has changed if they are refused.
        if has_details {
            self.set_details(user, details).await?;
        }
        if let Some(set_kind) = set_kind {
            self.propose(user.self_group(), set_kind).await?;
        }
        if let Some(name) = name {
            self.rename(user, held, name).await?;
        }
        if let Some(access) = change.access {
            self.change_access(user, access).await?;
        }
        Ok(writes)
    }

    async fn describe(&self, user: UserId) -> Result<Json<User>, Failure> {
        let person = self.person(user).await?;
        Ok(Json(User::new(user, person, self.home_in(user.region()))))
    }

    /// Changes picture, status or data of a user.
    pub(crate) async fn set_details(&self, user: UserId, details: SetDetails) -> Result<(), Fault> {
        let set = command::Op::SetDetails(SetDetails {
            hlc: self.cluster_port.stamp()?.as_u64(),
            ..details
        });
        self.propose(user.self_group(), set).await.map(drop)
    }

    /// Waits until the self group of a new user exists.
    async fn wait_for_self_group(&self, user: UserId) -> Result<(), Fault> {
        let own = user.self_group();
        for pause in USER_LOOKUP_PAUSES {
            match self.cluster_port.row_at_home(own, RowKey::Group).await {
                Ok(Some(_)) => return Ok(()),
                Ok(None) => {}
                Err(fault) if fault.code == Code::NotFound => {}
                Err(fault) => return Err(fault),
            }
            sleep(pause).await;
        }
        Err(Fault::new(Code::Unavailable, "the user is not ready yet"))
    }

    async fn rename(&self, user: UserId, held: PersonValue, name: String) -> Result<(), Fault> {
        let person = PersonValue {
            hlc: self.cluster_port.stamp()?.as_u64(),
            node: self.cluster_port.node().0,
            // Otherwise the name in the next token would replace this one.
            chosen: !name.is_empty(),
            name,
            ..held
        };
        let set = command::Op::SetPerson(SetPerson {
            person: Some(person),
            by_token: false,
        });
        self.propose(user.self_group(), set).await.map(drop)
    }
}
