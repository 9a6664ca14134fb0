use folkmoot_node_admin::app::content_type;

use super::NODE;

#[test]
fn the_type_of_every_file_is_known() {
    assert!(NODE.app.iter().any(|file| file.name == "index.html"));
    for file in NODE.app.iter().chain(NODE.console) {
        let kind = content_type(file.name);
        assert_ne!(kind, "application/octet-stream", "{}", file.name);
    }
}
