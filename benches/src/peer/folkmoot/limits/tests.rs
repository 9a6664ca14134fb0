use super::flags_named_in;

#[test]
fn a_program_gets_only_the_flags_that_it_knows() {
    let help = "--sends-burst <N>\n --groups-daily-other <N>\n --work-ms <MS>  Time";
    assert_eq!(
        flags_named_in(help),
        ["--sends-burst=100000000", "--work-ms=1000000"]
    );
}
