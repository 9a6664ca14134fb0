//! Reads the part of CBOR (RFC 8949) that authenticators write.

/// Maximum nesting depth of containers.
const DEPTH_MAX: usize = 8;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Item<'a> {
    Integer(i64),
    Bytes(&'a [u8]),
    Text(&'a [u8]),
    Map(Vec<(Self, Self)>),
    /// A list or a simple value, whose content nothing here needs.
    Other,
}

impl<'a> Item<'a> {
    /// Returns the first item and the bytes after it; `None` if the input is invalid or
    /// unsupported.
    pub(super) fn read(mut input: &'a [u8]) -> Option<(Self, &'a [u8])> {
        let item = Self::take(&mut input, DEPTH_MAX)?;
        Some((item, input))
    }

    fn take(input: &mut &'a [u8], depth: usize) -> Option<Self> {
        let depth = depth.checked_sub(1)?;
        let head = *input.split_off_first()?;
        let argument = match head & 0x1f {
            small @ 0..24 => u64::from(small),
            size @ 24..28 => {
                let bytes = input.split_off(..1_usize << (size - 24))?.iter();
                bytes.fold(0, |number, byte| (number << 8) | u64::from(*byte))
            }
            _ => return None,
        };
        let length = usize::try_from(argument).ok();
        Some(match head >> 5 {
            0 => Self::Integer(argument.try_into().ok()?),
            1 => Self::Integer(-1 - i64::try_from(argument).ok()?),
            2 => Self::Bytes(input.split_off(..length?)?),
            3 => Self::Text(input.split_off(..length?)?),
            4 => {
                for _ in 0..argument {
                    Self::take(input, depth)?;
                }
                Self::Other
            }
            5 => {
                let mut pairs = Vec::new();
                for _ in 0..argument {
                    pairs.push((Self::take(input, depth)?, Self::take(input, depth)?));
                }
                Self::Map(pairs)
            }
            7 => Self::Other,
            _ => return None,
        })
    }

    /// The value of a key, if this is a map.
    pub(super) fn get(&self, wanted: &Self) -> Option<&Self> {
        let Self::Map(pairs) = self else { return None };
        let pair = pairs.iter().find(|(key, _)| key == wanted);
        pair.map(|(_, value)| value)
    }

    pub(super) fn bytes(&self) -> Option<&'a [u8]> {
        match self {
            Self::Bytes(bytes) => Some(bytes),
            _ => None,
        }
    }
}
