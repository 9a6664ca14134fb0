//! Generates the manual's reference page of error codes.

use super::{Code, Reason};
use crate::reference_page::Page;

/// The section titles, one for each block of a hundred codes, from 100 on.
const SECTIONS: [&str; 6] = [
    "Connection",
    "Authentication",
    "Permission",
    "Invalid request",
    "Failure of a node",
    "Joining a cluster",
];

const INTRODUCTION: &str = "\
The [protocol](../protocol.md), the [HTTP API](http-api.md) and the [admin API](admin-api.md) \
share these codes. A code never changes its number or its meaning, and it is not an HTTP status. \
An error has `code`, `name`, `message`, `temporary` and `retry_after_ms`. Programs act on `code` \
or `name`: `message` is for people, and often has details of the case. If an error is *temporary*, \
the same request may succeed later. `retry_after_ms` (called `retry_after` below) is the delay \
before a retry; with 0, the client chooses the delay.\n\nAn *entry* is an item in a group's log, \
such as a message. A group's *home* is the region that orders its entries. `client_msg_id` is a \
message's idempotency key.";

const REASONS: &str = "\
In the protocol, some errors also have a `reason`, so that an application can show the error in \
its own words. `reason.name` identifies the case, and `reason.value` is the value that replaces \
`{}` in the message.";

#[test]
fn the_reference_page_is_current() {
    let mut page = Page::new("Error codes", &["wire/src/error.rs"]);
    page.text(INTRODUCTION);
    let hundred = |code: &Code| *code as usize / 100;
    for codes in Code::ALL.chunk_by(|a, b| hundred(a) == hundred(b)) {
        page.text(&format!("## {}", SECTIONS[hundred(&codes[0]) - 1]));
        let titles = ["code", "name", "temporary", "meaning, and what to do"];
        page.table(titles, codes.iter().copied().map(row));
    }
    page.text("## Reasons");
    page.text(REASONS);
    let reason_row = |one: &Reason| [format!("`{}`", one.name), one.detail.replace("{}", "`{}`")];
    page.table(["name", "message"], Reason::ALL.iter().map(reason_row));
    page.check("docs/reference/errors.md");
}

fn row(code: Code) -> [String; 4] {
    let meaning = match code.remark() {
        "" => code.message().to_owned(),
        remark => format!("{}.{remark}", code.message()),
    };
    [
        (code as u32).to_string(),
        format!("`{}`", code.name()),
        if code.temporary() { "yes" } else { "" }.to_owned(),
        meaning,
    ]
}
