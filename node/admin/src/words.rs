//! Formats names, numbers and lists for use in sentences.

use folkmoot_wire::NodeId;
use folkmoot_wire::proto::NodeRecord;

/// The name of a node, by default its region and number.
pub(crate) fn node_name(id: NodeId, record: &NodeRecord) -> String {
    match record.name.as_str() {
        "" => format!("{}-{id}", record.region),
        name => name.to_owned(),
    }
}

/// A size, such as "31 GB".
pub fn size(bytes: u64) -> String {
    let units = [("TB", 1e12), ("GB", 1e9), ("MB", 1e6), ("kB", 1e3)];
    let bytes = bytes as f64;
    match units.into_iter().find(|(_, unit)| bytes >= *unit) {
        Some((name, unit)) if bytes < 10.0 * unit => format!("{:.1} {name}", bytes / unit),
        Some((name, unit)) => format!("{:.0} {name}", bytes / unit),
        None => format!("{bytes} bytes"),
    }
}

/// A number with its noun, such as "1 shard" and "2 shards".
pub(crate) fn counted(count: usize, noun: &str) -> String {
    match count {
        1 => format!("1 {noun}"),
        _ => format!("{count} {noun}s"),
    }
}

/// A list, such as "a, b and c".
pub(crate) fn listed(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// Rounds a number to one decimal place, for an API response.
pub(crate) fn rounded(figure: f64) -> f64 {
    // Adding zero turns the -0 of an empty sum into 0.
    (figure * 10.0).round() / 10.0 + 0.0
}

#[cfg(test)]
mod tests;
