//! Reads a word list from a file that an editor or a spreadsheet has saved. An ambiguous file is an
//! error, because a wrong guess would block harmless messages.

use std::collections::BTreeSet;

use encoding_rs::{Encoding, UTF_8};
use folkmoot_wire::{Code, Fault, limits};

/// The titles by which the column with the words is recognised.
const TITLES: &[&str] = &[
    "word",
    "words",
    "term",
    "terms",
    "keyword",
    "keywords",
    "phrase",
    "phrases",
    "敏感词",
    "关键词",
];
const SEPARATORS: [char; 6] = ['、', '，', '|', ',', ';', '\t'];
/// The title row must be within this many rows from the top.
const TITLE_ROWS: usize = 10;

/// The content of a file.
#[derive(Debug)]
pub struct WordFile {
    pub words: Vec<String>,
    /// The rows that were skipped: comments, the title row, and the rows above it.
    pub skipped: Vec<String>,
}

type Row = Vec<String>;

fn invalid(detail: impl Into<String>) -> Fault {
    Fault::new(Code::Invalid, detail.into())
}

/// Reads the words of a file. `column` is a number from 1, a title, or `all`. `encoding` is a name
/// such as `windows-1252`. Both may be empty.
///
/// # Errors
/// If the file has no words, or needs `column` or `encoding`. The error then begins with the name
/// of that argument.
pub fn read(file: &[u8], column: &str, encoding: &str) -> Result<WordFile, Fault> {
    if file.len() > limits::words::FILE_BYTES {
        let detail = format!("file: at most {} bytes", limits::words::FILE_BYTES);
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let text = decode(file, encoding)?
        .replace("\r\n", "\n")
        .replace('\r', "\n");
    let (text, column) = (
        text.trim_end_matches('\u{1a}'),
        column.trim().to_lowercase(),
    );
    if let Some(words) = json_words(text.trim())? {
        return checked(words, &[]);
    }
    let (separator, text) = named_separator(text);
    let (text, remarks) = without_marks(text);
    let text = text.as_str();
    let separator = separator.unwrap_or_else(|| usual_separator(text));
    let (mut rows, mut skipped) = without_comments(split(text, separator)?);
    if find_title(&rows, &column).is_some_and(|(row, _)| rows[row].len() == 1) {
        // In a single column, commas belong to the phrases.
        (rows, skipped) = without_comments(split(text, '\t')?);
    }
    let title = find_title(&rows, &column);
    if let Some((row, _)) = title {
        skipped.extend(rows.drain(..=row));
    }
    let chosen = match (column.as_str(), column.parse::<usize>(), title) {
        ("all", ..) => None,
        (_, Ok(number @ 1..), _) => Some(number - 1),
        (_, _, Some((_, place))) => Some(place),
        ("", ..) => check_one_dimensional(&rows).map(|()| None)?,
        _ => {
            return Err(invalid(format!(
                "column: none has the title `{column:.40}`"
            )));
        }
    };
    let cells = rows.iter().flat_map(filled);
    let cells = cells.filter(|(place, _)| chosen.is_none_or(|chosen| chosen == *place));
    let words: Vec<String> = cells
        .flat_map(|(_, cell)| cell.lines())
        .map(str::to_owned)
        .collect();
    skipped.extend(remarks);
    checked(words, &skipped)
}

/// Builds the result. Fails if there are no words, or if one seems to contain a comment.
fn checked(words: Vec<String>, skipped: &[Row]) -> Result<WordFile, Fault> {
    if let Some(word) = words.iter().find(|word| word.contains(" # ")) {
        return Err(invalid(format!(
            "file: `{word:.80}` may have a comment. Give that a line of its own"
        )));
    }
    if words.is_empty() {
        return Err(invalid("file: has no words"));
    }
    let skipped = skipped
        .iter()
        .map(shown)
        .filter(|row| !row.is_empty())
        .collect();
    Ok(WordFile { words, skipped })
}

fn decode(file: &[u8], label: &str) -> Result<String, Fault> {
    if [&b"PK\x03\x04"[..], b"\xd0\xcf\x11\xe0", b"{\\rtf", b"%PDF"]
        .iter()
        .any(|start| file.starts_with(start))
    {
        return Err(invalid("file: is not plain text. Save it as CSV"));
    }
    let encoding = match label {
        "" => UTF_8,
        _ => Encoding::for_label(label.as_bytes())
            .ok_or_else(|| invalid(format!("encoding: `{label:.40}` is unknown")))?,
    };
    // A byte order mark overrules the encoding.
    let (text, used, _) = encoding.decode(file);
    if let Some(at) = text.find([char::REPLACEMENT_CHARACTER, '\0']) {
        let (line, name) = (text[..at].matches('\n').count() + 1, used.name());
        return Err(invalid(format!(
            "encoding: line {line} is not {name}. Save the file as UTF-8, or name its encoding, such as windows-1252, gbk or utf-16le"
        )));
    }
    Ok(text.replace('\u{feff}', ""))
}

/// The words of a JSON array. `None`: the text is no JSON.
fn json_words(text: &str) -> Result<Option<Vec<String>>, Fault> {
    let inner = text.strip_prefix(['[', '{']).map(str::trim_start);
    if !inner.is_some_and(|inner| inner.starts_with(['"', '\'', '[', '{', ']'])) {
        return Ok(None);
    }
    let words = serde_json::from_str(text).map(Some);
    words.map_err(|_| invalid("file: JSON must be one array of strings, such as [\"casino\"]"))
}

/// Returns the separator that a first line such as `sep=;` names, and the text without that line.
fn named_separator(text: &str) -> (Option<char>, &str) {
    let named = text
        .strip_prefix("sep=")
        .and_then(|rest| rest.split_once('\n'));
    match named.map(|(line, rest)| (line.parse::<char>(), rest)) {
        Some((Ok(separator), rest)) => (Some(separator), rest),
        _ => (None, text),
    }
}

/// Removes list bullets, list numbers and trailing `#` comments. Returns the remaining text, and
/// those comments.
fn without_marks(text: &str) -> (String, Vec<Row>) {
    let is_number = |mark: &str| {
        mark.strip_suffix(['.', ')'])
            .is_some_and(|number| number.parse::<u32>().is_ok())
    };
    let (mut lines, mut comments) = (Vec::new(), Vec::new());
    for mut line in text.lines() {
        if let Some((mark, rest)) = line.trim_start_matches(' ').split_once(' ')
            && (["-", "*", "+", "•"].contains(&mark) || is_number(mark))
        {
            line = rest;
        }
        if let Some((entry, comment)) = line.split_once(" # ")
            && !entry.contains(SEPARATORS)
            && !entry.contains('"')
        {
            comments.push(vec![format!("# {comment}")]);
            line = entry;
        }
        lines.push(line);
    }
    (lines.join("\n"), comments)
}

/// The separator that most lines have.
fn usual_separator(text: &str) -> char {
    let unquoted: String = text.split('"').step_by(2).collect();
    let lines_with = |separator: &char| {
        unquoted
            .lines()
            .filter(|line| line.trim_end().contains(*separator))
            .count()
    };
    let separator = SEPARATORS.into_iter().max_by_key(lines_with);
    separator.unwrap_or('\t')
}

/// Splits the text into rows and cells. The crate `csv` would accept a quote that is never closed,
/// and so turn all later words into one cell without an error.
fn split(text: &str, separator: char) -> Result<Vec<Row>, Fault> {
    let (mut rows, mut row, mut cell) = (Vec::new(), Row::new(), String::new());
    let (mut letters, mut is_quoted) = (text.chars().chain(['\n']).peekable(), false);
    while let Some(letter) = letters.next() {
        match letter {
            '"' if is_quoted && letters.next_if_eq(&'"').is_some() => cell.push('"'),
            '"' if is_quoted || cell.is_empty() => is_quoted = !is_quoted,
            _ if !is_quoted && (letter == separator || letter == '\n') => {
                row.push(cell.trim_end().to_owned());
                cell.clear();
                if letter == '\n' {
                    rows.push(std::mem::take(&mut row));
                }
            }
            _ if cell.is_empty() && letter.is_whitespace() => {}
            _ => cell.push(letter),
        }
    }
    match is_quoted {
        true => Err(invalid(format!(
            "file: the quote in row {} has no end",
            rows.len() + 1
        ))),
        false => Ok(rows),
    }
}

/// Splits the rows into those that are not comments, and those that are.
fn without_comments(rows: Vec<Row>) -> (Vec<Row>, Vec<Row>) {
    let is_comment = |cell: &String| cell.starts_with("# ") || cell.starts_with("```");
    rows.into_iter()
        .partition(|row| !row.first().is_some_and(is_comment))
}

/// The row and the column of the title above the words.
fn find_title(rows: &[Row], column: &str) -> Option<(usize, usize)> {
    let is_named = !["", "all"].contains(&column) && column.parse::<usize>().is_err();
    let is_title = |cell: &String| match is_named {
        true => cell.to_lowercase() == column,
        false => TITLES.contains(&cell.to_lowercase().as_str()),
    };
    rows.iter()
        .take(TITLE_ROWS)
        .enumerate()
        .find_map(|(at, row)| {
            // In the middle of a list, "term" is a word like any other.
            let begins_table = at == 0 || filled(&rows[at - 1]).count() < filled(row).count();
            let place = row.iter().position(is_title)?;
            (is_named || begins_table).then_some((at, place))
        })
}

/// Fails unless the words form a single row or a single column.
fn check_one_dimensional(rows: &[Row]) -> Result<(), Fault> {
    let columns: BTreeSet<usize> = rows
        .iter()
        .flat_map(filled)
        .map(|(place, _)| place)
        .collect();
    if columns.len() <= 1 || rows.iter().filter_map(|row| filled(row).next()).count() == 1 {
        return Ok(());
    }
    let widest = rows.iter().rev().max_by_key(|row| filled(row).count());
    let example = widest.map(shown).unwrap_or_default();
    Err(invalid(format!(
        "column: the file has several, as in `{example:.80}`. Choose one by its title or number, or `all`"
    )))
}

/// The non-empty cells of a row, with their column indexes.
fn filled<R: AsRef<[String]>>(row: &R) -> impl Iterator<Item = (usize, &String)> {
    row.as_ref()
        .iter()
        .enumerate()
        .filter(|(_, cell)| !cell.is_empty())
}

/// Formats a row for people: its non-empty cells, separated by vertical bars.
fn shown(row: &impl AsRef<[String]>) -> String {
    let cells: Vec<&str> = filled(row).map(|(_, cell)| cell.as_str()).collect();
    cells.join(" | ")
}

#[cfg(test)]
mod tests;
