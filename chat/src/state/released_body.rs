//! Decodes the body of an entry as the released versions do.
//!
//! A client chooses these bytes. An older voter skips a field that it does not know, whatever it
//! contains. If a newer voter refused a malformed one, the two would have different logs.

use bytes::{Buf, BufMut, Bytes};
use folkmoot_wire::proto::{ProfileBody, SettingsChange};
use prost::encoding::{DecodeContext, WireType, skip_field};
use prost::{DecodeError, Message};

/// The fields that bodies have gained since the releases have numbers from this one on.
const FIRST_NEW_FIELD: u32 = 100;

/// A message without its new fields.
#[derive(Debug, Default)]
pub(crate) struct Released<M>(pub(crate) M);

impl<M: Message> Message for Released<M> {
    fn merge_field(
        &mut self,
        tag: u32,
        wire_type: WireType,
        buf: &mut impl Buf,
        context: DecodeContext,
    ) -> Result<(), DecodeError> {
        match tag < FIRST_NEW_FIELD {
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

/// A [`ProfileBody`] whose settings lack their new fields.
#[derive(Message)]
pub(crate) struct ReleasedProfileBody {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    changes: Vec<Bytes>,
    #[prost(message, optional, tag = "2")]
    settings: Option<Released<SettingsChange>>,
}

impl From<ReleasedProfileBody> for ProfileBody {
    fn from(body: ReleasedProfileBody) -> Self {
        Self {
            changes: body.changes,
            settings: body.settings.map(|settings| settings.0),
        }
    }
}
