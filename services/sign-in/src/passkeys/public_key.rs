//! The public key of a passkey, in the COSE format (RFC 9053).

use ring::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents,
    UnparsedPublicKey,
};

use super::PasskeyError;
use super::cbor::Item;

const ES256: i64 = -7;
const EDDSA: i64 = -8;
const RS256: i64 = -257;
/// The supported algorithms, the preferred one first.
pub(super) const ALGORITHMS: [i64; 3] = [ES256, EDDSA, RS256];

/// The COSE label of the key's algorithm. The meaning of the negative labels depends on the
/// algorithm.
const ALGORITHM: i64 = 3;

pub(super) enum PublicKey<'a> {
    /// An uncompressed point on the curve P-256.
    Es256(Vec<u8>),
    Ed25519(&'a [u8]),
    Rsa(RsaPublicKeyComponents<&'a [u8]>),
}

impl<'a> PublicKey<'a> {
    pub(super) fn parse(cose: &'a [u8]) -> Result<Self, PasskeyError> {
        let (key, _) = Item::read(cose).ok_or(PasskeyError::Malformed)?;
        let field = |label| {
            let bytes = key.get(&Item::Integer(label)).and_then(Item::bytes);
            bytes.ok_or(PasskeyError::Malformed)
        };
        let coordinate = |label| match field(label)? {
            bytes if bytes.len() == 32 => Ok(bytes),
            _ => Err(PasskeyError::Algorithm),
        };
        match key.get(&Item::Integer(ALGORITHM)) {
            Some(Item::Integer(ES256)) => {
                let point = [&[4], coordinate(-2)?, coordinate(-3)?].concat();
                Ok(Self::Es256(point))
            }
            Some(Item::Integer(EDDSA)) => Ok(Self::Ed25519(coordinate(-2)?)),
            Some(Item::Integer(RS256)) => {
                let (n, e) = (field(-1)?, field(-2)?);
                Ok(Self::Rsa(RsaPublicKeyComponents { n, e }))
            }
            _ => Err(PasskeyError::Algorithm),
        }
    }

    pub(super) fn verifies(&self, signed: &[u8], signature: &[u8]) -> bool {
        let verified = match self {
            Self::Es256(point) => {
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, point).verify(signed, signature)
            }
            Self::Ed25519(key) => UnparsedPublicKey::new(&ED25519, key).verify(signed, signature),
            Self::Rsa(key) => key.verify(&RSA_PKCS1_2048_8192_SHA256, signed, signature),
        };
        verified.is_ok()
    }
}
