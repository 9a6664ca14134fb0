//! Makes the link with which somebody becomes an owner. This also confirms a new cluster.

use axum::Json;
use folkmoot_ops::api::roles::OwnerLink;
use folkmoot_wire::{Code, Fault};

use super::state::{AdminState, Answer};
use crate::access::Caller;

pub(super) async fn create(admin: AdminState, caller: Caller) -> Answer<OwnerLink> {
    let by = caller.as_creator(&admin.running);
    let link = admin.running.sign_in.owner_link(by).await?;
    let confirmed = admin.running.confirm_new_cluster();
    confirmed.map_err(|error| Fault::new(Code::Internal, format!("{error:#}")))?;
    Ok(Json(OwnerLink {
        link: link.url,
        expires_ms: link.expires_ms,
    }))
}
