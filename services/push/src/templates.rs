//! The templates from which nodes write the texts of notifications. Those that operators set are
//! in one setting of the cluster. `docs/operating/push.md` describes their form.

mod catalog;
mod template;
mod text;

use std::collections::BTreeMap;

use folkmoot_ports::restored::setting;
use folkmoot_wire::proto::{MetaState, Setting};
use folkmoot_wire::{Code, Fault};
use icu_locale_core::LanguageIdentifier;
use serde_json::Value;

use catalog::Catalog;
use template::Template;

pub(crate) use catalog::{CatalogCache, Wording};
pub(crate) use text::Text;

/// The name of the cluster setting that holds [`Templates`] as JSON.
const KEY: &str = "push_templates";

/// Templates as they are written, by the name of their text.
pub type Sources = BTreeMap<String, Value>;

/// The templates that operators have set, by language tag.
#[derive(Debug, Default)]
pub struct Templates(BTreeMap<String, Sources>);

/// The templates that the devices of one language get.
#[derive(Debug)]
pub struct LanguageTemplates {
    /// The language tag in its usual spelling, such as `de-AT`.
    pub language: String,
    /// The templates that were set for this tag.
    pub own: Sources,
    /// The templates of all other texts: built-in ones, or those of a fallback language.
    pub inherited: Sources,
}

fn parse_language(tag: &str) -> Result<LanguageIdentifier, Fault> {
    tag.replace('_', "-").parse().map_err(|_| {
        let detail = "language: must be a language tag, such as `de`, `pt-BR` or `zh-Hant`";
        Fault::new(Code::Invalid, detail)
    })
}

impl Templates {
    /// The templates in a state of the cluster.
    ///
    /// # Errors
    /// `internal` if this build cannot read them.
    pub fn of(state: &MetaState) -> Result<Self, Fault> {
        match setting(state, KEY) {
            "" => Ok(Self::default()),
            json => serde_json::from_str(json).map(Self).map_err(|_| {
                Fault::new(Code::Internal, "this node cannot read the push templates")
            }),
        }
    }

    /// The tags of the languages for which templates are set.
    #[must_use]
    pub fn languages(&self) -> Vec<String> {
        self.0.keys().cloned().collect()
    }

    /// The templates that the devices of a language get.
    ///
    /// # Errors
    /// `invalid` if `language` is not a language tag.
    pub fn show(&self, language: &str) -> Result<LanguageTemplates, Fault> {
        let language = parse_language(language)?.to_string();
        let own = self.0.get(&language).cloned().unwrap_or_default();
        let mut inherited = Catalog::new(self).wording(&language).sources();
        inherited.retain(|name, _| !own.contains_key(name));
        Ok(LanguageTemplates {
            language,
            own,
            inherited,
        })
    }

    /// Replaces all templates of a language, and returns the former ones.
    ///
    /// # Errors
    /// `invalid` or `too_large`, with the name of the first template that is wrong.
    pub fn set(&mut self, language: &str, sources: Sources) -> Result<Option<Sources>, Fault> {
        let language = parse_language(language)?;
        if sources.is_empty() {
            let detail = "templates: must have at least one template";
            return Err(Fault::new(Code::Invalid, detail));
        }
        for (name, source) in &sources {
            Template::parse(&language, name, source)?;
        }
        Ok(self.0.insert(language.to_string(), sources))
    }

    /// Removes the templates of a language, and returns them.
    ///
    /// # Errors
    /// `invalid` if `language` is not a language tag, and `not_found` if it has no templates.
    pub fn remove(&mut self, language: &str) -> Result<Sources, Fault> {
        let language = parse_language(language)?.to_string();
        self.0.remove(&language).ok_or_else(|| {
            let detail =
                format!("no templates are set for `{language}`: see `folkmoot push-templates ls`");
            Fault::new(Code::NotFound, detail)
        })
    }

    /// Encodes the templates for the meta shard.
    ///
    /// # Errors
    /// `too_large` if all languages together have more than `most` bytes.
    pub fn to_setting(&self, most: usize) -> Result<Setting, Fault> {
        let value = serde_json::to_string(&self.0).map_err(|_| Code::Internal)?;
        if value.len() > most {
            let detail = format!(
                "the templates of all languages would have {} bytes, at most {most}: remove a language, or raise the setting `push_templates_kib`",
                value.len()
            );
            return Err(Fault::new(Code::TooLarge, detail));
        }
        let key = KEY.to_owned();
        Ok(Setting { key, value })
    }
}

#[cfg(test)]
pub(crate) mod tests;
