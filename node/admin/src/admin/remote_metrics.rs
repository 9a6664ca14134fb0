//! Serves the metrics on the clients' port, for a Prometheus on another machine.

use std::sync::Arc;

use axum::http::HeaderMap;
use axum::routing::get;
use axum::{Json, Router};
use folkmoot_wire::{Code, Fault};
use serde::Serialize;

use super::state::{Admin, AdminState, Answer, Refusal};
use super::{callers, nodes};
use crate::access::Right;
use crate::api_keys::{METRICS, bearer};

pub(super) fn routes() -> Router<Arc<Admin>> {
    Router::new()
        .route("/metrics", get(metrics))
        .route("/metrics/targets", get(targets))
}

/// Checks that the request has an API key with the scope `metrics`, or with a role that may see the
/// cluster.
async fn check(admin: &Admin, headers: &HeaderMap) -> Result<(), Fault> {
    let advice = "create one with `folkmoot key create --name prometheus --scope metrics`";
    let Some(secret) = bearer(headers) else {
        let detail = format!("the metrics need a key at this address: {advice}");
        return Err(Fault::new(Code::TokenMissing, detail));
    };
    let key = callers::key(&admin.running, secret)?;
    if key.scopes.iter().any(|scope| scope == METRICS) {
        return Ok(());
    }
    if !key.scopes.is_empty() {
        let detail = format!("this key does not have the scope `{METRICS}`: {advice}");
        return Err(Fault::new(Code::Forbidden, detail));
    }
    let caller = callers::of_key(&admin.running, &key).await?;
    caller.require(Right::SeeCluster)
}

async fn metrics(admin: AdminState, headers: HeaderMap) -> Result<String, Refusal> {
    check(&admin, &headers).await?;
    Ok(crate::metrics::render(&admin.running).await)
}

/// A node in the format of Prometheus's `http_sd_configs`.
#[derive(Serialize)]
struct Target {
    targets: [String; 1],
    labels: Labels,
}

#[derive(Serialize)]
struct Labels {
    node: String,
    region: String,
}

/// Lists all nodes as Prometheus targets. Nodes that do not answer are included, so that they raise
/// an alert.
async fn targets(admin: AdminState, headers: HeaderMap) -> Answer<Vec<Target>> {
    check(&admin, &headers).await?;
    let placement = admin.running.placement();
    let targets = placement.nodes().map(|(id, record)| {
        let address = match record.quic_name.as_str() {
            "" => record.quic_addr.as_str(),
            name => name,
        };
        Target {
            targets: [address.to_owned()],
            labels: Labels {
                node: nodes::name(id, record),
                region: record.region.clone(),
            },
        }
    });
    Ok(Json(targets.collect()))
}
