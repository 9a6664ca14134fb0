//! The custom emoji and stickers of a group.

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    AddSticker, Attachment, GetStickers, RemoveSticker, Sticker, StickersValue,
};
use folkmoot_wire::stickers;

use crate::error::Result;
use crate::group::Group;
use crate::post::Post;

impl Post {
    /// A message with one of the [stickers](Group::stickers) of the group.
    pub fn sticker(sticker: &Sticker) -> Self {
        let post = Self::text(format!(":{}:", sticker.name)).kind(stickers::CONTENT_KIND);
        post.attach(stickers::attachment(sticker))
    }
}

impl Group {
    /// The emoji and stickers of this group. `:name:` stands for an emoji in texts and reactions.
    ///
    /// # Errors
    /// When the group does not exist for this user, or no edge answered in time.
    pub async fn stickers(&self) -> Result<Vec<Sticker>> {
        let group = self.id.to_bytes();
        let request = Request::GetStickers(GetStickers { group });
        let value: StickersValue = self.client.request(request).await?;
        Ok(value.stickers)
    }

    /// Makes a sticker of a picture that this user has [uploaded](Group::upload) to the group.
    ///
    /// # Errors
    /// When this user may not post, the name is invalid or taken, the picture has more than 1 MiB
    /// or 1,024 pixels on a side, or the group has 200 emoji and stickers.
    pub async fn add_sticker(&self, name: &str, picture: &Attachment) -> Result<()> {
        self.add_picture(name, picture, false).await
    }

    /// Makes a custom emoji of a picture that this user has [uploaded](Group::upload) to the group.
    ///
    /// # Errors
    /// As [`Group::add_sticker`].
    pub async fn add_emoji(&self, name: &str, picture: &Attachment) -> Result<()> {
        self.add_picture(name, picture, true).await
    }

    async fn add_picture(&self, name: &str, picture: &Attachment, emoji: bool) -> Result<()> {
        let request = Request::AddSticker(AddSticker {
            group: self.id.to_bytes(),
            sticker: Some(Sticker {
                name: name.to_owned(),
                emoji,
                object: picture.object.clone(),
                r#type: picture.r#type.clone(),
                size: picture.size,
                width: picture.width,
                height: picture.height,
                ..Sticker::default()
            }),
        });
        self.client.call(request).await.map(drop)
    }

    /// Removes an emoji or a sticker. Messages with the sticker keep it.
    ///
    /// # Errors
    /// When another member has added it and this user is no admin, or no edge answered in time.
    pub async fn remove_sticker(&self, name: &str) -> Result<()> {
        let request = Request::RemoveSticker(RemoveSticker {
            group: self.id.to_bytes(),
            name: name.to_owned(),
        });
        self.client.call(request).await.map(drop)
    }
}
