//! Figures with targets, from the reports of the parts.

#[cfg(test)]
mod tests;

use anyhow::Context;
use serde::Serialize;
use serde_json::Value;

use crate::crowd::OVER_TLS;

/// The target of a figure.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Wanted {
    /// At most this value.
    Most(f64),
    /// At least this value.
    Least(f64),
    /// At most this many times the peer's figure.
    MostTimes(f64),
    /// At least this many times the peer's figure.
    LeastTimes(f64),
}

/// The figure of another system, and ours divided by it.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Beside {
    pub(super) name: String,
    pub(super) figure: f64,
    pub(super) times: f64,
}

/// One figure.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Row {
    pub(super) what: String,
    pub(super) unit: String,
    pub(super) ours: f64,
    pub(super) wanted: Wanted,
    /// The best peer, or a given one.
    pub(super) peer: Option<Beside>,
    /// The floor: a bare loop that writes the same bytes...
    pub(super) floor: Option<Beside>,
    /// ...and the target for ours divided by it, if there is one.
    pub(super) floor_most: Option<f64>,
    /// Further figures of the same run: the delay, and which core was full.
    pub(super) p99_ms: Option<f64>,
    pub(super) limit: Option<String>,
    pub(super) holds: bool,
}

impl Row {
    fn new(what: impl Into<String>, unit: &str, ours: f64, wanted: Wanted) -> Self {
        Self {
            what: what.into(),
            unit: unit.to_owned(),
            ours,
            wanted,
            peer: None,
            floor: None,
            floor_most: None,
            p99_ms: None,
            limit: None,
            holds: false,
        }
        .judged()
    }

    fn beside(mut self, peer: Option<(String, f64)>) -> Self {
        self.peer = peer.map(|(name, figure)| self.times(name, figure));
        self.judged()
    }

    fn over(mut self, floor: Option<(String, f64)>) -> Self {
        self.floor = floor.map(|(name, figure)| self.times(name, figure));
        self.judged()
    }

    fn within(mut self, times: f64, floor: Option<(String, f64)>) -> Self {
        self.floor_most = Some(times);
        self.over(floor)
    }

    /// Adds the further figures in this row of a report.
    fn with(mut self, row: &Value) -> Self {
        self.p99_ms = row.pointer(P99).and_then(Value::as_f64);
        let limit = row["limit"].as_str().filter(|limit| *limit != "none");
        self.limit = limit.map(str::to_owned);
        self
    }

    fn times(&self, name: String, figure: f64) -> Beside {
        Beside {
            name,
            figure,
            times: self.ours / figure,
        }
    }

    fn judged(mut self) -> Self {
        let times = self.peer.as_ref().map(|peer| peer.times);
        self.holds = match self.wanted {
            Wanted::Most(most) => self.ours <= most,
            Wanted::Least(least) => self.ours >= least,
            // Without the peer's figure the result is unknown.
            Wanted::MostTimes(most) => times.is_some_and(|times| times <= most),
            Wanted::LeastTimes(least) => times.is_some_and(|times| times >= least),
        };
        let over = self.floor.as_ref().map(|floor| floor.times);
        if let Some(most) = self.floor_most {
            self.holds &= over.is_some_and(|times| times <= most);
        }
        self
    }
}

fn number(value: &Value, path: &str) -> anyhow::Result<f64> {
    let found = value.pointer(path).and_then(Value::as_f64);
    found.with_context(|| format!("the report has no number at {path}"))
}

fn list<'a>(report: &'a Value, name: &str) -> anyhow::Result<&'a [Value]> {
    let found = report[name].as_array().map(Vec::as_slice);
    found.with_context(|| format!("no {name}"))
}

/// The rows of a report about one host.
struct Hosts<'a> {
    of: Vec<&'a Value>,
}

impl<'a> Hosts<'a> {
    fn new(rows: &'a [Value], like: impl Fn(&Value) -> bool) -> Self {
        Self {
            of: rows.iter().filter(|row| like(row)).collect(),
        }
    }

