//! The part of SRTP (RFC 3711, RFC 7714) that a sender needs: it protects RTP and RTCP, and
//! unprotects the receiver's RTCP. `str0m` does not export its own.

use std::collections::VecDeque;
use std::fmt;

use aes::cipher::{BlockCipherEncrypt, KeyInit, consts::U16};
use aes::{Aes128, Aes256};
use dimpl::SrtpProfile;
use ring::{aead, hmac};
use subtle::ConstantTimeEq;

const GCM_TAG_BYTES: usize = aead::MAX_TAG_LEN;
const HMAC_BYTES: usize = 10;
/// Length of the start of an RTCP packet, which is not encrypted. It ends with the sender's SSRC.
const RTCP_HEADER_BYTES: usize = 8;
/// The bit in front of an RTCP index that marks the packet as encrypted.
const ENCRYPTED: u32 = 1 << 31;
/// Our first RTCP index. `str0m` sends RTCP with the same key and counts from 0, and no nonce may
/// occur twice.
const FIRST_RTCP_INDEX: u32 = 1 << 30;
/// Maximum number of SSRCs whose last RTCP index is remembered. A further one replaces the oldest.
const REPORTERS: usize = 128;
/// The first of three key derivation labels for RTP: for the key, the HMAC key, and the salt.
/// `RTCP_LABELS` is the first of those for RTCP.
const RTP_LABELS: u8 = 0;
const RTCP_LABELS: u8 = 3;

/// AES in counter mode, which both encrypts and decrypts.
pub fn apply_key_stream(
    aes: &impl BlockCipherEncrypt<BlockSize = U16>,
    mut counter: u128,
    text: &mut [u8],
) {
    for chunk in text.chunks_mut(16) {
        let mut block = counter.to_be_bytes().into();
        aes.encrypt_block(&mut block);
        for (byte, mask) in chunk.iter_mut().zip(block) {
            *byte ^= mask;
        }
        counter = counter.wrapping_add(1);
    }
}

fn left_aligned(salt: &[u8]) -> u128 {
    u128::from_be_bytes(std::array::from_fn(|n| salt.get(n).copied().unwrap_or(0)))
}

enum Cipher {
    Gcm(Box<aead::LessSafeKey>),
    Counter(Box<Aes128>, hmac::Key),
}

/// The session key and salt for either RTP or RTCP, in one direction.
struct SessionKey {
    cipher: Cipher,
    salt: u128,
}

impl SessionKey {
    fn derive(
        gcm: Option<&'static aead::Algorithm>,
        (master_key, master_salt): (&[u8], &[u8]),
        first_label: u8,
    ) -> Option<Self> {
        let derive = |label: u8, bytes: usize| {
            let counter = left_aligned(master_salt) ^ (u128::from(first_label + label) << 64);
            let mut key = vec![0; bytes];
            match master_key.len() {
                16 => {
                    apply_key_stream(&Aes128::new_from_slice(master_key).ok()?, counter, &mut key)
                }
                _ => apply_key_stream(&Aes256::new_from_slice(master_key).ok()?, counter, &mut key),
            }
            Some(key)
        };
        let key = derive(0, master_key.len())?;
        let cipher = match gcm {
            Some(gcm) => {
                Cipher::Gcm(aead::LessSafeKey::new(aead::UnboundKey::new(gcm, &key).ok()?).into())
            }
            None => Cipher::Counter(
                Aes128::new_from_slice(&key).ok()?.into(),
                hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &derive(1, 20)?),
            ),
        };
        let salt = left_aligned(&derive(2, master_salt.len())?);
        Some(Self { cipher, salt })
    }

    fn counter(&self, ssrc: u32, index: u64) -> u128 {
        self.salt ^ (u128::from(ssrc) << 64) ^ (u128::from(index) << 16)
    }

    fn nonce(&self, ssrc: u32, index: u64) -> aead::Nonce {
        let bytes =
            (self.salt ^ (u128::from(ssrc) << 80) ^ (u128::from(index) << 32)).to_be_bytes();
        aead::Nonce::assume_unique_for_key(std::array::from_fn(|n| bytes[n]))
    }
}

/// The keys of one connection.
pub struct Srtp {
    rtp_out: SessionKey,
    rtcp_out: SessionKey,
    rtcp_in: SessionKey,
    next_rtcp_index: u32,
    /// The highest RTCP index of each SSRC of the client.
    reporters: VecDeque<(u32, u32)>,
}

impl fmt::Debug for Srtp {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.debug_struct("Srtp").finish_non_exhaustive()
    }
}

impl Srtp {
    /// Derives the session keys from `material`, which DTLS exports (RFC 5764, section 4.2).
    /// Returns `None` for an unknown profile.
    pub fn new(profile: SrtpProfile, material: &[u8], is_dtls_client: bool) -> Option<Self> {
        let (gcm, key_bytes, salt_bytes) = match profile {
            SrtpProfile::AES128_CM_SHA1_80 => (None, 16, 14),
            SrtpProfile::AEAD_AES_128_GCM => (Some(&aead::AES_128_GCM), 16, 12),
            SrtpProfile::AEAD_AES_256_GCM => (Some(&aead::AES_256_GCM), 32, 12),
            _ => return None,
        };
        let (keys, salts) = material.split_at_checked(2 * key_bytes)?;
        let mut masters = keys.chunks(key_bytes).zip(salts.chunks_exact(salt_bytes));
        let (client, server) = (masters.next()?, masters.next()?);
        let (ours, theirs) = match is_dtls_client {
            true => (client, server),
            false => (server, client),
        };
        Some(Self {
            rtp_out: SessionKey::derive(gcm, ours, RTP_LABELS)?,
            rtcp_out: SessionKey::derive(gcm, ours, RTCP_LABELS)?,
            rtcp_in: SessionKey::derive(gcm, theirs, RTCP_LABELS)?,
            next_rtcp_index: FIRST_RTCP_INDEX,
            reporters: VecDeque::new(),
        })
    }

