//! A new device shows a link, and one with keys approves it. The link does not pass the node, and
//! so proves each side to the other.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;

use super::{About, Device};
use crate::codec::{Id, Key, pack, records, unpack};
use crate::crypto::Secret;
use crate::error::{Error, Result};
use crate::list::{DEVICES, Entry};
use crate::own::{Label, Write};

records! {
    /// The device that asks for the keys. It has chosen its name itself.
    #[derive(Debug)]
    pub struct Link {
        pub user: Id,
        pub device: u64,
        pub name: String,
    }

    struct Request {
        user: Id,
        label: Label,
        device_key: Key,
        encryption_key: Key,
        secret: Secret,
    }
}

impl Request {
    fn parse(link: &str) -> Result<Self> {
        let text = link
            .trim()
            .rsplit(['#', '/', '='])
            .next()
            .unwrap_or_default();
        let bytes = BASE64_URL_SAFE_NO_PAD
            .decode(text)
            .map_err(|_| Error::BadLink)?;
        let mut request: Self = unpack(&bytes).ok_or(Error::BadLink)?;
        request.label = Label::new(
            request.label.device,
            &request.label.name,
            request.label.session,
        );
        Ok(request)
    }

    fn entry(&self, identity: &Key) -> Entry {
        Entry {
            device: self.label.device,
            device_key: self.device_key,
            encryption_key: self.encryption_key,
            approval: self.secret.derive("approval", identity).0,
            ..Entry::default()
        }
    }
}

/// Reads the text of a link, or an address that ends with it.
///
/// # Errors
/// `BadLink`.
pub fn read_link(link: &str) -> Result<Link> {
    let Request { user, label, .. } = Request::parse(link)?;
    Ok(Link {
        user,
        device: label.device,
        name: label.name,
    })
}

impl Device {
    /// The text for the fragment of an address. [`Self::refresh`] finds the approval.
    ///
    /// # Errors
    /// `HasKeys`.
    pub fn link_request(&mut self, about: &About) -> Result<String> {
        if self.own().is_ok() {
            return Err(Error::HasKeys);
        }
        Ok(BASE64_URL_SAFE_NO_PAD.encode(pack(&self.request(about))))
    }

    /// Gives the device of a link all keys. Ask the user first.
    ///
    /// # Errors
    /// `NoKeys`, `BadLink`, `OtherUser`, `TooManyDevices`.
    pub fn approve_link(&self, link: &str, about: &About) -> Result<Write> {
        let request = Request::parse(link)?;
        let mut own = self.own()?.clone();
        if request.user != own.list.user {
            return Err(Error::OtherUser);
        }
        let is_this_device =
            request.label.device == self.leaf().device || request.device_key == self.device_key();
        if is_this_device || own.list.ended.contains(&request.device_key) {
            return Err(Error::BadLink);
        }
        own.list.add(Entry {
            renewed_ms: about.now_ms,
            ..request.entry(&own.list.identity)
        });
        if own.list.devices.len() > DEVICES {
            return Err(Error::TooManyDevices);
        }
        own.set_label(request.label);
        self.write(own, about)
    }

    fn request(&self, about: &About) -> Request {
        Request {
            user: self.leaf().user,
            label: Label::new(self.leaf().device, &about.name, about.session),
            device_key: self.device_key(),
            encryption_key: self.decryption_key().encryption_key(),
            secret: self.stored.link_secret.clone(),
        }
    }

    /// This device in the list of an identity key that it has approved.
    pub(super) fn entry_for(&self, identity: &Key) -> Entry {
        self.request(&About::default()).entry(identity)
    }
}
