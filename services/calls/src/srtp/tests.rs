use super::*;

const RTP_HEADER: &str = "806000010000000201020304";
const RTCP: &str = "81ce00020102030405060708";
/// libsrtp has protected both packets as a DTLS client with the keying material 0, 1, 2…
/// The RTP packet comes after one rollover.
const EXAMPLES: [(SrtpProfile, &str, &str); 3] = [
    (
        SrtpProfile::AES128_CM_SHA1_80,
        "4fcb9b08edf6dd8309df324f4ac61830d26e1bebb2ef459d7e17f65c5a",
        "81ce000201020304444b41e880000001234b0f4b303c23e8d39f",
    ),
    (
        SrtpProfile::AEAD_AES_128_GCM,
        "7ed536087e90e5898b69eae0966c9fa39e1d004d62f331939263805e564b7073a8c65b",
        "81ce0002010203043f00171c6b9749c0022b419c9debda3fc811632880000001",
    ),
    (
        SrtpProfile::AEAD_AES_256_GCM,
        "e82ddb370a6660d778cd5650574fc930477cd34be3923660187b008f5a95660ff90bdf",
        "81ce000201020304e865e560010098cab5c82f97f9b868376c9bb0f380000001",
    ),
];

fn keys(profile: SrtpProfile, is_dtls_client: bool) -> Srtp {
    Srtp::new(profile, &Vec::from_iter(0..88), is_dtls_client).unwrap()
}

#[test]
fn each_profile_gives_the_packets_of_libsrtp() {
    for (profile, rtp, rtcp) in EXAMPLES {
        let mut client = keys(profile, true);
        let packet = [
            &hex::decode(RTP_HEADER).unwrap()[..],
            b"more than one block",
        ]
        .concat();
        let packet = client.protect_rtp(packet, 12, 0x0102_0304, 0x1_0001);
        assert_eq!(hex::encode(packet.unwrap()), format!("{RTP_HEADER}{rtp}"));
        client.next_rtcp_index = 1;
        let packet = client.protect_rtcp(hex::decode(RTCP).unwrap());
        assert_eq!(hex::encode(packet.unwrap()), rtcp);
    }
}

#[test]
fn rtcp_that_is_changed_cut_reflected_or_replayed_is_refused() {
    for (profile, _, rtcp) in EXAMPLES {
        let (mut server, packet) = (keys(profile, false), hex::decode(rtcp).unwrap());
        for index in 0..packet.len() {
            let mut changed = packet.clone();
            changed[index] ^= 0x80;
            assert_eq!(server.unprotect_rtcp(&changed), None);
            assert_eq!(server.unprotect_rtcp(&packet[..index]), None);
        }
        assert_eq!(keys(profile, true).unprotect_rtcp(&packet), None);
        assert_eq!(hex::encode(server.unprotect_rtcp(&packet).unwrap()), RTCP);
        assert_eq!(server.unprotect_rtcp(&packet), None);
    }
}

#[test]
fn no_index_wraps_around() {
    let mut keys = keys(SrtpProfile::AEAD_AES_128_GCM, true);
    assert_eq!(keys.protect_rtp(vec![0; 20], 12, 1, 1 << 48), None);
    keys.next_rtcp_index = ENCRYPTED - 1;
    assert!(keys.protect_rtcp(vec![0; 8]).is_some());
    assert_eq!(keys.protect_rtcp(vec![0; 8]), None);
}
