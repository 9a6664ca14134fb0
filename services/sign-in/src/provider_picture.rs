//! Copies a person's picture from their provider.

use anyhow::Context;
use folkmoot_actions::access::person_of;
use folkmoot_ports::media::{MediaService, NewFile, picture_id};
use folkmoot_wire::proto::{SetDetails, command};
use folkmoot_wire::row::RowKey;
use futures_util::{StreamExt, stream};

use crate::oidc::Oidc;
use crate::provider_sign_in::Vouched;
use crate::state::SignIn;

impl SignIn {
    /// Gives a person who never had a picture the one at the provider.
    ///
    /// # Errors
    /// When the picture cannot be fetched or stored, or the home of the person is unreachable.
    pub async fn copy_picture(
        &self,
        oidc: &Oidc,
        media: Option<&dyn MediaService>,
        vouched: &Vouched,
    ) -> anyhow::Result<()> {
        let Some(url) = &vouched.person.picture else {
            return Ok(());
        };
        let (cluster_port, group) = (&self.cluster_port, vouched.user.self_group());
        let row = cluster_port.row_at_home(group, RowKey::Person).await?;
        if person_of(row).picture_hlc != 0 {
            return Ok(());
        }
        let media = media.context("no files here")?;
        let picture = oidc.picture(&vouched.provider, url).await?;
        let file = NewFile {
            name: "picture".to_owned(),
            media_type: String::new(),
            size: picture.len() as u64,
            bytes: stream::iter([Ok(picture)]).boxed(),
        };
        let stored = media.store(group, file).await?;
        let details = command::Op::SetDetails(SetDetails {
            hlc: cluster_port.stamp()?.as_u64(),
            picture: Some(picture_id(&stored)?),
            ..SetDetails::default()
        });
        cluster_port.propose(group, details).await?;
        Ok(())
    }
}
