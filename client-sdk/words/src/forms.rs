//! The word forms of languages with spaces. Groups mix languages, and a short message does not show
//! its language. So two words are forms of each other if any language of their script says so.

use std::ops::RangeInclusive;

use rust_stemmers::{Algorithm, Stemmer};

use crate::text::{JOINED, is_letters};

/// Minimum number of letters in a stem. Shorter ones would join unrelated words.
const STEM_MIN: usize = 3;
/// Maximum number of letters in a word that has forms.
const WORD_MAX: usize = 30;
/// Maximum number of letters in a short ending, such as that of a plural or a case.
const ENDING_MAX: usize = 2;
/// The last letters of a stem that a form may replace, as in `luz` and `luces`.
const CHANGING: &str = "aeilmoyzкцйهה";

/// How a language changes its words. The lists have rules with spaces between them: `a>b` replaces
/// `a` with `b`, `a` removes it, and `>` leaves the word as it is.
#[derive(Debug, PartialEq)]
struct Language {
    letters: RangeInclusive<char>,
    /// The Snowball stemmer that gets the word after the rules.
    stemmer: Option<Algorithm>,
    prefixes: &'static str,
    /// The prefixes that are removed from a query, if they are fewer. People mostly type the bare
    /// word, whose first letter may look like a prefix.
    typed_prefixes: Option<&'static str>,
    endings: &'static str,
    /// The forms that change inside, such as Arabic plurals. `a` to `d` stand for the letters of the
    /// root, and each rule works in both directions.
    templates: &'static str,
}

/// The endings restore the accents that the stemmer needs, and add the forms that it does not know.
const fn snowball(stemmer: Algorithm, endings: &'static str) -> Language {
    Language {
        letters: 'a'..='z',
        stemmer: Some(stemmer),
        prefixes: ">",
        typed_prefixes: None,
        endings,
        templates: "",
    }
}

static LANGUAGES: [Language; 9] = [
    snowball(Algorithm::English, ">"),
    snowball(
        Algorithm::German,
        "> innen>in nisse>nis nissen>nis iert>ieren",
    ),
    // Participles and other forms of verbs, such as `gekauft` and `bestellt`.
    Language {
        prefixes: "ge abge>ab ange>an aufge>auf ausge>aus einge>ein mitge>mit umge>um vorge>vor zuge>zu be>be ent>ent er>er uber>uber ver>ver",
        ..snowball(Algorithm::German, "t>en et>en te>en ten>en en>en")
    },
    snowball(
        Algorithm::French,
        "> ee>ée ees>ées iere>ière ieres>ières eaux>eau eux>eu oux>ou",
    ),
    snowball(
        Algorithm::Spanish,
        "> ces>z acion>ación ucion>ución io>ió ia>ía ian>ían iamos>íamos",
    ),
    snowball(
        Algorithm::Portuguese,
        "> oes>ao aes>ao acao>ação acoes>ação ns>m ais>al eis>el ois>ol",
    ),
    Language {
        letters: 'а'..='я',
        ..snowball(
            Algorithm::Russian,
            "> аи>ай еи>ей ии>ий ои>ой уи>уй ыи>ый яи>яй аите>айте ок>к ек>к ец>ц",
        )
    },
    // Snowball has no Hebrew, and its Arabic joins `مدرسة` (school) with `مدرس` (teacher).
    Language {
        letters: 'ء'..='ي',
        stemmer: None,
        prefixes: "> ال وال بال فال كال لل ولل وبال و ب ل ف ك وب ول",
        typed_prefixes: Some("> ال وال بال لل"),
        endings: "> ات ات>ه ان ين ون وا ا ي ك ها نا كم هم ت ته>ه تي>ه تك>ه تها>ه تنا>ه تكم>ه تهم>ه تان>ه تين>ه يه>ي",
        templates: "abc>اabاc abc>abوc abcd>abاcd abcdه>abاcd abcوd>abاcيd abcيd>abاcيd abcاءd>abاcيd aاbوcه>aواbيc aاbcه>aواbc abاcه>abايc abيcه>abايc abيc>abcاء",
    },
    Language {
        letters: 'א'..='ת',
        stemmer: None,
        prefixes: "> ה ו ב ל מ ש כ וה וב ול ומ וש מה שה שב של שמ כש כשה ומה",
        typed_prefixes: Some("> ה וה ב ל"),
        endings: "> ימ ימ>ה יימ ות ות>ה ות>ת יות>ית ת>ה י ו כ נו כמ תי תי>ה תו>ה תכ>ה תנו>ה",
        templates: "להabיc>הabיc להabיc>הabc להabיc>מabיc לabוc>abc לabוc>aוbc לabc>aיbc",
    },
];

/// The pairs of what a rule replaces, and with what.
fn rules(list: &str) -> impl Iterator<Item = (&str, &str)> {
    (list.split_whitespace()).map(|rule| rule.split_once('>').unwrap_or((rule, "")))
}

