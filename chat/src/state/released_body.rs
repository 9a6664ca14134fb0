//! Decodes the body of an entry as older releases do, by skipping newer fields.
//!
//! A client chooses these bytes. An older voter skips a field that it does not know, whatever it
//! contains. If a newer voter refused a malformed one, the two would have different logs.

use bytes::{Buf, BufMut, Bytes};
use folkmoot_wire::proto::{Attachment, ProfileBody, SettingsChange};
use prost::encoding::{DecodeContext, WireType, message, skip_field};
use prost::{DecodeError, Message};

/// The lowest number of the fields that apply version 15 added to bodies.
pub(crate) const SINCE_15: u32 = 100;
/// The lowest number of the fields that apply version 16 added to bodies.
pub(crate) const SINCE_16: u32 = 240;
/// The lowest number of the fields that apply version 17 added to bodies.
pub(crate) const SINCE_17: u32 = 500;

/// A protobuf message whose decoding skips the fields numbered `NEW` or higher.
#[derive(Debug, Default)]
pub(crate) struct Released<M, const NEW: u32 = SINCE_15>(pub(crate) M);

impl<M: Message, const NEW: u32> Message for Released<M, NEW> {
    fn merge_field(
        &mut self,
        tag: u32,
        wire_type: WireType,
        buf: &mut impl Buf,
        context: DecodeContext,
    ) -> Result<(), DecodeError> {
        match tag < NEW {
            true => self.0.merge_field(tag, wire_type, buf, context),
            false => skip_field(wire_type, tag, buf, context),
        }
    }

    fn encode_raw(&self, buf: &mut impl BufMut) {
        self.0.encode_raw(buf);
    }

    fn encoded_len(&self) -> usize {
        self.0.encoded_len()
    }

    fn clear(&mut self) {
        self.0.clear();
    }
}

/// The number of the field `picture` in a [`SettingsChange`].
const PICTURE: u32 = 10;

/// A [`SettingsChange`] whose decoding skips new fields, also within its picture.
#[derive(Debug, Default)]
struct ReleasedSettings<const NEW: u32>(Released<SettingsChange, NEW>);

impl<const NEW: u32> Message for ReleasedSettings<NEW> {
    fn merge_field(
        &mut self,
        tag: u32,
        wire_type: WireType,
        buf: &mut impl Buf,
        context: DecodeContext,
    ) -> Result<(), DecodeError> {
        // Version 16 knows all fields of a picture.
        if tag != PICTURE || NEW >= SINCE_17 {
            return self.0.merge_field(tag, wire_type, buf, context);
        }
        let Released(settings) = &mut self.0;
        let mut picture: Released<Attachment> =
            Released(settings.picture.take().unwrap_or_default());
        message::merge(wire_type, &mut picture, buf, context)?;
        settings.picture = Some(picture.0);
        Ok(())
    }

    fn encode_raw(&self, buf: &mut impl BufMut) {
        self.0.encode_raw(buf);
    }

    fn encoded_len(&self) -> usize {
        self.0.encoded_len()
    }

    fn clear(&mut self) {
        self.0.clear();
    }
}

/// A [`ProfileBody`] whose decoding skips the fields of its settings that are numbered `NEW` or
/// higher.
#[derive(Message)]
pub(crate) struct ReleasedProfileBody<const NEW: u32> {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    changes: Vec<Bytes>,
    #[prost(message, optional, tag = "2")]
    settings: Option<ReleasedSettings<NEW>>,
}

impl<const NEW: u32> From<ReleasedProfileBody<NEW>> for ProfileBody {
    fn from(body: ReleasedProfileBody<NEW>) -> Self {
        Self {
            changes: body.changes,
            settings: body.settings.map(|settings| settings.0.0),
        }
    }
}
