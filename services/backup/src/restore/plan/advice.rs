//! What an operator can do if the backup lacks something for a restore.

use super::{Lacking, Plan, Wanted};
use crate::calendar::format_rfc3339;
use crate::catalog::{Catalog, Period};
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
    let periods = catalog.periods();
    let mut lines = vec![format!("{what}. {}", advice(wanted, &periods, with_loss))];
    lines.extend(needs_copy.then(|| AS_COPY.to_owned()));
    lines.extend(problems);
    Ok(lines.join("\n"))
}

/// Suggests a restorable time from `periods`. `with_loss` is a request with `accepts_loss` that
/// would work, if there is one.
fn advice(wanted: Wanted, periods: &[Period], with_loss: Option<Wanted>) -> String {
    // The operator wants the state before a mistake, so suggest an earlier time if there is one.
    let at_ms = wanted.at_ms.unwrap_or(u64::MAX);
    let (which, offered_ms) = match periods.iter().rfind(|(from_ms, _)| *from_ms <= at_ms) {
        Some(period) if Some(period) == periods.last() => ("last", Some(period.1)),
        Some(period) => ("nearest earlier", Some(period.1)),
        None => ("earliest", periods.first().map(|period| period.0)),
    };
    let time = match offered_ms.map(format_rfc3339) {
        Some(offered) if wanted.at_ms.map(format_rfc3339).as_ref() == Some(&offered) => {
            "`folkmoot backup ls URL` shows the times that it has of all shards".to_owned()
        }
        Some(offered) => format!(
            "The {which} time that it has of all shards: --at {offered}. `folkmoot backup ls URL` shows the others"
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
        let hopeless = advice(wanted(Some(5_000), true), &[], None);
        assert!(hopeless.starts_with("No time can be restored"));
        let same = advice(wanted(Some(5_000), true), &[(0, 5_400)], None);
        for text in [hopeless, same] {
            assert!(!text.contains("--a"), "{text}");
        }
        let both = advice(wanted(None, false), &[(0, 5_000)], Some(wanted(None, true)));
        assert!(both.contains("--at 1970") && both.contains("With --accept-loss,"));
        let early = advice(wanted(Some(1), true), &[], Some(wanted(None, true)));
        assert!(early.contains("Without --at") && !early.contains("--accept-loss"));
        let periods = [(5_000, 9_000), (20_000, 30_000)];
        for (at_ms, offered_ms) in [(1, 5_000), (15_000, 9_000), (40_000, 30_000)] {
            let text = advice(wanted(Some(at_ms), false), &periods, None);
            assert!(text.contains(&format_rfc3339(offered_ms)), "{text}");
        }
    }
}
