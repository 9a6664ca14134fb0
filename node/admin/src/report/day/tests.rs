use super::*;

fn part(number: u64, free_bytes: u64) -> Step {
    Step {
        number,
        counted_ms: 60_000,
        entries: 3,
        online: number,
        free_bytes: Some(free_bytes),
        ..Step::default()
    }
}

#[test]
fn a_day_adds_up_the_parts_of_a_step_and_forgets_older_days() {
    let mut day = Day::default();
    for number in 0..1_000 {
        day.add(part(number, 9));
        day.add(part(number, 7));
    }
    let steps = day.steps();
    assert_eq!((steps.len() as u64, steps[0].number), (STEPS, 712));
    assert_eq!((steps[0].entries, steps[0].free_bytes), (6, Some(7)));
    assert_eq!(steps[0].entries_per_minute().round() as u64, 3);
    day.add(part(800, 1));
    assert_eq!(day.steps().last().map(|step| step.number), Some(800));
}

#[test]
fn growth_is_known_after_an_hour_and_a_jump_hardly_changes_it() {
    let free = |number: u64| 1_000_000 - number * 100;
    let mut day = Day::default();
    (0..12).for_each(|number| day.add(part(number, free(number))));
    assert_eq!(day.growth_per_day(), None);
    (12..287).for_each(|number| day.add(part(number, free(number))));
    assert_eq!(day.growth_per_day(), Some(28_800));
    day.add(part(287, free(287) + 28_800));
    assert!(day.growth_per_day().unwrap() > 28_000);
}
