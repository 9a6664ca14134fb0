use super::*;

#[test]
fn browsers_are_told_from_their_ancestors() {
    for (user_agent, name) in [
        (
            "(X11; Linux x86_64) Gecko/20100101 Firefox/140.0",
            "Firefox on Linux",
        ),
        (
            "(Linux; Android 10; K) Chrome/139.0 Mobile Safari/537.36",
            "Chrome on Android",
        ),
        (
            "(Windows NT 10.0) Chrome/139.0 Safari/537.36 Edg/139.0",
            "Edge on Windows",
        ),
        (
            "(iPhone; CPU iPhone OS 18_6 like Mac OS X) Safari/604.1",
            "Safari on iPhone",
        ),
        ("curl/8.5.0", ""),
    ] {
        assert_eq!(device_name(user_agent), name);
    }
}
