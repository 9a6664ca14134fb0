//! Reads the file of `--map`: two columns, as people type them or as a spreadsheet saves them.

use std::collections::BTreeMap;

use anyhow::bail;
use encoding_rs::UTF_8;
use folkmoot_actions::people::PersonName;

fn is_target(cell: &str) -> bool {
    PersonName::parse(cell).is_ok_and(|name| !matches!(name, PersonName::Plain(_)))
}

/// Splits a line into its non-empty cells. Separators within quotes are literal, and two quotes
/// there stand for one.
fn cells(line: &str) -> Vec<String> {
    let (mut cells, mut cell, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut characters = line.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '"' if is_quoted && characters.next_if_eq(&'"').is_some() => cell.push('"'),
            '"' => is_quoted = !is_quoted,
            ',' | ';' | '\t' if !is_quoted => cells.push(std::mem::take(&mut cell)),
            _ => cell.push(character),
        }
    }
    cells.push(cell);
    let cells = cells.iter().map(|cell| cell.trim().to_owned());
    cells.filter(|cell| !cell.is_empty()).collect()
}

/// Parses the file. Returns a map from each person of the archive (the first column, in lower case)
/// to their user in this cluster, such as `account:NAME`.
pub(super) fn parse(bytes: &[u8]) -> anyhow::Result<BTreeMap<String, String>> {
    // A byte order mark overrules the encoding.
    let (text, used, _) = UTF_8.decode(bytes);
    let mut targets = BTreeMap::new();
    let text = text.replace("\r\n", "\n");
    for (number, line) in (1..).zip(text.split(['\n', '\r'])) {
        if line.contains([char::REPLACEMENT_CHARACTER, '\0']) {
            bail!(
                "line {number} is not {}: save the file as UTF-8",
                used.name()
            );
        }
        match &cells(line)[..] {
            [] => {}
            [first, ..] if first.starts_with('#') => {}
            [name, target, ..] if is_target(target) => {
                let before = targets.insert(name.to_lowercase(), target.clone());
                if before.is_some_and(|before| before != *target) {
                    bail!("line {number}: an earlier line says something else about {name}");
                }
            }
            // Skip a header line. A line with an address or an id is no header, but was meant as a
            // person.
            _ if targets.is_empty()
                && number == 1
                && !line.contains(|c: char| c.is_ascii_digit() || "@:".contains(c)) => {}
            _ => bail!(
                "line {number} must have a person of the archive, a comma, and then account:NAME, \
                 sub:SUB, provider:NAME:SUB, mail:ADDRESS or the id of a user"
            ),
        }
    }
    if targets.is_empty() {
        bail!("the file names nobody: write lines such as ada@example.org,account:ada");
    }
    Ok(targets)
}
