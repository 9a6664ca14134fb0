//! What an operator can do if the backup lacks something for a restore.

use super::{Lacking, Plan, Wanted};
use crate::calendar::second;
use crate::catalog::Catalog;
use crate::repository::Reader;

const AS_COPY: &str = "`folkmoot restore --beside --accept-loss` runs the other shards as a copy, from which you can export their groups";

/// The error for a restore that lacks `what`. It advises `--accept-loss` only if that would work.
pub(super) async fn explain(
    reader: &Reader,
    mut catalog: Catalog,
    wanted: Wanted,
    what: &str,
) -> anyhow::Result<String> {
    let mut with_loss = None;
    for at_ms in [wanted.at_ms, None] {
        let other = Wanted {
            at_ms,
            accepts_loss: true,
            ..wanted
        };
        match Plan::make_from(reader, &catalog, other).await {
            Err(error) if error.is::<Lacking>() => {}
            _ => with_loss = with_loss.or(Some(other)),
        }
    }
    let as_copy = Wanted {
        accepts_loss: true,
        is_copy: true,
        ..wanted
    };
    let needs_copy =
        with_loss.is_none() && Plan::make_from(reader, &catalog, as_copy).await.is_ok();
    let problems = catalog.drop_incomplete(&reader.repository.storage).await?;
    let last_ms = catalog.periods().last().map(|(_, until_ms)| *until_ms);
    let mut lines = vec![format!("{what}. {}", advice(wanted, last_ms, with_loss))];
    lines.extend(needs_copy.then(|| AS_COPY.to_owned()));
    lines.extend(problems);
    Ok(lines.join("\n"))
}

fn advice(wanted: Wanted, last_ms: Option<u64>, with_loss: Option<Wanted>) -> String {
    let time = match last_ms.map(second) {
        Some(last) if wanted.at_ms.map(second).as_ref() == Some(&last) => {
            "`folkmoot backup ls URL` shows the times that it has of all shards".to_owned()
        }
        Some(last) => format!(
            "The last time that it has of all shards: --at {last}. `folkmoot backup ls URL` shows the others"
        ),
        None if with_loss.is_some() => "It has no time of all shards".to_owned(),
        // An empty shard would forget whom the cluster had disabled or banned.
        None => return "No time can be restored: a cluster needs a complete state of every shard. Put the missing objects back from a copy of the backup. If the cluster still runs, `folkmoot backup now --state` saves a new state".to_owned(),
    };
    let how = match with_loss {
        None => return time,
        Some(other) if other.at_ms == wanted.at_ms => "With --accept-loss",
        Some(_) if wanted.accepts_loss => "Without --at",
        Some(_) => "With --accept-loss in place of --at",
    };
    format!("{time}. {how}, each shard gets as much as the backup has of it")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_advice_has_only_what_is_new_and_would_work() {
        let wanted = |at_ms, accepts_loss| Wanted {
            at_ms,
            accepts_loss,
            ..Wanted::default()
        };
        let hopeless = advice(wanted(Some(5_000), true), None, None);
        assert!(hopeless.starts_with("No time can be restored"));
        let same = advice(wanted(Some(5_000), true), Some(5_400), None);
        for text in [hopeless, same] {
            assert!(!text.contains("--a"), "{text}");
        }
        let both = advice(wanted(None, false), Some(5_000), Some(wanted(None, true)));
        assert!(both.contains("--at 1970") && both.contains("With --accept-loss,"));
        let early = advice(wanted(Some(1), true), None, Some(wanted(None, true)));
        assert!(early.contains("Without --at") && !early.contains("--accept-loss"));
    }
}
