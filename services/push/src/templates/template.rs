//! Parses one template, and fills in its placeholders.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use folkmoot_wire::limits::push_templates::TEMPLATE_BYTES;
use folkmoot_wire::{Code, Fault};
use icu_locale_core::LanguageIdentifier;
use icu_plurals::{PluralCategory, PluralRules};
use serde_json::Value;

use super::text::Text;

/// The names that CLDR gives to plural forms.
const FORMS: [(&str, PluralCategory); 6] = [
    ("zero", PluralCategory::Zero),
    ("one", PluralCategory::One),
    ("two", PluralCategory::Two),
    ("few", PluralCategory::Few),
    ("many", PluralCategory::Many),
    ("other", PluralCategory::Other),
];
/// A template with plural forms needs those of these counts. Notifications count from two on, and
/// the forms repeat with each hundred.
const COUNTS: RangeInclusive<usize> = 2..=200;

/// A parsed template.
pub(super) struct Template {
    /// The template as it was written: a string, or an object with a string for each plural form.
    pub source: Value,
    /// The language whose plural rules apply. It differs from the device's after a fallback.
    language: LanguageIdentifier,
    /// The form for all counts that have none in `forms`.
    other: Vec<Part>,
    forms: BTreeMap<PluralCategory, Vec<Part>>,
}

enum Part {
    Literal(String),
    /// An index into [`Text::placeholders`].
    Placeholder(usize),
}

fn invalid(detail: String) -> Fault {
    Fault::new(Code::Invalid, detail)
}

impl Template {
    /// Parses the template for the text `name`. An error names the text, and the plural form.
    pub fn parse(language: &LanguageIdentifier, name: &str, source: &Value) -> Result<Self, Fault> {
        let Some(text) = Text::ALL.into_iter().find(|text| text.name == name) else {
            let all = Text::ALL.map(|text| text.name).join(", ");
            return Err(invalid(format!(
                "there is no text `{name}`: the texts are {all}"
            )));
        };
        let mut forms = BTreeMap::new();
        match source.as_object().filter(|_| text.is_counted()) {
            Some(written) => {
                let rules = plural_rules(language).ok_or(Code::Internal)?;
                for (form, category) in FORMS {
                    if let Some(source) = written.get(form) {
                        forms.insert(category, parts(text, &format!("{name}.{form}"), source)?);
                    }
                }
                let given: Vec<&str> = written.keys().map(String::as_str).collect();
                check_forms(&rules, &given)
                    .map_err(|why| invalid(format!("{name}: the language `{language}` {why}")))?;
            }
            None => _ = forms.insert(PluralCategory::Other, parts(text, name, source)?),
        }
        Ok(Self {
            source: source.clone(),
            language: language.clone(),
            other: forms.remove(&PluralCategory::Other).unwrap_or_default(),
            forms,
        })
    }

    /// Fills the plural form of `count` with `values`, which are copied and never parsed. `None` if
    /// a value that it uses is empty.
    pub fn render(&self, count: usize, values: &[&str]) -> Option<String> {
        let mut rendered = String::new();
        for part in self.form(count).unwrap_or(&self.other) {
            rendered.push_str(match part {
                Part::Literal(text) => text,
                Part::Placeholder(index) => values.get(*index).filter(|value| !value.is_empty())?,
            });
        }
        Some(rendered)
    }

    fn form(&self, count: usize) -> Option<&[Part]> {
        if self.forms.is_empty() {
            return None;
        }
        let category = plural_rules(&self.language)?.category_for(count);
        self.forms.get(&category).map(Vec::as_slice)
    }
}

/// Looks up rules that are compiled into the program. They are not kept, because threads cannot
/// share them. A language that CLDR lacks has only the form `other`.
fn plural_rules(language: &LanguageIdentifier) -> Option<PluralRules> {
    PluralRules::try_new_cardinal(language.into()).ok()
}

/// Checks that the `given` forms exist in a language, and that no count would get a wrong one.
fn check_forms(rules: &PluralRules, given: &[&str]) -> Result<(), String> {
    let names = |is_wanted: &dyn Fn(PluralCategory) -> bool| -> Vec<&str> {
        let forms = FORMS.into_iter().filter(|(_, form)| is_wanted(*form));
        forms.map(|(name, _)| name).collect()
    };
    let known = names(&|form| rules.categories().any(|known| known == form));
    if let Some(unknown) = given.iter().find(|form| !known.contains(form)) {
        let known = known.join(", ");
        return Err(format!("has no plural form `{unknown}`, only {known}"));
    }
    let missing = names(&|form| {
        form == PluralCategory::Other || COUNTS.into_iter().any(|n| rules.category_for(n) == form)
    });
    let missing = Vec::from_iter(missing.into_iter().filter(|form| !given.contains(form)));
    let needs = || format!("needs further plural forms: {}", missing.join(", "));
    missing.is_empty().ok_or_else(needs)
}

/// Splits a string at its placeholders. `field` names it in errors.
fn parts(text: Text, field: &str, source: &Value) -> Result<Vec<Part>, Fault> {
    let refuse = |why: &str| invalid(format!("{field}: {why}"));
    let mut rest = match source {
        Value::String(source) if !source.is_empty() => source.as_str(),
        Value::Object(_) if !text.is_counted() => {
            return Err(refuse("has no plural forms, so it must be a string"));
        }
        _ => return Err(refuse("must be a string that is not empty")),
    };
    if rest.len() > TEMPLATE_BYTES {
        let detail = format!(
            "{field}: has {} bytes, at most {TEMPLATE_BYTES}",
            rest.len()
        );
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if rest.contains(|letter: char| letter.is_control() && letter != '\n') {
        return Err(refuse("must have no control characters except line breaks"));
    }
    let mut parts = Vec::new();
    while let Some(brace) = rest.find(['{', '}']) {
        let enclosed = rest[brace..].strip_prefix('{');
        let enclosed = enclosed.and_then(|after| after.split_once('}'));
        let Some((name, after)) = enclosed.filter(|(name, _)| !name.contains('{')) else {
            let why = "each pair of single braces must enclose the name of a placeholder";
            return Err(refuse(&format!("{why}; {}", allowed(text))));
        };
        let Some(index) = text.placeholders.iter().position(|known| *known == name) else {
            let why = format!("the placeholder {{{name}}} is unknown; {}", allowed(text));
            return Err(refuse(&why));
        };
        parts.push(Part::Literal(rest[..brace].to_owned()));
        parts.push(Part::Placeholder(index));
        rest = after;
    }
    parts.push(Part::Literal(rest.to_owned()));
    Ok(parts)
}

/// Says which placeholders a text has.
fn allowed(text: Text) -> String {
    match text.placeholders {
        [] => "this text has no placeholders".to_owned(),
        names => format!("this text has {{{}}}", names.join("} and {")),
    }
}