    fn row(&self, host: &str) -> anyhow::Result<&'a Value> {
        let row = self.of.iter().find(|row| row["host"] == host);
        row.copied()
            .with_context(|| format!("the report has no figures of {host}"))
    }

    fn figure(&self, host: &str, path: &str) -> anyhow::Result<f64> {
        number(self.row(host)?, path)
    }

    /// The figure of one peer, if it was measured.
    fn named(&self, host: &str, path: &str) -> Option<(String, f64)> {
        let figure = self.figure(host, path).ok()?;
        Some((host.to_owned(), figure))
    }

    /// The peer with the smallest or the largest figure, among those with TLS or those
    /// without.
    fn best(&self, path: &str, smallest: bool, tls: bool) -> Option<(String, f64)> {
        let is_one = |row: &&&Value| {
            let name = row["host"].as_str().unwrap_or_default();
            row["kind"] == "peer" && name.ends_with(OVER_TLS) == tls
        };
        let peers = self.of.iter().filter(is_one);
        let figures = peers.filter_map(|row| {
            let host = row["host"].as_str()?;
            Some((host.to_owned(), row.pointer(path)?.as_f64()?))
        });
        let better = |a: &f64, b: &f64| match smallest {
            true => a.total_cmp(b),
            false => b.total_cmp(a),
        };
        figures.min_by(|a, b| better(&a.1, &b.1))
    }
}

const WEBSOCKET: &str = "folkmoot websocket";
const NO_WINDOW: &str = "folkmoot websocket, window 0";
const QUIC: &str = "folkmoot quic";
const NATS: &str = "nats core";
const COST: &str = "/cpu_seconds_per_million";
const RATE: &str = "/deliveries_per_second";
const P99: &str = "/delay_ms/p99";
const CPU: &str = "CPU s per million";
const MIB: f64 = 1024.0 * 1024.0;
/// Memory counts as constant if it rises by no more than this.
const MOST_MORE: Wanted = Wanted::Most(64.0);

/// `path` has its own targets and goals. Those that need an older build or another command are
/// left out.
pub(super) fn path(report: &Value) -> anyhow::Result<Vec<Row>> {
    let row = |target: &Value| {
        let text = |key: &str| target[key].as_str().unwrap_or_default();
        let wanted = match number(target, "/wanted/least") {
            Ok(least) => Wanted::Least(least),
            Err(_) => Wanted::Most(number(target, "/wanted/most")?),
        };
        let ours = number(target, "/value")?;
        anyhow::Ok(Row::new(text("what"), text("unit"), ours, wanted).with(target))
    };
    let is_part = |target: &&Value| target["over"] != "baseline" && target["command"].is_null();
    let (targets, goals) = (list(report, "targets")?, list(report, "goals")?);
    let all = targets.iter().chain(goals);
    all.filter(is_part).map(row).collect()
}

pub(super) fn fanout(report: &Value) -> anyhow::Result<Vec<Row>> {
    let cells = list(report, "cells")?;
    let mut sizes: Vec<u64> = cells
        .iter()
        .filter_map(|c| c["listeners"].as_u64())
        .collect();
    sizes.sort_unstable();
    sizes.dedup();
    let mut rows = Vec::new();
    for size in sizes {
        let paced = Hosts::new(cells, |c| c["listeners"] == size && !c["rate"].is_null());
        let most = Hosts::new(cells, |c| c["listeners"] == size && c["rate"].is_null());
        let cost = |host, name: &str, wanted| {
            let ours = paced.figure(host, COST)?;
            let what = format!("fan-out to {size}, busy group, {name}");
            anyhow::Ok(Row::new(what, CPU, ours, wanted).with(paced.row(host)?))
        };
        rows.push(
            cost(WEBSOCKET, "WebSocket over TLS", Wanted::MostTimes(0.5))?
                .beside(paced.best(COST, true, false))
                .within(2.0, paced.named("floor, tls", COST)),
        );
        rows.push(
            cost(QUIC, "QUIC", Wanted::MostTimes(1.0))?
                .beside(paced.named(NATS, COST))
                .within(2.0, paced.named("floor, quic", COST)),
        );
        rows.push(
            cost(NO_WINDOW, "WebSocket, no window", Wanted::MostTimes(1.0))?
                .beside(paced.best(COST, true, true)),
        );
        let ours = most.figure(WEBSOCKET, RATE)?;
        // Peers without TLS deliver more, so the target is twice their figure.
        let what = format!("most deliveries to {size}, WebSocket over TLS");
        rows.push(
            Row::new(what, "per second", ours, Wanted::LeastTimes(2.0))
                .beside(most.best(RATE, false, false))
                .over(most.named("floor, tls", RATE))
                .with(most.row(WEBSOCKET)?),
        );
    }
    Ok(rows)
}

pub(super) fn quiet(report: &Value) -> anyhow::Result<Vec<Row>> {
    let hosts = Hosts::new(list(report, "cells")?, |_| true);
    let mut rows = Vec::new();
    for (host, name, floor) in [
        (WEBSOCKET, "WebSocket over TLS", "floor, tls"),
        (QUIC, "QUIC", "floor, quic"),
    ] {
        for (path, unit) in [(COST, CPU), (P99, "ms at p99")] {
            let what = format!("quiet group, {name}");
            rows.push(
                Row::new(
                    what,
                    unit,
                    hosts.figure(host, path)?,
                    Wanted::MostTimes(1.0),
                )
                .beside(hosts.named(NATS, path))
                .over(hosts.named(floor, path)),
            );
        }
    }
    Ok(rows)
}

