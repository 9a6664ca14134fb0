//! Tools for operators: a client of the admin API, and functions that read, verify and
//! repair the data folder of a stopped node.

mod admin_client;
pub mod admin_key;
pub mod api;
pub mod entry_line;
mod groups;
pub mod inspect;
mod offline_log;
pub mod open_files;
pub mod repair;

pub use admin_client::{AdminClient, Reply};
pub use entry_line::EntryLine;
pub use folkmoot_data_folder::{self as data_folder, Folder, Identity, Kind, private_folder};
pub use groups::{each_group, find_group, find_group_offline};
pub use offline_log::{open_offline, read_offline};
