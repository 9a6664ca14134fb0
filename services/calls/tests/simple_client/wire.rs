//! The simple client's way to the forwarder: UDP, or TURN over TCP.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpStream, UdpSocket};
use std::time::{Duration, Instant};

use folkmoot_wire::proto::CallSeat;

use crate::stun::{self, Draft, Message};

const CHANNEL: u16 = 0x4000;

/// A client of TURN that has an allocation.
pub struct Turn {
    stream: TcpStream,
    unread: Vec<u8>,
    user: String,
    nonce: Vec<u8>,
    key: ring::hmac::Key,
}

impl Turn {
    /// Returns the relayed address too.
    pub fn allocate(stream: TcpStream, seat: &CallSeat) -> io::Result<(Self, SocketAddr)> {
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(Duration::from_secs(30)))?;
        let key = stun::relay_key(&seat.relay_user, &seat.relay_password);
        let mut turn = Self {
            stream,
            unread: Vec::new(),
            user: seat.relay_user.clone(),
            nonce: Vec::new(),
            key,
        };
        let request = || Draft::new(stun::ALLOCATE).with(stun::REQUESTED_TRANSPORT, &stun::UDP);
        turn.stream.write_all(&request().finish())?;
        let challenge = turn.read()?;
        turn.nonce = Message::parse(&challenge)
            .and_then(|answer| answer.get(stun::NONCE))
            .ok_or(ErrorKind::InvalidData)?
            .to_vec();
        let answer = turn.ask(request())?;
        let relayed = Message::parse(&answer)
            .and_then(|answer| answer.addresses(stun::RELAYED_ADDRESS).next()?);
        Ok((turn, relayed.ok_or(ErrorKind::InvalidData)?))
    }

    /// Signs a request, and returns the answer. A refusal is an error with its code.
    pub fn ask(&mut self, request: Draft) -> io::Result<Vec<u8>> {
        let request = request
            .with(stun::USERNAME, self.user.as_bytes())
            .with(stun::REALM, stun::OUR_REALM.as_bytes());
        self.stream.write_all(
            &request
                .with(stun::NONCE, &self.nonce)
                .signed(&self.key)
                .finish(),
        )?;
        let answer = self.read()?;
        match Message::parse(&answer)
            .ok_or(ErrorKind::InvalidData)?
            .get(stun::ERROR_CODE)
        {
            Some([_, _, class, number, ..]) => Err(io::Error::other(format!(
                "the relay refused with {class}{number:02}"
            ))),
            _ => Ok(answer),
        }
    }

    pub fn bind(&mut self, peer: SocketAddr) -> io::Result<()> {
        let channel = (u32::from(CHANNEL) << 16).to_be_bytes();
        let request = Draft::new(stun::CHANNEL_BIND).with(stun::CHANNEL_NUMBER, &channel);
        self.ask(request.with_address(stun::PEER_ADDRESS, peer))
            .map(drop)
    }

    fn read(&mut self) -> io::Result<Vec<u8>> {
        loop {
            if let Some(length) =
                stun::frame_length(&self.unread).filter(|length| *length <= self.unread.len())
            {
                return Ok(self.unread.drain(..length).collect());
            }
            let mut buffer = [0; 4_096];
            match self.stream.read(&mut buffer)? {
                0 => return Err(ErrorKind::UnexpectedEof.into()),
                length => self.unread.extend(&buffer[..length]),
            }
        }
    }
}

enum Socket {
    Udp(UdpSocket),
    Relay(Box<Turn>),
}

pub struct Wire {
    socket: Socket,
    pub local: SocketAddr,
    pub forwarder: SocketAddr,
}

impl Wire {
    pub fn udp(forwarder: SocketAddr) -> io::Result<Self> {
        let socket = if forwarder.is_ipv4() {
            UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0))
        } else {
            UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0))
        }?;
        socket.connect(forwarder)?;
        Ok(Self {
            local: socket.local_addr()?,
            socket: Socket::Udp(socket),
            forwarder,
        })
    }

    pub fn relay(stream: TcpStream, seat: &CallSeat, forwarder: SocketAddr) -> io::Result<Self> {
        let (mut turn, local) = Turn::allocate(stream, seat)?;
        turn.bind(forwarder)?;
        Ok(Self {
            socket: Socket::Relay(Box::new(turn)),
            local,
            forwarder,
        })
    }

    pub fn send(&mut self, packet: &[u8]) -> io::Result<()> {
        match &mut self.socket {
            Socket::Udp(socket) => socket.send(packet).map(drop),
            Socket::Relay(turn) => turn.stream.write_all(&stun::channel_frame(CHANNEL, packet)),
        }
    }

    /// `None` if nothing has come by that time.
    pub fn receive(&mut self, until: Instant) -> io::Result<Option<Vec<u8>>> {
        let time = Some(
            until
                .saturating_duration_since(Instant::now())
                .max(Duration::from_millis(1)),
        );
        let packet = match &mut self.socket {
            Socket::Udp(socket) => {
                socket.set_read_timeout(time)?;
                let mut buffer = [0; 2_048];
                socket
                    .recv(&mut buffer)
                    .map(|length| Some(buffer[..length].to_vec()))
            }
            Socket::Relay(turn) => {
                turn.stream.set_read_timeout(time)?;
                turn.read()
                    .map(|frame| stun::channel_data(&frame).map(|(_, data)| data.to_vec()))
            }
        };
        match packet {
            Err(error)
                if matches!(
                    error.kind(),
                    ErrorKind::WouldBlock | ErrorKind::TimedOut | ErrorKind::Interrupted
                ) =>
            {
                Ok(None)
            }
            packet => packet,
        }
    }
}
