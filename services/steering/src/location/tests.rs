use std::assert_matches;

use super::*;

const FRANKFURT: &str = "50.11,8.68";
const SYDNEY: &str = "-33.87,151.21";
const NEW_YORK: &str = "40.71,-74.01";

fn place(text: &str) -> Location {
    text.parse().unwrap()
}

#[test]
fn distances_match_the_globe() {
    for (from, to, kilometres) in [
        (FRANKFURT, NEW_YORK, 6_200.0),
        (FRANKFURT, SYDNEY, 16_480.0),
        // Over the date line.
        ("-17.7,178.0", "-13.8,-172.0", 1_150.0),
        (SYDNEY, SYDNEY, 0.0),
        ("90,0", "-90,77", 20_015.0),
    ] {
        let found = place(from).kilometres(place(to));
        assert!((found - kilometres).abs() < 60.0, "{from} to {to}: {found}");
        assert!((found - place(to).kilometres(place(from))).abs() < 1e-6);
    }
}

#[test]
fn only_coordinates_are_a_location() {
    assert_eq!(place(" 50.11 , 8.68 "), place(FRANKFURT));
    assert_eq!(place(&place(SYDNEY).to_string()), place(SYDNEY));
    for wrong in [
        "",
        "Frankfurt",
        "50.11",
        "91,0",
        "0,181",
        "NaN,0",
        "1,2,3",
        "inf,0",
    ] {
        assert_eq!(wrong.parse::<Location>(), Err(LocationError), "{wrong}");
    }
}

/// Writes a small database: each /8 network of IPv4 with its coordinates.
struct Writer {
    kind: &'static str,
    places: Vec<(u8, f64, f64)>,
}

impl Writer {
    fn text(text: &str) -> Vec<u8> {
        assert!(text.len() < 29);
        [&[0x40 | text.len() as u8], text.as_bytes()].concat()
    }

    fn map(fields: &[(&str, Vec<u8>)]) -> Vec<u8> {
        let mut bytes = vec![0xe0 | fields.len() as u8];
        for (name, value) in fields {
            bytes.extend(Self::text(name));
            bytes.extend(value);
        }
        bytes
    }

    fn double(value: f64) -> Vec<u8> {
        [&[0x68][..], &value.to_be_bytes()].concat()
    }

    fn short(value: u16) -> Vec<u8> {
        [&[0xa2][..], &value.to_be_bytes()].concat()
    }

    fn long(value: u64) -> Vec<u8> {
        [&[0x08, 0x02][..], &value.to_be_bytes()].concat()
    }

    fn number(value: u32) -> Vec<u8> {
        [&[0xc4][..], &value.to_be_bytes()].concat()
    }

    fn write(&self) -> Vec<u8> {
        let mut data = Vec::new();
        let mut starts = Vec::new();
        for (_, latitude, longitude) in &self.places {
            starts.push(data.len() as u32);
            let location = [
                ("latitude", Self::double(*latitude)),
                ("longitude", Self::double(*longitude)),
            ];
            data.extend(Self::map(&[("location", Self::map(&location))]));
        }
        // A node has one record for each value of the next bit: a node, nothing, or data.
        const NOTHING: u32 = u32::MAX;
        let mut nodes = vec![[NOTHING; 2]];
        let mut ends = Vec::new();
        for (number, (first_byte, ..)) in self.places.iter().enumerate() {
            let mut at = 0;
            for bit in (0..8).rev() {
                let side = usize::from(first_byte >> bit & 1);
                if bit == 0 {
                    ends.push((at, side, starts[number]));
                } else if nodes[at][side] == NOTHING {
                    nodes.push([NOTHING; 2]);
                    nodes[at][side] = nodes.len() as u32 - 1;
                    at = nodes.len() - 1;
                } else {
                    at = nodes[at][side] as usize;
                }
            }
        }
        let count = nodes.len() as u32;
        for record in nodes.iter_mut().flatten() {
            if *record == NOTHING {
                *record = count;
            }
        }
        for (at, side, start) in ends {
            nodes[at][side] = count + 16 + start;
        }
        let tree = nodes
            .iter()
            .flatten()
            .flat_map(|record| record.to_be_bytes());
        let mut bytes: Vec<u8> = tree.collect();
        bytes.extend([0; 16]);
        bytes.extend(data);
        bytes.extend(b"\xab\xcd\xefMaxMind.com");
        let strings = [&[0x01, 0x04][..], &Self::text("en")].concat();
        bytes.extend(Self::map(&[
            ("node_count", Self::number(count)),
            ("record_size", Self::short(32)),
            ("ip_version", Self::short(4)),
            ("database_type", Self::text(self.kind)),
            ("languages", strings),
            ("binary_format_major_version", Self::short(2)),
            ("binary_format_minor_version", Self::short(0)),
            ("build_epoch", Self::long(1_700_000_000)),
            ("description", Self::map(&[("en", Self::text("test"))])),
        ]));
        bytes
    }
}

#[test]
fn a_database_tells_where_a_network_is() {
    let written = Writer {
        kind: "Test-City",
        places: vec![(198, 50.11, 8.68), (203, -33.87, 151.21)],
    };
    let database = Database::open(written.write()).unwrap();
    let find = |address: &str| database.find(address.parse().unwrap());
    assert_eq!(find("198.51.100.7"), Some(place(FRANKFURT)));
    assert_eq!(find("203.0.113.9"), Some(place(SYDNEY)));
    assert_eq!(find("192.0.2.1"), None);
    assert_eq!(find("2001:db8::1"), None);
}

#[test]
fn other_files_are_refused() {
    let owners = Writer {
        kind: "Test-ASN",
        places: vec![(198, 50.11, 8.68)],
    };
    let error = Database::open(owners.write()).unwrap_err();
    assert_matches!(error, DatabaseError::Kind(kind) if kind == "Test-ASN");
    let good = Writer {
        kind: "Test-City",
        ..owners
    };
    let good = good.write();
    assert!(Database::open(good.clone()).is_ok());
    for damaged in [
        Vec::new(),
        good[..good.len() / 2].to_vec(),
        good[9..].to_vec(),
    ] {
        let error = Database::open(damaged).unwrap_err();
        assert_matches!(error, DatabaseError::Damaged(_), "{error}");
    }
}

#[test]
fn a_new_database_changes_the_choice() {
    use folkmoot_wire::{NodeId, RegionId};

    use crate::{Directory, Edge, Host, Load, Steering};

    let with_client_at = |latitude, longitude| {
        let written = Writer {
            kind: "Test-City",
            places: vec![(198, latitude, longitude)],
        };
        Database::open(written.write()).unwrap()
    };
    let edge = |number: u8, location| Edge {
        node: NodeId(number.into()),
        region: RegionId(number.into()),
        location: Some(place(location)),
        load: Load::default(),
    };
    let steering = Steering::default();
    steering.replace_database(with_client_at(50.11, 8.68));
    steering.update(Directory {
        edges: vec![edge(1, FRANKFURT), edge(2, SYDNEY)],
        hosts: vec![Host::default(); 2],
        here: None,
    });
    let nearest = || -> Vec<u32> {
        let chosen = steering.choose("198.51.100.7".parse().unwrap(), None, 1, 7);
        chosen.iter().map(|(edge, ..)| edge.node.0).collect()
    };
    assert_eq!(nearest(), [1]);
    steering.replace_database(with_client_at(-33.87, 151.21));
    assert_eq!(nearest(), [2]);
}
