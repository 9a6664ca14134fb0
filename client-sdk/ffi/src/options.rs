//! The settings of a client, and the files that follow from them.

use std::path::{Path, PathBuf};
use std::time::Duration;

use folkmoot_client::{Client, ClientBuilder, SqliteStore};

use crate::failure::{Failure, Result};

/// The settings of a client.
#[derive(uniffi::Record)]
pub struct Settings {
    /// A name that leads to any node, with the port if it is not 7443.
    pub cluster: String,
    /// Any text that tells the users of this device apart. It selects the local store.
    pub user: String,
    /// The folder for the local stores of all users.
    pub folder: String,
    /// The token for all sessions. `None`: the client asks the layer for each one.
    pub token: Option<String>,
    /// The SHA-256 fingerprint of the only certificate to trust, in hex.
    pub trust_fingerprint: Option<String>,
    /// The certificate authorities to trust instead of the public ones, as PEM.
    pub trust_ca: Option<String>,
    /// The keep-alive interval of an idle session. `None`: the default of the Rust SDK.
    pub keep_alive_ms: Option<u64>,
    /// Whether the application starts in the foreground.
    pub is_in_front: bool,
    /// The language of the layer, for the log of the edge.
    pub layer: String,
    /// The name of this device, if it has encrypted conversations.
    pub encryption: Option<String>,
    /// 32 bytes that encrypt the local store.
    pub store_key: Option<Vec<u8>>,
}

impl Settings {
    /// Checks the settings, and creates the folder of this user.
    pub(crate) fn prepare(&self) -> Result<()> {
        for (name, value) in [
            ("cluster", &self.cluster),
            ("user", &self.user),
            ("folder", &self.folder),
        ] {
            if value.is_empty() {
                return Err(Failure::invalid(format!("`{name}` must not be empty")));
            }
        }
        if self.cluster.contains('/') {
            return Err(Failure::invalid(
                "`cluster` must be a name such as chat.example.org or 127.0.0.1:7443, not a URL",
            ));
        }
        if self.trust_fingerprint.is_some() && self.trust_ca.is_some() {
            return Err(Failure::invalid(
                "trust either a fingerprint or certificate authorities, not both",
            ));
        }
        if self.store_key.as_ref().is_some_and(|key| key.len() != 32) {
            return Err(Failure::invalid("the key of the store must have 32 bytes"));
        }
        create_private_folder(&self.user_folder())
    }

    /// The folder with all files of this user in this cluster. Its name is a hash, because names
    /// of users can have any characters.
    pub(crate) fn user_folder(&self) -> PathBuf {
        let hash = blake3::hash(format!("{}/{}", self.cluster, self.user).as_bytes());
        Path::new(&self.folder).join(&hash.to_hex().as_str()[..32])
    }

    /// The folder for the temporary files of uploads from memory.
    pub(crate) fn scratch_folder(&self) -> PathBuf {
        self.user_folder().join("uploads")
    }

    /// A builder with everything but a provider of tokens.
    pub(crate) fn builder(&self) -> ClientBuilder {
        let version = env!("CARGO_PKG_VERSION");
        let mut store = SqliteStore::new(self.user_folder().join("chat.db"));
        if let Some(Ok(key)) = self.store_key.as_deref().map(<[u8; 32]>::try_from) {
            store = store.key(key);
        }
        let mut builder = Client::builder()
            .cluster(self.cluster.as_str())
            .name(format!("folkmoot-{}/{version}", self.layer))
            .store(store)
            .signals(true)
            // The status says why there is no session yet.
            .connect_deadline(Duration::MAX);
        if let Some(fingerprint) = &self.trust_fingerprint {
            builder = builder.trust_fingerprint(fingerprint);
        }
        if let Some(name) = &self.encryption {
            builder = builder.encryption(name);
        }
        if let Some(pem) = &self.trust_ca {
            builder = builder.trust_ca_pem(pem);
        }
        if let Some(millis) = self.keep_alive_ms {
            builder = builder.keep_alive(Duration::from_millis(millis));
        }
        builder
    }
}

pub(crate) fn create_private_folder(path: &Path) -> Result<()> {
    let mut builder = std::fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    let created = builder.recursive(true).create(path);
    created.map_err(|error| Failure::file("create", path, &error))
}
