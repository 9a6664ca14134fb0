//! The parsed templates of all languages, and the choice among them for a device.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_ports::restored::setting;
use folkmoot_wire::proto::MetaState;

use super::template::Template;
use super::text::Text;
use super::{KEY, Sources, Templates, parse_language};

/// The language of every text that has no template in the language of the device.
const FALLBACK: &str = "en";
/// The templates that every cluster has. The Chinese test texts suit vivo, which refuses texts that
/// contain no Chinese, and texts with the word for "test".
const BUILT_IN: [(&str, &str); 2] = [
    (FALLBACK, include_str!("en.json")),
    ("zh", include_str!("zh.json")),
];

/// A template for each text, as the devices of one language get them.
#[derive(Clone, Default)]
pub(crate) struct Wording(BTreeMap<String, Arc<Template>>);

impl Wording {
    /// Renders a text with the values of its placeholders. `None` if its template uses a value
    /// that is empty, such as the name of a user who has none.
    pub fn fill(&self, text: Text, values: &[&str]) -> Option<String> {
        self.0.get(text.name)?.render(0, values)
    }

    /// Renders a text that has no placeholders.
    pub fn fixed(&self, text: Text) -> String {
        self.fill(text, &[]).unwrap_or_default()
    }

    /// Renders a text in the plural form of `count`. With `is_more`, the count appears as `99+`.
    pub fn counted(&self, text: Text, count: usize, is_more: bool) -> String {
        let shown = format!("{count}{}", if is_more { "+" } else { "" });
        let template = self.0.get(text.name);
        let rendered = template.and_then(|template| template.render(count, &[&shown]));
        rendered.unwrap_or(shown)
    }

    pub fn sources(&self) -> Sources {
        let all = self.0.iter();
        all.map(|(name, template)| (name.clone(), template.source.clone()))
            .collect()
    }

    /// Replaces templates. Skips those that only a newer release can parse.
    fn add(&mut self, language: &str, sources: &Sources) {
        for (name, source) in sources {
            match parse_language(language).and_then(|id| Template::parse(&id, name, source)) {
                Ok(template) => _ = self.0.insert(name.clone(), Arc::new(template)),
                Err(fault) => {
                    tracing::warn!(language, %fault, "this node cannot use a push template: devices get the fallback text");
                }
            }
        }
    }
}

/// The wording of each language that has templates, by its tag in lower case.
pub(crate) struct Catalog(BTreeMap<String, Arc<Wording>>);

impl Catalog {
    pub fn new(templates: &Templates) -> Self {
        let built_in =
            BUILT_IN.map(|(tag, json)| (tag, serde_json::from_str::<Sources>(json).ok()));
        let built_in = built_in.iter();
        let built_in = built_in.filter_map(|(tag, sources)| Some((*tag, sources.as_ref()?)));
        let custom = templates.0.iter();
        let custom = custom.map(|(tag, sources)| (tag.as_str(), sources));
        let mut layers: Vec<(&str, &Sources)> = built_in.chain(custom).collect();
        // Each language comes after those to which it falls back. The sort is stable, so the
        // operator's templates replace the built-in ones.
        layers.sort_by_key(|(tag, _)| (*tag != FALLBACK, tag.len()));
        let mut catalog = Self(BTreeMap::new());
        for (tag, sources) in layers {
            let mut wording = Arc::unwrap_or_clone(catalog.wording(tag));
            wording.add(tag, sources);
            catalog.0.insert(tag.to_lowercase(), Arc::new(wording));
        }
        catalog
    }

    /// The wording for a device: that of `de-AT`, or else of `de`, or else English.
    pub fn wording(&self, language: &str) -> Arc<Wording> {
        let tag = language.to_ascii_lowercase().replace('_', "-");
        let shorter = tag.rmatch_indices('-').map(|(end, _)| &tag[..end]);
        let mut tags = [tag.as_str()].into_iter().chain(shorter).chain([FALLBACK]);
        let found = tags.find_map(|tag| self.0.get(tag));
        found.cloned().unwrap_or_default()
    }
}

/// Keeps the catalog of a cluster, so that templates are parsed only when they change.
pub(crate) struct CatalogCache {
    /// The version of the cluster's state in which `json` was last seen.
    version: u64,
    json: String,
    catalog: Catalog,
}

impl Default for CatalogCache {
    fn default() -> Self {
        Self {
            version: 0,
            json: String::new(),
            catalog: Catalog::new(&Templates::default()),
        }
    }
}

impl CatalogCache {
    pub fn current(&mut self, state: &MetaState) -> &Catalog {
        if self.version != state.version && self.json != setting(state, KEY) {
            setting(state, KEY).clone_into(&mut self.json);
            match Templates::of(state) {
                Ok(templates) => self.catalog = Catalog::new(&templates),
                Err(fault) => tracing::warn!(%fault, "notifications keep their former texts"),
            }
        }
        self.version = state.version;
        &self.catalog
    }
}