    /// Encrypts and authenticates an RTP packet. `seq` includes the rollovers. The caller must
    /// never use a `seq` twice for one SSRC.
    pub fn protect_rtp(
        &self,
        mut packet: Vec<u8>,
        header_bytes: usize,
        ssrc: u32,
        seq: u64,
    ) -> Option<Vec<u8>> {
        let (key, rollovers) = (&self.rtp_out, u32::try_from(seq >> 16).ok()?);
        let (header, text) = packet.split_at_mut_checked(header_bytes)?;
        match &key.cipher {
            Cipher::Gcm(gcm) => {
                let (nonce, aad) = (key.nonce(ssrc, seq), aead::Aad::from(header));
                let tag = gcm.seal_in_place_separate_tag(nonce, aad, text).ok()?;
                packet.extend_from_slice(tag.as_ref());
            }
            Cipher::Counter(aes, hmac_key) => {
                apply_key_stream(&**aes, key.counter(ssrc, seq), text);
                let mut tag = hmac::Context::with_key(hmac_key);
                tag.update(&packet);
                tag.update(&rollovers.to_be_bytes());
                packet.extend_from_slice(&tag.sign().as_ref()[..HMAC_BYTES]);
            }
        }
        Some(packet)
    }

    /// Encrypts and authenticates an RTCP packet. Returns `None` once the indexes are used up,
    /// which takes a year.
    pub fn protect_rtcp(&mut self, mut packet: Vec<u8>) -> Option<Vec<u8>> {
        let index = Some(self.next_rtcp_index).filter(|index| *index < ENCRYPTED)?;
        self.next_rtcp_index += 1;
        let (key, trailer) = (&self.rtcp_out, (ENCRYPTED | index).to_be_bytes());
        let (header, text) = packet.split_at_mut_checked(RTCP_HEADER_BYTES)?;
        let ssrc = u32::from_be_bytes(*header.last_chunk()?);
        match &key.cipher {
            Cipher::Gcm(gcm) => {
                let nonce = key.nonce(ssrc, index.into());
                let aad = aead::Aad::from([&*header, &trailer].concat());
                let tag = gcm.seal_in_place_separate_tag(nonce, aad, text).ok()?;
                packet.extend(tag.as_ref().iter().chain(&trailer));
            }
            Cipher::Counter(aes, hmac_key) => {
                apply_key_stream(&**aes, key.counter(ssrc, index.into()), text);
                packet.extend(trailer);
                let tag = hmac::sign(hmac_key, &packet);
                packet.extend_from_slice(&tag.as_ref()[..HMAC_BYTES]);
            }
        }
        Some(packet)
    }

    /// Verifies and decrypts an RTCP packet. Returns `None` if it is forged or unencrypted, or is
    /// not the newest of its SSRC.
    pub fn unprotect_rtcp(&mut self, packet: &[u8]) -> Option<Vec<u8>> {
        let key = &self.rtcp_in;
        let packet = match &key.cipher {
            Cipher::Gcm(_) => packet,
            Cipher::Counter(_, hmac_key) => {
                let (signed, tag) = packet.split_last_chunk::<HMAC_BYTES>()?;
                let is_genuine = hmac::sign(hmac_key, signed).as_ref()[..HMAC_BYTES].ct_eq(tag);
                bool::from(is_genuine).then_some(signed)?
            }
        };
        let (packet, trailer) = packet.split_last_chunk()?;
        let index = u32::from_be_bytes(*trailer).checked_sub(ENCRYPTED)?;
        let mut packet = packet.to_vec();
        let (header, text) = packet.split_at_mut_checked(RTCP_HEADER_BYTES)?;
        let ssrc = u32::from_be_bytes(*header.last_chunk()?);
        match &key.cipher {
            Cipher::Gcm(gcm) => {
                let aad = aead::Aad::from([&*header, trailer].concat());
                gcm.open_in_place(key.nonce(ssrc, index.into()), aad, text)
                    .ok()?;
                packet.truncate(packet.len() - GCM_TAG_BYTES);
            }
            Cipher::Counter(aes, _) => {
                apply_key_stream(&**aes, key.counter(ssrc, index.into()), text)
            }
        }
        self.advance_index(ssrc, index).then_some(packet)
    }

    /// Records the RTCP index of an SSRC. Returns false if the SSRC has already had this index, or
    /// a higher one.
    fn advance_index(&mut self, ssrc: u32, index: u32) -> bool {
        if let Some((_, highest)) = self.reporters.iter_mut().find(|(known, _)| *known == ssrc) {
            let is_new = index > *highest;
            *highest = index.max(*highest);
            return is_new;
        }
        if self.reporters.len() == REPORTERS {
            self.reporters.pop_front();
        }
        self.reporters.push_back((ssrc, index));
        true
    }
}

#[cfg(test)]
mod tests;
