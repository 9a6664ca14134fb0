use super::is_loopback;

#[test]
fn only_names_of_this_machine_are_accepted() {
    for host in [
        "localhost",
        "localhost:8080",
        "127.0.0.1:1",
        "[::1]:80",
        "[::1]",
    ] {
        assert!(is_loopback(host), "{host}");
    }
    for host in [
        "",
        "example.org",
        "localhost.example.org:80",
        "127.0.0.1.example.org",
    ] {
        assert!(!is_loopback(host), "{host}");
    }
}
