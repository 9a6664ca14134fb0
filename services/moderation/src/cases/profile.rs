//! Removes the profile of a reported person: picture, status and name.

use bytes::Bytes;
use folkmoot_actions::evidence::original_files;
use folkmoot_ports::media::files_of_row;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{PersonValue, SetDetails, SetPerson, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, ObjectId};

use super::decisions::Enforcer;

impl Enforcer<'_> {
    /// Clears the author's picture and status, and deletes the files of the current picture and of
    /// the reported ones. Otherwise the author could read them for another day, and so could
    /// anybody with one of the author's links. A file that a message uses, even a scheduled one,
    /// stays with that message.
    pub(super) async fn clear_picture_and_status(&self) -> Result<(), Fault> {
        let (lookup, port, own) = (self.lookup, self.port(), self.author()?.self_group());
        let set_details = move |picture, status| async move {
            let details = SetDetails {
                hlc: port.stamp()?.as_u64(),
                picture,
                status,
                ..SetDetails::default()
            };
            lookup.change(own, Op::SetDetails(details)).await
        };
        set_details(None, Some(String::new())).await?;
        let person = lookup.in_group(own, port.row_at_home(own, RowKey::Person));
        // Delete the picture's file before clearing the row, so that a retry still finds the file.
        self.end_pictures(person.await?.map(files_of_row).unwrap_or_default())
            .await?;
        set_details(Some(Bytes::new()), None).await?;
        if self.case.subject.group == own {
            for (_, copy) in self.case.evidence(lookup).await? {
                self.end_pictures(Vec::from_iter(original_files(&copy)))
                    .await?;
            }
        }
        Ok(())
    }

    async fn end_pictures(&self, pictures: Vec<ObjectId>) -> Result<(), Fault> {
        let Some(media) = self.media else {
            return Ok(());
        };
        let detail = "all is removed but a picture, whose node does not answer: decide it again";
        for picture in pictures {
            let ended = media.end_picture(picture).await;
            ended.map_err(|fault| Fault::new(fault.code, detail))?;
        }
        Ok(())
    }

    /// Removes picture and status, and gives the person a neutral name. Chosen nicks in groups
    /// stay: changing one takes an entry by the member, which would show the old nick to the group
    /// once more.
    pub(super) async fn clear_profile(&self) -> Result<(), Fault> {
        let (lookup, port, user) = (self.lookup, self.port(), self.author()?);
        let (own, id) = (user.self_group(), user.to_string());
        if let Some(row::Value::Person(held)) = lookup.row(own, RowKey::Person).await? {
            let rename = Op::SetPerson(SetPerson {
                person: Some(PersonValue {
                    hlc: port.stamp()?.as_u64().max(held.hlc + 1),
                    node: port.node().0,
                    name: format!("User {}", &id[id.len() - 4..]),
                    // Otherwise the next token would bring the old name back.
                    chosen: true,
                    ..held
                }),
                by_token: false,
            });
            lookup.change(own, rename).await?;
        }
        self.clear_picture_and_status().await
    }
}
