//! Places on Earth, and the database that tells where a network is.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use maxminddb::{MaxMindDbError, Reader, path};

/// Mean radius of the Earth, in kilometres.
const EARTH_RADIUS: f64 = 6_371.0;
/// The distance, in kilometres, that adds one millisecond to a round trip. Light in fibre manages
/// 100, but cables make detours.
const KILOMETRES_PER_MS: f64 = 60.0;

/// A place on Earth.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Location {
    latitude: f64,
    longitude: f64,
}

/// The text does not name a place.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a location is a latitude and a longitude in degrees, such as `50.11,8.68`")]
pub struct LocationError;

impl Location {
    /// The place with these coordinates, in degrees; `None` if there is no such place.
    #[must_use]
    pub fn new(latitude: f64, longitude: f64) -> Option<Self> {
        let exists = latitude.abs() <= 90.0 && longitude.abs() <= 180.0;
        exists.then_some(Self {
            latitude,
            longitude,
        })
    }

    /// Latitude and longitude, in degrees.
    #[must_use]
    pub fn degrees(self) -> (f64, f64) {
        (self.latitude, self.longitude)
    }

    /// The estimated round trip to another place, in milliseconds.
    #[must_use]
    pub fn round_trip_ms(self, to: Self) -> f64 {
        self.kilometres(to) / KILOMETRES_PER_MS
    }

    /// The length of the shortest way over the surface (haversine formula).
    fn kilometres(self, to: Self) -> f64 {
        let [a, b] = [self.latitude.to_radians(), to.latitude.to_radians()];
        let north = ((b - a) / 2.0).sin();
        let east = ((to.longitude - self.longitude).to_radians() / 2.0).sin();
        let half_chord = north * north + a.cos() * b.cos() * east * east;
        2.0 * EARTH_RADIUS * half_chord.clamp(0.0, 1.0).sqrt().asin()
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{},{}", self.latitude, self.longitude)
    }
}

impl FromStr for Location {
    type Err = LocationError;

    fn from_str(text: &str) -> Result<Self, LocationError> {
        let (latitude, longitude) = text.split_once(',').ok_or(LocationError)?;
        let degrees = |text: &str| text.trim().parse().map_err(|_| LocationError);
        Self::new(degrees(latitude)?, degrees(longitude)?).ok_or(LocationError)
    }
}

/// A MaxMind database with the places of networks, such as GeoLite2 City.
pub struct Database(Reader<Vec<u8>>);

/// A file is not a database of places.
#[derive(Debug, thiserror::Error)]
pub enum DatabaseError {
    /// It is damaged, or has another format.
    #[error("not a MaxMind database, or a damaged one")]
    Damaged(#[from] MaxMindDbError),
    /// It has other data, for example the owners of networks.
    #[error("the database {0:?} has no places: use one of the kind City")]
    Kind(String),
}

impl Database {
    /// Checks and opens a database that was read from a file.
    ///
    /// # Errors
    /// When the bytes are damaged or have no places.
    pub fn open(bytes: Vec<u8>) -> Result<Self, DatabaseError> {
        let reader = Reader::from_source(bytes)?;
        let kind = &reader.metadata().database_type;
        if !["City", "Enterprise", "Insights", "Location"]
            .iter()
            .any(|with_places| kind.contains(with_places))
        {
            return Err(DatabaseError::Kind(kind.clone()));
        }
        reader.verify()?;
        Ok(Self(reader))
    }

    /// Where an address probably is; `None`: unknown.
    #[must_use]
    pub fn find(&self, address: IpAddr) -> Option<Location> {
        let found = self.0.lookup(address).ok()?;
        let degrees = |name| found.decode_path(&path!["location", name]).ok().flatten();
        Location::new(degrees("latitude")?, degrees("longitude")?)
    }
}

impl fmt::Debug for Database {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Database")
            .field(&self.0.metadata().database_type)
            .finish()
    }
}

#[cfg(test)]
mod tests;
