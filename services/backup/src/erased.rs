//! The people whom a restore must erase again. The backup has an empty object for each, which stays
//! forever, because somebody may bring back weeks that the backup has deleted.

use folkmoot_data_folder::Folder;
use folkmoot_wire::UserId;
use serde::{Deserialize, Serialize};

use crate::repository::Repository;

/// The file in a restored data folder with the erasures that its node must repeat.
pub const FILE: &str = "erased.json";
const ERASED: &str = "erased";
/// A suffix of the user id in some erasure notes that earlier releases wrote.
const ALL_GROUPS: &str = "-all";
/// A suffix of the user id in the note of an erasure that keeps the messages.
const KEEPS: &str = "-keep";

/// An erasure, as a restore repeats it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erased {
    /// The id of the person.
    pub user: String,
    /// The person's messages stay, without their name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_messages: bool,
}

/// Notes an erasure. A repetition writes the same object.
///
/// # Errors
/// When the repository fails.
pub async fn note(
    repository: &Repository,
    user: UserId,
    keeps_messages: bool,
) -> anyhow::Result<()> {
    let suffix = if keeps_messages { KEEPS } else { "" };
    let label = format!("{ERASED}/{user}{suffix}");
    repository.put(&label, Vec::new()).await.map(drop)
}

/// Lists all recorded erasures. Ignores names without the right hash, so that write access to the
/// bucket is not enough to erase people.
///
/// # Errors
/// When the repository fails.
pub async fn list(repository: &Repository) -> anyhow::Result<Vec<Erased>> {
    let objects = repository.storage.list(ERASED).await?;
    let noted = objects.iter().filter_map(|object| {
        let (label, hash) = object.name.rsplit_once('.')?;
        let (_, name) = label.split_once('/')?;
        (repository.key.hash(label, &[]) == hash).then(|| Erased {
            user: name.trim_suffix(ALL_GROUPS).trim_suffix(KEEPS).to_owned(),
            keeps_messages: name.ends_with(KEEPS),
        })
    });
    // Of two notes about one person, the one that removes the messages wins.
    let mut noted: Vec<Erased> = noted.collect();
    noted.sort_by(|a, b| (&a.user, a.keeps_messages).cmp(&(&b.user, b.keeps_messages)));
    noted.dedup_by(|later, first| later.user == first.user);
    Ok(noted)
}

/// Writes the erasures that the backup has recorded into a restored data folder, so that its node
/// repeats them.
pub(crate) async fn leave(repository: &Repository, folder: &Folder) -> anyhow::Result<()> {
    let people = list(repository).await?;
    match people.is_empty() {
        true => Ok(()),
        false => folder.write(FILE, &serde_json::to_vec(&people)?),
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::{RegionId, Slot};

    use super::*;
    use crate::tests::backup_in;

    #[tokio::test]
    async fn only_the_notes_of_the_cluster_count() {
        let folder = tempfile::tempdir().unwrap();
        let repository = backup_in(folder.path()).await.repository;
        let [ann, bob] = [1, 2].map(|n| UserId::new(RegionId(1), Slot(1), [n; 11]));
        assert_eq!(list(&repository).await.unwrap(), []);
        for _ in 0..2 {
            note(&repository, ann, false).await.unwrap();
        }
        let storage = &repository.storage;
        let name = storage.list(ERASED).await.unwrap().remove(0).name;
        let renamed = name.replace(&ann.to_string(), &bob.to_string());
        for other in [&renamed, "erased/Thumbs.db"] {
            storage.put(other, Vec::new()).await.unwrap();
        }
        let expected = Erased {
            user: ann.to_string(),
            keeps_messages: false,
        };
        assert_eq!(list(&repository).await.unwrap(), [expected]);
    }

    #[tokio::test]
    async fn a_restore_keeps_the_messages_unless_an_erasure_has_removed_them() {
        let folder = tempfile::tempdir().unwrap();
        let repository = backup_in(folder.path()).await.repository;
        let ann = UserId::new(RegionId(1), Slot(1), [1; 11]);
        for keeps_messages in [true, false] {
            note(&repository, ann, keeps_messages).await.unwrap();
            let expected = Erased {
                user: ann.to_string(),
                keeps_messages,
            };
            assert_eq!(list(&repository).await.unwrap(), [expected]);
        }
    }
}
