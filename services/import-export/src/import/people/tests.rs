use super::*;

fn account(id: &str, name: &str, holder: Holder) -> Plan {
    Plan {
        person: Person {
            id: id.to_owned(),
            ..Person::default()
        },
        mark: format!("slack:{id}"),
        identity: Identity::Account(name.to_owned()),
        user: None,
        is_new: true,
        needs_password: true,
        holder,
        has_left: false,
    }
}

fn advice(plans: &[Plan]) -> Vec<String> {
    let error = check_distinct(plans).unwrap_err().to_string();
    error.lines().skip(1).map(str::to_owned).collect()
}

#[test]
fn the_advice_never_makes_one_user_of_two_people() {
    let both = |first, second| [account("U1", "alex", first), account("U2", "Alex", second)];
    for holder in [Holder::Nobody, Holder::Unknown] {
        assert_eq!(
            advice(&both(holder, holder)),
            ["U1,account:alex U1", "U2,account:Alex U2"]
        );
    }
    let later = both(Holder::ThisPerson, Holder::OtherImported);
    assert_eq!(advice(&later), ["U2,account:Alex U2"]);
    assert_eq!(advice(&later[1..]), ["U2,account:Alex U2"]);
}

#[test]
fn only_the_operator_makes_one_user_of_two_people_with_one_address() {
    let mut plans = ["U1", "U2"].map(|id| Plan {
        identity: Identity::Subject("alex@example.org".to_owned()),
        ..account(id, "", Holder::Nobody)
    });
    assert_eq!(advice(&plans), ["U1,sub:slack:U1", "U2,sub:slack:U2"]);
    for plan in &mut plans {
        plan.person.target = plan.signs_in_as();
    }
    check_distinct(&plans).unwrap();
}

#[test]
fn a_new_name_with_the_address_of_a_missing_person_waits_for_the_operator() {
    let mut plans = [account("ada2", "ada2", Holder::Nobody)];
    (plans[0].person.login, plans[0].person.email) = ("ada2".into(), "Ada@example.org".into());
    let mut accounts = Accounts::default();
    check_renamed(&plans, &accounts).unwrap();
    (accounts.unclaimed).insert("ada@example.org".into(), "ada".into());
    let error = check_renamed(&plans, &accounts).unwrap_err().to_string();
    assert!(error.ends_with("\nada2,account:ada"), "{error}");
    plans[0].person.target = "account:ada2".into();
    check_renamed(&plans, &accounts).unwrap();
}

#[test]
fn an_account_of_several_people_gets_one_password_link() {
    let people = [
        ("U1", "bo", false),
        ("U2", "bo", true),
        ("U3", "ada", true),
        ("U4", "bo", true),
    ];
    let mut report = crate::Report::default();
    for (id, user, needs_password) in people {
        report.people.push(PersonReport {
            source: id.to_owned(),
            user: Some(user.to_owned()),
            needs_password,
            ..PersonReport::default()
        });
    }
    let waiting = report.without_password();
    let ids: Vec<&str> = waiting.iter().map(|it| it.source.as_str()).collect();
    assert_eq!(ids, ["U2", "U3"]);
}
