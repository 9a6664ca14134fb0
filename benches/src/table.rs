//! Formats tables.

use comfy_table::presets::UTF8_HORIZONTAL_ONLY;
use comfy_table::{Attribute, Cell, CellAlignment, ContentArrangement, LineStyle, Table};

/// Above this usage by other programs, the figures are doubtful, in percent.
pub(crate) const NOISE: f64 = 10.0;

/// A table with these titles and without lines between its rows.
pub(crate) fn titled(titles: &[&str]) -> Table {
    let bold = |title: &&str| Cell::new(title).add_attribute(Attribute::Bold);
    let mut table = Table::new();
    table
        .load_style(UTF8_HORIZONTAL_ONLY.row_separator(LineStyle::none()))
        .set_content_arrangement(ContentArrangement::Dynamic)
        .set_header(titles.iter().map(bold));
    table
}

/// Aligns figures to the right; the first column has names.
pub(crate) fn align(table: &mut Table) {
    for column in table.column_iter_mut().skip(1) {
        column.set_cell_alignment(CellAlignment::Right);
    }
}

/// A whole number, in groups of three digits.
pub(crate) fn thousands(figure: f64) -> String {
    let digits = format!("{figure:.0}");
    let mut text = String::new();
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// A figure beside the most that it may be. It is judged as printed.
pub(crate) fn at_most(figure: f64, target: f64) -> String {
    let figure = (figure * 100.0).round() / 100.0;
    let mark = if figure <= target { "" } else { " ✗" };
    format!("{figure:.2}{mark} (target: at most {target})")
}

/// Bytes of memory, as MiB.
pub(crate) fn mib(bytes: u64) -> String {
    format!("{:.0} MiB", bytes as f64 / (1024.0 * 1024.0))
}
