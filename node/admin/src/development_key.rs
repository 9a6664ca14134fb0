//! Stores the API key that the setting `development_api_key` presets.

use folkmoot_node_core::boot::Running;
use folkmoot_wire::proto::{AddApiKey, ApiKey, RevokeApiKey, meta_command::Op};
use folkmoot_wire::{Code, Fault};

use crate::{access, api_keys};

/// The name of the setting, and of its key.
const NAME: &str = "development_api_key";

/// Stores the preset key with all scopes, in place of the one from an earlier start. A node with
/// this setting starts only in a development cluster.
///
/// # Errors
/// When the cluster cannot store the key.
pub async fn store(running: &Running) -> Result<(), Fault> {
    let Some(secret) = running.config.optional(NAME) else {
        return Ok(());
    };
    let key = ApiKey {
        name: NAME.to_owned(),
        hash: api_keys::hash(secret),
        scopes: api_keys::scopes().map(str::to_owned).collect(),
        created_ms: running.node.cluster.wall_ms(),
        ..ApiKey::default()
    };
    let add = Op::AddApiKey(AddApiKey { key: Some(key) });
    match access::change(running, add.clone()).await {
        // The earlier key has another secret.
        Err(fault) if fault.code == Code::AlreadyExists => {
            let name = NAME.to_owned();
            access::change(running, Op::RevokeApiKey(RevokeApiKey { name })).await?;
            access::change(running, add).await
        }
        stored => stored,
    }
}
