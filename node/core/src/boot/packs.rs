//! Gives imports and exports the parts of the node that they use.

use std::sync::Arc;

use folkmoot_outgoing::{Caller, Reach};
use folkmoot_packs::{Packs, Services};
use folkmoot_ports::MediaService;
use folkmoot_sign_in::SignIn;
use folkmoot_wire::limits::packs::DOWNLOAD_WAIT;

use super::sockets::Addresses;
use crate::config::Config;
use crate::node::Node;

pub(super) fn open(
    config: &Config,
    at: &Addresses,
    node: &Node,
    sign_in: &Arc<SignIn>,
    issuer: &str,
) -> anyhow::Result<Arc<Packs>> {
    let networks = config.networks("outgoing_networks")?;
    let reach = Reach::Public(networks.without(at.http_sockets()));
    let media = node.media.as_ref();
    Ok(Arc::new(Packs::new(Services {
        cluster_port: node.cluster.cluster_port.clone(),
        media: media.map(|(media, _)| Arc::clone(media) as Arc<dyn MediaService>),
        sign_in: Arc::clone(sign_in),
        caller: Caller::new(reach, DOWNLOAD_WAIT)?,
        realm: issuer.to_owned(),
        folder: config.text("data").into(),
        largest_file: u64::from(config.number("media_file_mb")?) * 1_000_000,
    })))
}
