//! Makes the link with which somebody becomes an owner.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use serde_json::{Value, json};

use super::state::{Admin, Refusal};
use crate::access::check_upgraded;

pub(super) async fn create(State(admin): State<Arc<Admin>>) -> Result<Json<Value>, Refusal> {
    check_upgraded(&admin.running).await?;
    let link = admin.running.sign_in.owner_link().await?;
    let answer = json!({ "link": link.url, "expires_ms": link.expires_ms });
    Ok(Json(answer))
}
