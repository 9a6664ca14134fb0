//! How busy an edge is. Each node publishes this by gossip.

use std::fmt;
use std::str::FromStr;

/// How busy an edge is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Load {
    /// Open sessions of clients.
    pub sessions: u32,
    /// Maximum number of sessions; 0: unknown.
    pub sessions_max: u32,
    /// Processor time in use, in percent of all cores.
    pub cpu_percent: u8,
    /// Free space on the disk with the data folder, in percent; `None`: unknown.
    pub disk_free_percent: Option<u8>,
    /// The node sends its clients to other nodes.
    pub is_draining: bool,
}

/// A load that another node published is not readable.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the load {0:?} is not readable")]
pub struct LoadError(String);

impl Load {
    /// The part of the edge's capacity that is in use, in percent: of its sessions or of its
    /// processors, whichever is higher.
    #[must_use]
    pub fn used_percent(&self) -> u32 {
        let sessions = u64::from(self.sessions) * 100;
        let sessions = sessions.checked_div(self.sessions_max.into()).unwrap_or(0);
        let sessions = u32::try_from(sessions).unwrap_or(u32::MAX);
        sessions.max(self.cpu_percent.into())
    }
}

/// Writes the fields as `name=value`. A reader ignores names that it does not know.
impl fmt::Display for Load {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "sessions={} max={} cpu={}",
            self.sessions, self.sessions_max, self.cpu_percent
        )?;
        if let Some(free) = self.disk_free_percent {
            write!(f, " disk={free}")?;
        }
        if self.is_draining {
            write!(f, " draining=1")?;
        }
        Ok(())
    }
}

impl FromStr for Load {
    type Err = LoadError;

    fn from_str(text: &str) -> Result<Self, LoadError> {
        let wrong = || LoadError(text.chars().take(100).collect());
        let mut load = Self::default();
        for field in text.split_ascii_whitespace() {
            let (name, value) = field.split_once('=').ok_or_else(wrong)?;
            let number: u32 = value.parse().map_err(|_| wrong())?;
            let percent = u8::try_from(number.min(100)).unwrap_or(100);
            match name {
                "sessions" => load.sessions = number,
                "max" => load.sessions_max = number,
                "cpu" => load.cpu_percent = percent,
                "disk" => load.disk_free_percent = Some(percent),
                "draining" => load.is_draining = number != 0,
                _ => {}
            }
        }
        Ok(load)
    }
}

#[cfg(test)]
mod tests;
