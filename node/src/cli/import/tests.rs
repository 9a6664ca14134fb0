use super::text_cell;

#[test]
fn a_cell_keeps_its_signs_and_is_no_formula() {
    assert_eq!(text_cell("+max@example.org"), "'+max@example.org");
    assert_eq!(text_cell("\t=1+1"), "' =1+1");
    assert_eq!(text_cell("max@example.org"), "max@example.org");
}
