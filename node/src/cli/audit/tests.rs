use serde_json::json;

use super::*;

#[test]
fn only_an_entry_with_the_path_of_a_hook_is_reported() {
    let found = |action: &str, url: &str| {
        url_with_path(&json!({ "action": action, "new": { "url": url } }).to_string())
    };
    let whole = "https://hooks.example/services/secret";
    let hidden = found("hook.add", whole).unwrap();
    assert!(hidden.contains("hooks.example") && !hidden.contains("secret"));
    assert_eq!(found("hook.add", &hidden), None);
    assert_eq!(found("hook.add", "https://hooks.example/"), None);
    assert_eq!(found("backup.set", whole), None);
}
