use super::*;

#[test]
fn candidates_go_and_places_get_their_pairs() {
    let offer = clean(
        "v=0\nm=audio 9\na=mid:0\na=sendonly\na=msid:a b\ra=candidate:1 1 udp 1 192.0.2.7 9 typ host\n\
         m=audio 9\na=mid:1\na=recvonly\nm=video 9\na=mid:2\nm=application 9\na=mid:3\n",
    )
    .unwrap();
    assert_eq!(
        offer.sdp.replace("\r\n", "|"),
        "v=0|m=audio 9|a=mid:0|a=sendonly|m=audio 9|a=mid:1|a=recvonly|a=msid:pair0 voice0|\
         m=video 9|a=mid:2|a=msid:pair0 picture0|m=application 9|a=mid:3|"
    );
    assert_eq!(offer.mids, ["0", "1", "2"]);
    assert!(offer.has_channel && offer.reported_mids.is_empty());
}

#[test]
fn too_many_streams_are_refused() {
    for text in [
        "a=ssrc:1 cname:a\n".repeat(300),
        format!("a=simulcast:recv {}", "a;".repeat(99)),
    ] {
        assert_eq!(clean(&text).unwrap_err().code, Code::TooLarge);
    }
}
