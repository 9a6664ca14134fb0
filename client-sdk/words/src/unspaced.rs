//! The word forms of Chinese, Japanese and Korean. A dictionary decides only the rank, because
//! browsers have their own, and must find the same as a node.

use crate::pattern::Pattern::{self, All, Alone, Any, Words};
use crate::terms::bigrams;
use crate::text::{LONG_VOWEL, is_han, is_hangul, is_hiragana, needs_dictionary};

/// Minimum number of characters in a run that may consist of several words.
const SEVERAL_WORDS_MIN: usize = 4;
/// These stand between the words of a Chinese phrase.
const CHINESE_PARTICLES: &str = "的了个过";
/// These may also stand inside a verb: 开会 becomes 开个会 or 开完会.
const CHINESE_INFIXES: &str = "的了个过好完";
/// Maximum number of characters before an infix.
const BEFORE_INFIX_MAX: usize = 4;
const JAPANESE_PARTICLES: &str = "はがをにのでともへや";
/// The kana that alternate after the kanji of a verb or an adjective: 行く, 行きます, 行った.
const CONJUGATIONS: [&str; 10] = [
    "わいうえおっ",
    "かきくけこいっ",
    "がぎぐげごい",
    "さしすせそ",
    "たちつてとっ",
    "ばびぶべぼん",
    "まみむめもん",
    "らりるれろっ",
    "るたてまなよ",
    "いかくけさそ",
];
const KOREAN_PARTICLES: &str = "은 는 을 를 이 가 의 에 도 만 과 와 로 랑 들 께 으로 에서 에게 한테 까지 부터 이랑 에는 에도 들이 들은 들을 입니다 이에요 예요";
/// The endings of verbs that are made from a noun, such as 예약하다.
const KOREAN_NOUN_VERBS: &str = "하다 하기 하는 한다 해요 했다 했어 했어요 합니다 했습니다 하세요 되다 됐어요 됩니다 되었습니다";
const KOREAN_VERB_ENDINGS: &str =
    "다 요 어요 아요 었다 았다 었어요 았어요 습니다 었습니다 았습니다 세요";
/// The syllables with which a particle or an ending may begin.
const KOREAN_ENDING_STARTS: &str = "은는을를이가의에도만과와로랑들께으한까부입예였인하해했합할함되돼됐됩된될다요어아었았습세고지기게면서니네자겠죠";
const KOREAN_VERB_ENDING_STARTS: &str = "다어아었았습";
/// Unicode numbers the Korean syllables by their first consonant, their vowel and their last
/// consonant.
const VOWELS: u32 = 21;
const FINALS: u32 = 28;

/// The patterns for a run: as it is, for its other forms, and for it as a part of a longer word.
pub(crate) fn patterns(run: &str) -> [Vec<Pattern>; 3] {
    let anywhere = Words(run.to_owned());
    let (exact, mut forms, mut parts) = if run.chars().all(is_hangul) {
        let (forms, parts) = korean(run);
        (Words(format!(" {run} ")), forms, parts)
    } else if run.starts_with(|c| matches!(c, 'ァ'..='ヺ')) {
        // The long vowel at the end is optional: サーバ, サーバー.
        let short = run.trim_end_matches(LONG_VOWEL);
        let forms = vec![
            Words(format!(" {short} ")),
            Words(format!(" {short}{LONG_VOWEL} ")),
        ];
        (Words(format!(" {run} ")), forms, vec![anywhere])
    } else if run.chars().all(is_han) {
        (Alone(run.to_owned()), chinese(run), vec![anywhere])
    } else if needs_dictionary(run) {
        let forms = Vec::from_iter(japanese(run));
        (Alone(run.to_owned()), forms, vec![anywhere])
    } else {
        (anywhere, Vec::from_iter(japanese(run)), Vec::new())
    };
    forms.extend(in_other_kana(run).map(Words));
    parts.extend(several_words(run));
    [vec![exact], forms, parts]
}

fn chinese(run: &str) -> Vec<Pattern> {
    let places = run.char_indices().skip(1).take(BEFORE_INFIX_MAX);
    let each = places.flat_map(|(at, _)| {
        let (before, after) = run.split_at(at);
        (CHINESE_INFIXES.chars()).map(move |infix| Words(format!("{before}{infix}{after}")))
    });
    each.collect()
}

/// The pattern for a run whose words stand apart in the text: 会议时间 finds 会议改了时间. Each character
/// must occur with one of its neighbours.
fn several_words(run: &str) -> Option<Pattern> {
    let is_known = |c| is_han(c) || is_hangul(c) || matches!(c, 'ァ'..=LONG_VOWEL);
    if run.chars().count() < SEVERAL_WORDS_MIN || !run.chars().all(is_known) {
        return None;
    }
    let mut all = Vec::new();
    for part in run.split(|c| CHINESE_PARTICLES.contains(c)) {
        let length = part.chars().count();
        let pairs: Vec<&str> = bigrams(part).take(length.max(2) - 1).collect();
        all.extend((0..length).map(|index| {
            let around = &pairs[index.saturating_sub(1)..pairs.len().min(index + 1)];
            Any(around
                .iter()
                .map(|pair| Words((*pair).to_owned()))
                .collect())
        }));
    }
    (!all.is_empty()).then_some(All(all))
}

/// A run of hiragana in katakana, or the reverse.
fn in_other_kana(run: &str) -> Option<String> {
    const DISTANCE: u32 = 'ァ' as u32 - 'ぁ' as u32;
    let other = |c: char| match c {
        'ぁ'..='ゖ' => char::from_u32(u32::from(c) + DISTANCE),
        'ァ'..='ヶ' => char::from_u32(u32::from(c) - DISTANCE),
        _ => (c == LONG_VOWEL).then_some(c),
    };
    run.chars().map(other).collect()
}