impl Language {
    /// The stems that a word may have in this language.
    fn stems(&self, word: &str, prefixes: &str) -> Vec<String> {
        let mut stems = Vec::new();
        for (prefix, new_prefix) in rules(prefixes) {
            let Some(rest) = word.strip_prefix(prefix) else {
                continue;
            };
            for (ending, new_ending) in rules(self.endings) {
                if let Some(middle) = rest.strip_suffix(ending) {
                    let base = [new_prefix, middle, new_ending].concat();
                    stems.push(match self.stemmer {
                        Some(stemmer) => unaccented(&Stemmer::create(stemmer).stem(&base)),
                        None => base,
                    });
                }
            }
        }
        stems
    }
}

/// Puts the root of `word` into the template `to`. `None` if the word does not fit `from`.
fn recast(word: &str, from: &str, to: &str) -> Option<String> {
    let pairs = || from.chars().zip(word.chars());
    let fits = from.chars().count() == word.chars().count()
        && pairs().all(|(slot, letter)| slot.is_ascii() || slot == letter);
    let fill = |slot| (pairs().find(|pair| pair.0 == slot)).map_or(slot, |(_, letter)| letter);
    fits.then(|| to.chars().map(fill).collect())
}

/// Removes the accents that the rules have restored.
fn unaccented(stem: &str) -> String {
    let plain = |letter| match letter {
        'ã' => 'a',
        'ç' => 'c',
        'é' | 'è' => 'e',
        'í' => 'i',
        'ó' => 'o',
        'й' => 'и',
        other => other,
    };
    stem.chars().map(plain).collect()
}

/// The stem of a German word, which a compound has in place of the word.
pub(crate) fn german_stem(word: &str) -> String {
    Stemmer::create(Algorithm::German).stem(word).into_owned()
}

/// The forms of a word, such as its plural.
#[derive(Debug, Clone, PartialEq)]
pub struct Forms {
    /// The stems of the word in each language that has some.
    stems: Vec<(&'static Language, Vec<String>)>,
    beginnings: Vec<String>,
    /// Maximum number of letters in a form.
    longest: usize,
}

impl Forms {
    /// Returns `None` if no language knows forms of this word.
    pub(crate) fn of(word: &str) -> Option<Self> {
        let first = word.chars().next().filter(|_| can_have_forms(word))?;
        let languages = || LANGUAGES.iter().filter(|one| one.letters.contains(&first));
        let (mut all, mut beginnings) = (Vec::new(), Vec::new());
        for language in languages() {
            let mut stems: Vec<String> = languages()
                .filter(|other| other.stemmer == language.stemmer)
                .flat_map(|one| one.stems(word, one.typed_prefixes.unwrap_or(one.prefixes)))
                .collect();
            let changed: Vec<String> = rules(language.templates)
                .flat_map(|(one, other)| [(one, other), (other, one)])
                .flat_map(|(from, to)| stems.iter().filter_map(move |stem| recast(stem, from, to)))
                .collect();
            stems.extend(changed);
            // Arabic and Hebrew have nouns of two letters.
            let is_short_noun = |stem: &str| language.stemmer.is_none() && stem == word;
            stems.retain(|stem| stem.chars().count() >= STEM_MIN || is_short_noun(stem));
            for stem in &stems {
                let stable = stem.strip_suffix(|last| CHANGING.contains(last));
                let stable = stable
                    .filter(|rest| rest.chars().count() > 1)
                    .unwrap_or(stem);
                beginnings.extend(rules(language.prefixes).filter_map(|(prefix, new)| {
                    Some([prefix, stable.strip_prefix(new)?].concat())
                }));
            }
            if !stems.is_empty() {
                all.push((language, stems));
            }
        }
        beginnings.sort();
        beginnings.dedup_by(|longer, shorter| longer.starts_with(shorter.as_str()));
        (!all.is_empty()).then_some(Self {
            stems: all,
            beginnings,
            longest: WORD_MAX,
        })
    }

    /// Those of the forms of `word` that only add a short ending to it.
    pub(crate) fn with_short_ending(&self, word: &str) -> Self {
        Self {
            stems: self.stems.clone(),
            beginnings: vec![word.to_owned()],
            longest: word.chars().count() + ENDING_MAX,
        }
    }

    /// Each form begins with one of these, so an index need not test its other terms.
    #[must_use]
    pub fn beginnings(&self) -> &[String] {
        &self.beginnings
    }

    /// Whether a word or term is one of these forms.
    #[must_use]
    pub fn contains(&self, word: &str) -> bool {
        let word = word.strip_suffix(JOINED).unwrap_or(word);
        let shares_stem = |(language, wanted): &(&Language, Vec<String>)| {
            let stems = language.stems(word, language.prefixes);
            stems.iter().any(|stem| wanted.contains(stem))
        };
        self.beginnings.iter().any(|start| word.starts_with(start))
            && word.chars().count() <= self.longest
            && can_have_forms(word)
            && self.stems.iter().any(shares_stem)
    }
}

fn can_have_forms(word: &str) -> bool {
    (2..=WORD_MAX).contains(&word.chars().count()) && is_letters(word)
}
