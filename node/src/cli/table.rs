//! Prints tables.

use comfy_table::presets::UTF8_HORIZONTAL_ONLY;
use comfy_table::{Attribute, Cell, Color, ContentArrangement, Table};
use serde::Serialize;
use serde_json::Value;

use super::output::{out, printable};

/// A table column: its title, and a function that returns the cell's [`text`] for a row.
pub(super) type Column<T> = (&'static str, fn(&T) -> String);

/// Prints objects as a table.
pub(super) fn print<T>(columns: &[Column<T>], rows: &[T]) -> anyhow::Result<()> {
    let mut table = Table::new();
    table
        .load_style(UTF8_HORIZONTAL_ONLY)
        .set_content_arrangement(ContentArrangement::Dynamic)
        .set_header(
            columns
                .iter()
                .map(|(title, _)| Cell::new(title).add_attribute(Attribute::Bold)),
        );
    for row in rows {
        table.add_row(columns.iter().map(|(title, text)| cell(title, &text(row))));
    }
    out!("{table}")
}

/// Prints one object as names and values.
pub(super) fn print_one<T>(columns: &[Column<T>], row: &T) -> anyhow::Result<()> {
    let mut table = Table::new();
    table
        .load_style(UTF8_HORIZONTAL_ONLY)
        .set_content_arrangement(ContentArrangement::Dynamic);
    for (title, text) in columns {
        table.add_row(vec![
            Cell::new(title).add_attribute(Attribute::Bold),
            cell(title, &text(row)),
        ]);
    }
    out!("{table}")
}

fn cell(title: &str, text: &str) -> Cell {
    let cell = Cell::new(printable(text));
    match (title, text) {
        ("state", "alive" | "working") => cell.fg(Color::Green),
        ("state", "suspect" | "draining" | "unknown") => cell.fg(Color::Yellow),
        ("state", "dead" | "left" | "no majority" | "no leader") => cell.fg(Color::Red),
        _ => cell,
    }
}

/// Formats a value as one line that is safe to print in a terminal. `None` becomes an empty string,
/// and list items are separated by commas.
pub(super) fn text(value: &(impl Serialize + ?Sized)) -> String {
    json_text(&serde_json::to_value(value).unwrap_or_default())
}

fn json_text(value: &Value) -> String {
    match value {
        Value::String(text) => printable(text),
        Value::Array(items) => items.iter().map(json_text).collect::<Vec<_>>().join(", "),
        Value::Object(map) => map
            .iter()
            .map(|(key, value)| format!("{key} {}", json_text(value)))
            .collect::<Vec<_>>()
            .join(", "),
        Value::Null => String::new(),
        other => other.to_string(),
    }
}
