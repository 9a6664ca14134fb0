//! All systems that can be measured with many connections.

use anyhow::bail;
use clap::ValueEnum;

use super::bun::Bun;
use super::nats::Nats;
use super::redis::Redis;
use super::{Floor, Folkmoot, Host, Over};
use crate::flags::{Common, NatsAt, RedisAt};

/// A system.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Which {
    Websocket,
    WebsocketNoWindow,
    Quic,
    Redis,
    RedisTls,
    Nats,
    NatsTls,
    Bun,
    FloorTcp,
    FloorTls,
    FloorQuic,
}

/// Flags: which systems to measure, and where their programs are.
#[derive(Debug, clap::Args)]
pub(crate) struct Hosts {
    /// Measure only these
    #[arg(long, value_delimiter = ',', value_name = "HOSTS")]
    only: Vec<Which>,
    #[command(flatten)]
    nats: NatsAt,
    #[command(flatten)]
    redis: RedisAt,
}

impl Hosts {
    /// Folkmoot and NATS.
    pub(crate) fn with_nats(nats: NatsAt) -> Self {
        Self {
            only: vec![Which::Websocket, Which::Quic, Which::Nats],
            nats,
            redis: RedisAt::default(),
        }
    }

    /// The selected systems, among `all` that a measurement supports.
    fn wanted(&self, all: &[Which]) -> anyhow::Result<Vec<Which>> {
        if let Some(other) = self.only.iter().find(|which| !all.contains(which)) {
            let name = |which: &Which| {
                let value = which.to_possible_value();
                value.map_or_else(String::new, |value| value.get_name().to_owned())
            };
            let names: Vec<String> = all.iter().map(name).collect();
            bail!(
                "this benchmark cannot measure {}; choose from {}",
                name(other),
                names.join(", ")
            );
        }
        let wanted = |which: &&Which| self.only.is_empty() || self.only.contains(which);
        Ok(all.iter().filter(wanted).copied().collect())
    }

    /// The selected systems that send messages to many listeners.
    pub(crate) fn hosts(
        &self,
        common: &Common,
        all: &[Which],
    ) -> anyhow::Result<Vec<Box<dyn Host>>> {
        let wanted = self.wanted(all)?;
        Ok(wanted.into_iter().map(|it| self.host(common, it)).collect())
    }

    fn host(&self, common: &Common, which: Which) -> Box<dyn Host> {
        let program = || common.folkmoot.clone();
        match which {
            Which::Websocket => Box::new(Folkmoot::new(program(), Over::WebSocket, true)),
            Which::WebsocketNoWindow => Box::new(Folkmoot::new(program(), Over::WebSocket, false)),
            Which::Quic => Box::new(Folkmoot::new(program(), Over::Quic, true)),
            Which::Redis | Which::RedisTls => {
                let program = self.redis.redis_server.clone();
                Box::new(Redis::new(program, which == Which::RedisTls))
            }
            Which::Nats | Which::NatsTls => {
                let program = self.nats.nats_server.clone();
                Box::new(Nats::new(program, which == Which::NatsTls))
            }
            Which::Bun => Box::new(Bun),
            Which::FloorTcp => Box::new(Floor::Tcp),
            Which::FloorTls => Box::new(Floor::Tls),
            Which::FloorQuic => Box::new(Floor::Quic),
        }
    }
}
