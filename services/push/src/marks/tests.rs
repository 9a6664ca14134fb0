use super::*;

#[test]
fn marks_go() {
    for (text, shown) in [
        (
            "**Release** is [here](https://a.example/(1)).",
            "Release is here.",
        ),
        ("## Plan\n- _one_ and ***two***", "Plan\n- one and two"),
        ("run `a **b**`", "run a **b**"),
        ("```sh\n# *all*\n```\n*done*", "# *all*\ndone"),
        ("这是**重点**内容", "这是重点内容"),
        ("[**cut**](https://a.exa", "cut"),
    ] {
        assert_eq!(plain(text), shown);
    }
}

#[test]
fn other_signs_stay() {
    for text in [
        "2*3*4 and 2**3 or 4**5",
        "__init__.py, snake_case_name, *.rs,*.ts",
        "a[0](1) [draft] https://a.example/_b_",
        "~~not~~ **open",
        "# 1 and #two",
        "it`s Ann`s",
    ] {
        assert_eq!(plain(text), text);
    }
}
