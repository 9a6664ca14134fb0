//! The built web pages. Only this crate contains them, so that a new build of a page compiles
//! neither the node nor the demo again.

use folkmoot_demo::PageFiles;
use folkmoot_node_admin::app::{File, Pages};

pub(crate) static NODE: Pages = Pages {
    app: include!(concat!(env!("OUT_DIR"), "/app_files.rs")),
    console: include!(concat!(env!("OUT_DIR"), "/console_files.rs")),
};

pub(crate) static DEMO: PageFiles = PageFiles {
    index: include_bytes!("../../web/dist/index.html"),
    style: include_bytes!("../../web/dist/demo.css"),
    script: include_bytes!("../../web/dist/demo.js"),
};

#[cfg(test)]
mod tests {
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
}
