//! Measures what the terms of this crate cost in a search index, compared with an index of only
//! whole words and bigrams. Each argument is a file with one message in each line.
//! `docs/design/search.md` has the command and the results.

use std::error::Error;

use folkmoot_words::Text;
use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use tantivy::indexer::NoMergePolicy;
use tantivy::schema::{FAST, INDEXED, IndexRecordOption, Schema, TextFieldIndexing, TextOptions};
use tantivy::{Index, IndexWriter, doc};

/// Number of runs whose times are added, because Linux counts processor time in steps of 10 ms.
const RUNS: usize = 5;

fn main() -> Result<(), Box<dyn Error>> {
    println!(
        "file: messages, bytes for each before and now, ratio of bytes, ratio of processor time"
    );
    for path in std::env::args().skip(1) {
        let lines: Vec<String> = std::fs::read_to_string(&path)?
            .lines()
            .map(without_accents)
            .collect();
        let [mut plain, mut full] = [(0.0, 0.0); 2];
        for _ in 0..RUNS {
            let (bytes, ticks) = index(&lines, whole_words)?;
            plain = (bytes, plain.1 + ticks);
            let (bytes, ticks) = index(&lines, |line| Text::new(line).terms_with_ends())?;
            full = (bytes, full.1 + ticks);
        }
        let (count, bytes, time) = (lines.len(), full.0 / plain.0, full.1 / plain.1);
        println!(
            "{path}: {count}, {:.0}, {:.0}, {bytes:.2}, {time:.2}",
            plain.0, full.0
        );
    }
    Ok(())
}

/// The processor time of all threads of this process, in clock ticks.
fn processor_time() -> Result<f64, Box<dyn Error>> {
    let stat = std::fs::read_to_string("/proc/self/stat")?;
    let user_and_system = stat.split(' ').skip(13).take(2).map(str::parse::<f64>);
    Ok(user_and_system.sum::<Result<f64, _>>()?)
}

fn without_accents(line: &str) -> String {
    let mut plain = DecomposingNormalizerBorrowed::new_nfkd()
        .normalize(line)
        .to_lowercase();
    plain.retain(|c| !matches!(c, '\u{300}'..='\u{36f}'));
    let composed = ComposingNormalizerBorrowed::new_nfc().normalize(&plain);
    composed.replace('ß', "ss")
}

/// The terms to compare with: each sequence of letters and digits, or its bigrams.
fn whole_words(line: &str) -> String {
    let mut terms = String::with_capacity(line.len() + 1);
    let mut chars = line.chars().peekable();
    let class = |c: char| c.is_alphanumeric().then_some(c >= '\u{2e80}');
    while let Some(c) = chars.next() {
        let Some(is_unspaced) = class(c) else {
            continue;
        };
        let next = chars
            .peek()
            .filter(|next| class(**next) == Some(is_unspaced));
        terms.push(c);
        terms.extend(next.filter(|_| is_unspaced));
        if is_unspaced || next.is_none() {
            terms.push(' ');
        }
    }
    terms
}

/// Indexes the lines in memory, with the fields that a node has for each message. Returns the bytes
/// for each line, and the processor time for all.
fn index(lines: &[String], terms: fn(&str) -> String) -> Result<(f64, f64), Box<dyn Error>> {
    let text = TextFieldIndexing::default()
        .set_tokenizer("whitespace")
        .set_index_option(IndexRecordOption::Basic)
        .set_fieldnorms(false);
    let text = TextOptions::default().set_indexing_options(text);
    let mut schema = Schema::builder();
    let key = schema.add_bytes_field("key", INDEXED);
    let [seq, time] = ["seq", "time"].map(|name| schema.add_u64_field(name, FAST));
    let [words, sender] = ["words", "sender"].map(|name| schema.add_text_field(name, text.clone()));
    let index = Index::create_in_ram(schema.build());
    let mut writer: IndexWriter = index.writer_with_num_threads(1, 15_000_000)?;
    writer.set_merge_policy(Box::new(NoMergePolicy));
    let began = processor_time()?;
    for (number, line) in (0_u64..).zip(lines) {
        writer.add_document(doc!(
            key => number.to_be_bytes().to_vec(),
            seq => number,
            time => number * 7_919,
            words => terms(line),
            sender => format!("name{0} from:{0}", number % 200),
        ))?;
    }
    writer.commit()?;
    let ticks = processor_time()? - began;
    let bytes = index.reader()?.searcher().space_usage()?.total();
    Ok((bytes.get_bytes() as f64 / lines.len() as f64, ticks))
}