/// The pattern for the words of a run with any particles and endings, which are in hiragana.
fn japanese(run: &str) -> Option<Pattern> {
    let chars: Vec<char> = run.chars().collect();
    if !chars.iter().copied().any(is_han) {
        let is_inflected = chars.len() > 2 && run.ends_with(|c| "いうくすむる".contains(c));
        return is_inflected.then(|| Words(chars[..chars.len() - 1].iter().collect()));
    }
    let mut all = Vec::new();
    for word in chars.chunk_by(|before, after| !is_hiragana(*before) || is_hiragana(*after)) {
        let (stem, kana) = word.split_at(word.partition_point(|c| !is_hiragana(*c)));
        let mut next = String::new();
        // One kanji says too little without the kana that belongs to its word.
        if let ([_], [first, ..]) = (stem, kana)
            && !JAPANESE_PARTICLES.contains(*first)
        {
            next.push(*first);
            next.extend(CONJUGATIONS.into_iter().filter(|row| row.contains(*first)));
        }
        let stem: String = stem.iter().collect();
        if !next.is_empty() {
            all.push(Any(next
                .chars()
                .map(|kana| Words(format!("{stem}{kana}")))
                .collect()));
        } else if !stem.is_empty() {
            all.push(Words(stem));
        }
    }
    Some(All(all))
}

/// Whether a run only completes the word before it, as in `API를` and `Zoomで`.
pub(crate) fn is_particle(run: &str) -> bool {
    KOREAN_PARTICLES.split(' ').any(|particle| particle == run)
        || (run.chars().count() == 1 && JAPANESE_PARTICLES.contains(run))
}

/// The patterns for a Korean word with any particle or ending, and for it inside of a longer word.
fn korean(word: &str) -> (Vec<Pattern>, Vec<Pattern>) {
    let without = |endings: &str| {
        let stems = endings
            .split(' ')
            .filter_map(|ending| word.strip_suffix(ending));
        stems
            .filter(|stem| !stem.is_empty())
            .min_by_key(|stem| stem.len())
    };
    let is_long = |stem: &&str| stem.chars().count() > 1;
    // Many nouns of two syllables end like a particle: 회의, 사과.
    let noun = without(KOREAN_PARTICLES)
        .filter(|stem| is_long(stem) || word.ends_with(['은', '는', '을', '를', '에']))
        .or_else(|| without(KOREAN_NOUN_VERBS));
    let mut stems = vec![word.to_owned()];
    let mut forms = Vec::new();
    if let Some(noun) = noun {
        stems.push(noun.to_owned());
        forms.push(Words(format!(" {noun} ")));
    } else if let Some(verb) = without(KOREAN_VERB_ENDINGS) {
        stems.extend(conjugated(verb));
    }
    for stem in stems {
        let starts = KOREAN_ENDING_STARTS.chars();
        forms.extend(starts.map(|start| Words(format!(" {stem}{start}"))));
    }
    let parts = [word].into_iter().chain(noun.filter(is_long));
    let mut parts: Vec<Pattern> = parts.map(|part| Words(part.to_owned())).collect();
    // Many other nouns end in ㅁ too, so these hits come late.
    for stem in verb_of_noun(word).iter().flat_map(|verb| conjugated(verb)) {
        let starts = KOREAN_VERB_ENDING_STARTS.chars();
        parts.extend(starts.map(|start| Words(format!(" {stem}{start}"))));
    }
    (forms, parts)
}

/// The stem of the verb from which ㅁ may have made this noun: 바뀜 comes from 바뀌다.
fn verb_of_noun(word: &str) -> Option<String> {
    const FINAL_M: u32 = 16;
    let mut chars = word.chars();
    let last = u32::from(chars.next_back()?);
    let is_noun = (last - u32::from('가')) % FINALS == FINAL_M && !chars.as_str().is_empty();
    let open = char::from_u32(last - FINAL_M).filter(|_| is_noun)?;
    Some(format!("{}{open}", chars.as_str()))
}

/// The stem of a Korean verb, and what it becomes when an ending merges with its last syllable:
/// 보내, 보낼, 보냈.
fn conjugated(stem: &str) -> Vec<String> {
    const PAST: u32 = 20;
    /// None, ㄴ, ㄹ, ㅂ and ㅆ.
    const MERGED_FINALS: [u32; 5] = [0, 4, 8, 17, PAST];
    /// ㅣ and ㅕ, ㅗ and ㅘ, ㅜ and ㅝ, ㅡ and ㅓ, ㅡ and ㅏ.
    const MERGED_VOWELS: [(u32, u32); 5] = [(20, 6), (8, 9), (13, 14), (18, 4), (18, 0)];
    let mut chars = stem.chars();
    let number = chars
        .next_back()
        .map_or(0, |last| u32::from(last) - u32::from('가'));
    if ![0, PAST].contains(&(number % FINALS)) {
        return vec![stem.to_owned()];
    }
    let (first, vowel) = (number / FINALS / VOWELS, number / FINALS % VOWELS);
    let merged = MERGED_VOWELS
        .into_iter()
        .filter(|(plain, _)| *plain == vowel);
    let merged = merged.flat_map(|(_, vowel)| [(vowel, 0), (vowel, PAST)]);
    let syllables = MERGED_FINALS
        .map(|last| (vowel, last))
        .into_iter()
        .chain(merged);
    let syllables = syllables.filter_map(|(vowel, last)| {
        char::from_u32(u32::from('가') + (first * VOWELS + vowel) * FINALS + last)
    });
    (syllables.map(|syllable| format!("{}{syllable}", chars.as_str()))).collect()
}
