use super::Words;

#[test]
fn any_word_of_a_nick_is_found_in_any_case() {
    for (search, nick) in [
        ("MEY", "Anna Meyer"),
        ("meyer an", "Anna Meyer"),
        ("luc", "Jean-Luc"),
        ("oster zoe", "Zoë Østergård"),
        ("smith", "j.smith"),
        ("sales", "Bob (Sales)"),
        ("ИВАН", "Пётр Иванов"),
        ("ΟΔΥΣ", "Οδυσσέας"),
        ("STRAUSS", "Jo Strauß"),
        ("YILMAZ", "Ali Yılmaz"),
        ("ipek", "Su İpek"),
        ("小明", "王小明"),
        ("민수", "김민수"),
    ] {
        assert!(Words::of(search).are_in(nick), "{search} in {nick}");
    }
}

#[test]
fn the_middle_of_a_word_is_not_found() {
    for search in ["eyer", "anna schulz", "annam"] {
        assert!(!Words::of(search).are_in("Anna Meyer"), "{search}");
    }
}
