//! Keys that verify the signatures of tokens.

use ring::signature::{
    self, ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, ED25519, RsaParameters,
    RsaPublicKeyComponents, UnparsedPublicKey,
};
use ring::{hmac, signature::VerificationAlgorithm};

/// A key that verifies signatures. It determines the algorithm.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Verifier {
    /// A shared secret.
    Hs256(Vec<u8>),
    /// An Ed25519 public key.
    Ed25519([u8; 32]),
    /// A point on the curve P-256, uncompressed (65 bytes).
    Es256(Vec<u8>),
    /// A point on the curve P-384, uncompressed (97 bytes).
    Es384(Vec<u8>),
    /// An RSA public key of at least 2,048 bits. Both numbers are big-endian, without leading
    /// zeros.
    Rsa {
        /// The modulus.
        n: Vec<u8>,
        /// The exponent.
        e: Vec<u8>,
        /// The only `alg` for which the issuer uses the key, if the issuer names one.
        only: Option<String>,
    },
}

impl Verifier {
    /// Whether a token with this `alg` is for this kind of key. Ed25519 has two names: the one
    /// of RFC 8037, and the one of RFC 9864.
    #[must_use]
    pub fn accepts(&self, algorithm: &str) -> bool {
        match self {
            Self::Hs256(_) => algorithm == "HS256",
            Self::Ed25519(_) => matches!(algorithm, "EdDSA" | "Ed25519"),
            Self::Es256(_) => algorithm == "ES256",
            Self::Es384(_) => algorithm == "ES384",
            Self::Rsa { only, .. } => {
                rsa(algorithm).is_some() && only.as_ref().is_none_or(|only| only == algorithm)
            }
        }
    }

    /// Checks a signature with an algorithm that the key [accepts](Self::accepts).
    #[must_use]
    pub fn verify(&self, algorithm: &str, signed: &[u8], signature: &[u8]) -> bool {
        let fits = |algorithm: &'static dyn VerificationAlgorithm, key: &[u8]| {
            let key = UnparsedPublicKey::new(algorithm, key);
            key.verify(signed, signature).is_ok()
        };
        match self {
            Self::Hs256(secret) => {
                let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
                hmac::verify(&key, signed, signature).is_ok()
            }
            Self::Ed25519(key) => fits(&ED25519, key),
            Self::Es256(point) => fits(&ECDSA_P256_SHA256_FIXED, point),
            Self::Es384(point) => fits(&ECDSA_P384_SHA384_FIXED, point),
            Self::Rsa { n, e, .. } => rsa(algorithm).is_some_and(|parameters| {
                let key = RsaPublicKeyComponents { n, e };
                key.verify(parameters, signed, signature).is_ok()
            }),
        }
    }
}

fn rsa(algorithm: &str) -> Option<&'static RsaParameters> {
    Some(match algorithm {
        "RS256" => &signature::RSA_PKCS1_2048_8192_SHA256,
        "RS384" => &signature::RSA_PKCS1_2048_8192_SHA384,
        "RS512" => &signature::RSA_PKCS1_2048_8192_SHA512,
        "PS256" => &signature::RSA_PSS_2048_8192_SHA256,
        "PS384" => &signature::RSA_PSS_2048_8192_SHA384,
        "PS512" => &signature::RSA_PSS_2048_8192_SHA512,
        _ => return None,
    })
}

impl std::fmt::Debug for Verifier {
    /// Prints only the algorithm, so that no log contains the key.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Hs256(_) => "HS256",
            Self::Ed25519(_) => "Ed25519",
            Self::Es256(_) => "ES256",
            Self::Es384(_) => "ES384",
            Self::Rsa { .. } => "RSA",
        })
    }
}
