//! The paths in Rust code: those that `use` imports, and those in types,
//! expressions and patterns.

use std::iter::Peekable;
use std::vec::IntoIter;

use super::is_word;

/// One path, as the module of its file would write it.
pub struct Path {
    /// From 1.
    pub line: usize,
    /// Of `a::b::C` the names `a`, `b` and `C`. The last one can be `*`.
    pub names: Vec<String>,
    /// The name that a `use` gives to the path.
    pub imported_as: Option<String>,
}

/// Words, `::` and other single characters, each with its line.
type Tokens<'a> = Peekable<IntoIter<(usize, &'a str)>>;

/// All paths in blanked code. A `use` with a group has one for each member.
pub fn paths(code: &str) -> Vec<Path> {
    let mut tokens = tokens(code);
    let mut paths = Vec::new();
    // For each open brace, whether it begins the body of a module.
    let mut braces = Vec::new();
    while let Some((line, token)) = tokens.next() {
        let first_new = paths.len();
        match token {
            "use" => use_tree(&mut tokens, Vec::new(), &mut paths),
            "mod" if word(&mut tokens).is_some() && skip(&mut tokens, "{") => braces.push(true),
            "{" => braces.push(false),
            "}" => drop(braces.pop()),
            _ if token.starts_with(is_word) => {
                let mut names = vec![token.to_owned()];
                while skip(&mut tokens, "::") {
                    names.extend(word(&mut tokens));
                }
                if names.len() > 1 {
                    paths.push(Path {
                        line,
                        names,
                        imported_as: None,
                    });
                }
            }
            _ => {}
        }
        // In a module inside the file, `super` leads to the file's module first.
        for path in &mut paths[first_new..] {
            let inner_modules = braces.iter().filter(|is_module| **is_module).count();
            let names = path.names.iter_mut().take(inner_modules);
            for name in names.filter(|name| *name == "super") {
                "self".clone_into(name);
            }
        }
    }
    paths
}

/// Reads what follows `use`, or one member of a group with the prefix `names`.
fn use_tree(tokens: &mut Tokens<'_>, mut names: Vec<String>, paths: &mut Vec<Path>) {
    let line = tokens.peek().map_or(0, |(line, _)| *line);
    let imported_as = loop {
        if skip(tokens, "{") {
            loop {
                use_tree(tokens, names.clone(), paths);
                if !skip(tokens, ",") {
                    skip(tokens, "}");
                    return;
                }
            }
        }
        if skip(tokens, "*") {
            names.push("*".to_owned());
            break None;
        }
        let Some(name) = word(tokens) else { return };
        if name != "self" || names.is_empty() {
            names.push(name);
        }
        if skip(tokens, "as") {
            break word(tokens);
        }
        if !skip(tokens, "::") {
            break names.last().cloned();
        }
    };
    paths.push(Path {
        line,
        names,
        imported_as,
    });
}

/// Takes the next token if it is `expected`.
fn skip(tokens: &mut Tokens<'_>, expected: &str) -> bool {
    tokens.next_if(|(_, token)| *token == expected).is_some()
}

/// Takes the next token if it is a word.
fn word(tokens: &mut Tokens<'_>) -> Option<String> {
    let (_, word) = tokens.next_if(|(_, token)| token.starts_with(is_word))?;
    Some(word.to_owned())
}

fn tokens(code: &str) -> Tokens<'_> {
    let mut tokens = Vec::new();
    for (at, line) in code.lines().enumerate() {
        let mut rest = line.trim_start();
        while let Some(first) = rest.chars().next() {
            let length = match rest.find(|c| !is_word(c)).unwrap_or(rest.len()) {
                0 if rest.starts_with("::") => 2,
                0 => first.len_utf8(),
                length => length,
            };
            tokens.push((at + 1, &rest[..length]));
            rest = rest[length..].trim_start();
        }
    }
    tokens.into_iter().peekable()
}
