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
mod tests;
