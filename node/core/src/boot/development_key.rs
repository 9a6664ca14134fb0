//! Checks `development_api_key`, with which the tests of an application know their API key before
//! the node starts.

use anyhow::ensure;
use folkmoot_ops::{Folder, Kind};

use super::empty_folder;
use crate::config::Config;

/// Minimum number of characters after the prefix.
const SECRET_MIN: usize = 32;

/// Refuses a key that is easy to guess, and any key outside a development cluster. Call this before
/// the node creates or joins a cluster. The errors never contain the key.
pub(super) fn check(config: &Config, folder: &Folder) -> anyhow::Result<()> {
    let Some(key) = config.optional("development_api_key") else {
        return Ok(());
    };
    let secret = key.strip_prefix("fmk_").unwrap_or_default();
    ensure!(
        secret.len() >= SECRET_MIN && secret.bytes().all(|byte| byte.is_ascii_graphic()),
        "`development_api_key` must be `fmk_` and at least {SECRET_MIN} more ASCII characters without spaces. \
         Create one with `echo fmk_$(openssl rand -hex 24)`"
    );
    let is_development = if folder.exists()? {
        folder.identity()?.kind == Kind::Development
    } else {
        config.joins()?.is_empty() && empty_folder::kind_of_cluster(config)? == Kind::Development
    };
    ensure!(
        is_development,
        "`development_api_key` works only in a development cluster. Remove it, and create a key with `folkmoot key create`"
    );
    Ok(())
}
