use super::*;

#[test]
fn an_address_is_a_safe_origin() {
    for (text, origin, host, port) in [
        (
            "https://Chat.Example.org/",
            "https://chat.example.org",
            "chat.example.org",
            443,
        ),
        (
            "https://[2001:db8::7]:8443",
            "https://[2001:db8::7]:8443",
            "2001:db8::7",
            8443,
        ),
        (
            "http://localhost:7080",
            "http://localhost:7080",
            "localhost",
            7080,
        ),
    ] {
        let url: PublicUrl = text.parse().expect(text);
        assert_eq!((url.origin(), url.host(), url.port()), (origin, host, port));
    }
    for text in [
        "chat.example.org",
        "http://chat.example.org",
        "ftp://localhost",
        "https://chat.example.org/team",
        "https://chat.example.org/?a",
        "https://ann@chat.example.org",
        "https://chat.example.org:0",
    ] {
        assert_eq!(text.parse::<PublicUrl>(), Err(InvalidUrl), "{text}");
    }
}
