use bytes::Bytes;
use folkmoot_wire::proto::{OwnState, OwnValue};
use folkmoot_wire::{GroupId, RegionId, Slot, UserId, limits};

use super::PrivateState;

/// The home of the user's drafts in one group.
#[derive(Default)]
struct Home(OwnValue);

fn group() -> GroupId {
    UserId::new(RegionId(1), Slot(1), [1; 11]).self_group()
}

impl Home {
    fn state(&self) -> OwnState {
        OwnState {
            group: group().to_bytes(),
            value: Some(self.0.clone()),
        }
    }

    /// Takes the drafts of a device, as the home does.
    fn save(&mut self, device: &mut PrivateState) {
        for (_, update) in device.begin_saving() {
            let draft = update.draft.unwrap_or_default();
            if update.after == self.0.drafted && draft != self.0.draft {
                self.0.changed += 1;
                self.0.drafted = self.0.changed;
                self.0.draft = draft;
            }
        }
    }

    fn tell(&self, device: &mut PrivateState) {
        device.take(self.state());
    }
}

#[test]
fn a_draft_travels_and_vanishes_when_it_is_sent() {
    let (mut home, mut phone, mut laptop) = (
        Home::default(),
        PrivateState::default(),
        PrivateState::default(),
    );
    phone.write(group(), "hel".into());
    home.save(&mut phone);
    // The user continues before the answer comes, and deletes a letter.
    phone.write(group(), "he".into());
    home.tell(&mut phone);
    home.tell(&mut laptop);
    assert_eq!(
        (phone.draft(&group()), laptop.draft(&group())),
        ("he", "hel")
    );
    home.save(&mut phone);
    home.tell(&mut phone);
    home.tell(&mut laptop);
    assert_eq!(laptop.draft(&group()), "he");
    laptop.write(group(), String::new());
    home.save(&mut laptop);
    home.tell(&mut laptop);
    home.tell(&mut phone);
    assert_eq!((phone.draft(&group()), laptop.draft(&group())), ("", ""));
    assert!(phone.begin_saving().is_empty() && laptop.begin_saving().is_empty());
}

#[test]
fn texts_of_two_devices_are_kept() {
    let (mut home, mut phone, mut laptop) = (
        Home::default(),
        PrivateState::default(),
        PrivateState::default(),
    );
    phone.write(group(), "from the phone".into());
    laptop.write(group(), "from the laptop".into());
    home.save(&mut laptop);
    home.save(&mut phone); // refused: the phone does not know the other text
    home.tell(&mut phone);
    assert_eq!(phone.draft(&group()), "from the laptop\nfrom the phone");
    home.save(&mut phone);
    home.tell(&mut phone);
    home.tell(&mut laptop);
    assert_eq!(laptop.draft(&group()), phone.draft(&group()));
    // A draft that did not change here follows the other device.
    phone.write(group(), phone.draft(&group()).to_owned());
    laptop.write(group(), String::new());
    home.save(&mut laptop);
    home.tell(&mut phone);
    assert_eq!(phone.draft(&group()), "");
}

#[test]
fn long_drafts_and_old_states_change_nothing() {
    let (mut home, mut phone) = (Home::default(), PrivateState::default());
    phone.write(group(), "x".repeat(limits::DRAFT_MAX + 1));
    assert!(phone.begin_saving().is_empty());
    phone.write(group(), "short".into());
    home.save(&mut phone);
    let old = home.state();
    home.0.changed += 1;
    home.tell(&mut phone);
    assert_eq!(phone.take(old), None);
    let wrong = OwnState {
        group: Bytes::from_static(b"short"),
        value: None,
    };
    assert_eq!(phone.take(wrong), None);
}

#[test]
fn after_a_restored_backup_the_states_of_the_home_count() {
    let home = |changed, draft: &str| {
        Home(OwnValue {
            changed,
            drafted: changed,
            draft: draft.into(),
            ..OwnValue::default()
        })
    };
    for (restored, draft) in [(Some(home(5, "older")), "older"), (None, "")] {
        let mut phone = PrivateState::default();
        home(9, "lost").tell(&mut phone);
        phone.knows(9);
        phone.doubt();
        assert_eq!(phone.since(), 0);
        if let Some(restored) = restored {
            restored.tell(&mut phone);
        }
        for empty in phone.unconfirmed().groups {
            phone.take(empty);
        }
        assert_eq!(phone.draft(&group()), draft);
    }
}
