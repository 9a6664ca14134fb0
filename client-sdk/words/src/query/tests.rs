use super::*;

#[test]
fn spaces_between_quotes_divide_no_tokens() {
    let tokens = |query| Vec::from_iter(tokens(query));
    assert_eq!(
        tokens("a  from:“b c” 「d e」"),
        ["a", "from:“b c”", "「d e」"]
    );
    assert_eq!(tokens("27\" screen"), ["27\"", "screen"]);
    assert_eq!(tokens("דו\"ח של מנכ\"ל"), ["דו\"ח", "של", "מנכ\"ל"]);
}

#[test]
fn punctuation_is_no_word() {
    for query in ["", "?!", "\"\"", "«…» -- ++ #", &".".repeat(1_000)] {
        assert!(Query::parse(query).is_empty(), "{query}");
    }
}

#[test]
fn a_long_query_has_only_exact_hits() {
    for unit in ["word ", "a-", "上海", "회의를 ", "a上", "x"] {
        let text: String = unit.chars().cycle().take(1_000).collect();
        let query = Query::parse(&text);
        assert_eq!(query.patterns().len(), 1, "{unit}");
        assert_eq!(query.find(&text, Rank::Part).unwrap().0, Rank::Exact);
    }
}

#[test]
fn only_several_words_can_stand_apart() {
    for query in ["tea", "\"green tea\"", "ann@example.org", "会议时间"] {
        assert!(!Query::parse(query).has_rank(Rank::Apart), "{query}");
    }
    let query = Query::parse("green tea");
    let words = vec!["green", "tea"];
    for (text, rank) in [("green tea", Rank::Exact), ("tea, green", Rank::Apart)] {
        assert_eq!(query.find(text, Rank::Part), Some((rank, words.clone())));
    }
}

#[test]
fn the_dictionary_ranks_a_hit_in_the_middle_of_a_long_run() {
    let (query, filler) = (Query::parse("年假"), "我们𠮷".repeat(2_000));
    for (part, rank) in [("的年假可以", Rank::Exact), ("今年假期", Rank::Part)] {
        let text = format!("{filler}{part}{filler}");
        assert_eq!(query.find(&text, Rank::Part), Some((rank, vec!["年假"])));
    }
}

#[test]
fn only_long_words_without_digits_have_similar_ones() {
    let rank = |query, text| Some(Query::parse(query).find(text, Rank::Similar)?.0);
    assert_eq!(rank("kuberntes", "kubernetes"), Some(Rank::Similar));
    for (query, text) in [
        ("tee", "tea"),
        ("12345", "12346"),
        ("\"kuberntes\"", "kubernetes"),
    ] {
        assert_eq!(rank(query, text), None, "{query}");
    }
}

#[test]
fn every_short_text_finds_itself() {
    let alphabet: Vec<char> = "av1.-'\"+# ـةםー上的るカ가다🇩👍".chars().collect();
    let base = alphabet.len();
    for number in 0..base.pow(3) {
        let text =
            String::from_iter([1, base, base * base].map(|unit| alphabet[number / unit % base]));
        let found = Query::parse(&text).find(&text, Rank::Similar);
        assert!(found.is_some(), "{text}");
    }
}