pub(super) fn slow(report: &Value) -> anyhow::Result<Vec<Row>> {
    let cells = list(report, "cells")?;
    let all = Hosts::new(cells, |cell| cell["slow"] == 0);
    let some = Hosts::new(cells, |cell| cell["slow"] != 0);
    let before = all.figure(WEBSOCKET, P99)?;
    let what = "p99 while a tenth of the listeners reads nothing";
    let row = Row::new(
        what,
        "ms",
        some.figure(WEBSOCKET, P99)?,
        Wanted::MostTimes(1.1),
    );
    let while_all = |figure| Some(("while all read".to_owned(), figure));
    let [all, some] = [all, some].map(|hosts| hosts.figure(WEBSOCKET, "/memory"));
    let more = (some? - all?) / MIB;
    Ok(vec![
        row.beside(while_all(before)),
        Row::new("memory above that", "MiB", more, MOST_MORE),
    ])
}

pub(super) fn connections(report: &Value) -> anyhow::Result<Vec<Row>> {
    let count = number(report, "/connections")?;
    let hosts = list(report, "rows")?;
    let peers = hosts.iter().filter_map(|row| {
        let host = row["host"].as_str()?;
        let is_peer = !host.starts_with("folkmoot") && !host.starts_with("floor");
        is_peer.then(|| Some((host.to_owned(), row["server"].as_f64()? / 1024.0)))?
    });
    let best = peers.min_by(|a, b| a.1.total_cmp(&b.1));
    let hosts = Hosts::new(hosts, |_| true);
    let row = |host, name: &str, most| {
        let ours = hosts.figure(host, "/server")? / 1024.0;
        let what = format!("one of {count} idle connections in 10 groups, {name}");
        let floor = hosts.figure("floor, tcp", "/server").ok();
        let floor = floor.map(|bytes| ("floor, tcp".to_owned(), bytes / 1024.0));
        let row = Row::new(what, "KiB", ours, Wanted::Most(most));
        anyhow::Ok(row.beside(best.clone()).over(floor))
    };
    Ok(vec![
        row(WEBSOCKET, "WebSocket over TLS", 12.0)?,
        row(QUIC, "QUIC", 24.0)?,
    ])
}

pub(super) fn members(report: &Value) -> anyhow::Result<Vec<Row>> {
    let count = number(report, "/members")?;
    let of = |what: &str| format!("{what}, of {count} members");
    let mut rows = vec![
        Row::new(
            of("a member's rows on disk"),
            "bytes",
            number(report, "/disk/rows")?,
            Wanted::Most(100.0),
        ),
        Row::new(
            of("joins into one group"),
            "per second",
            number(report, "/joins/taken")?,
            // The requested rate, less the rounding and the end of the run.
            Wanted::Least(0.99 * 10_000.0),
        ),
    ];
    for page in list(report, "pages")? {
        let what = page["what"].as_str().unwrap_or_default();
        let p99 = number(page, P99)?;
        rows.push(Row::new(of(what), "ms at p99", p99, Wanted::Most(5.0)));
    }
    Ok(rows)
}

pub(super) fn cursors(report: &Value) -> anyhow::Result<Vec<Row>> {
    let mut rows = Vec::new();
    for run in list(report, "rows")? {
        let carrier = run["carrier"].as_str().unwrap_or_default();
        let readers = number(run, "/readers")?;
        let of = format!("of {readers} readers, {carrier}");
        rows.push(Row::new(
            format!("read marks accepted by one edge, {of}"),
            "per second",
            number(run, "/taken")?,
            Wanted::Least(0.99 * 100_000.0),
        ));
        rows.push(Row::new(
            format!("payloads upstream for 1,000 of them, {of}"),
            "",
            number(run, "/payloads_per_thousand")?,
            Wanted::Most(10.0),
        ));
    }
    Ok(rows)
}

pub(super) fn counts(report: &Value) -> anyhow::Result<Vec<Row>> {
    let groups = number(report, "/groups")?;
    let counts = list(report, "rows")?.first().context("no rows")?;
    let what = |what: &str| format!("{what}, of {groups} groups");
    Ok(vec![
        Row::new(
            what("unread counts, server time"),
            "ms",
            number(counts, "/server_ms")?,
            Wanted::Most(5.0),
        ),
        Row::new(
            what("unread counts, round trips"),
            "",
            number(counts, "/round_trips")?,
            Wanted::Most(1.0),
        ),
    ])
}
