//! Packets and layers in the form in which they travel between nodes.

use std::time::{Duration, UNIX_EPOCH};

use folkmoot_wire::proto::{CallLayer, CallPacket};

use crate::media::{LAYERS, Numbers, Packet, Source, Track};

pub fn layer_to_wire(source: Source, layer: usize) -> CallLayer {
    CallLayer {
        seat: source.seat,
        track: source.track as u32,
        layer: layer as u32,
    }
}

/// Decodes a source and its layer. `None` if this version does not know the track or the layer.
pub fn layer_from_wire(layer: CallLayer) -> Option<(Source, usize)> {
    let source = Source {
        seat: layer.seat,
        track: *Track::ALL.get(layer.track as usize)?,
    };
    let layer = layer.layer as usize;
    (layer < LAYERS).then_some((source, layer))
}

pub fn packet_to_wire(source: Source, packet: &Packet) -> CallPacket {
    let recorded = packet
        .recorded
        .and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    CallPacket {
        source: Some(layer_to_wire(source, packet.layer)),
        ssrc: packet.ssrc,
        seq: packet.numbers.seq,
        time: packet.numbers.time,
        picture: packet.numbers.picture.map(u32::from),
        base_picture: packet.numbers.base_picture.map(u32::from),
        marker: packet.marker,
        is_start: packet.is_start,
        height: packet.height,
        level: packet.level.map(i32::from),
        rotation: packet.rotation.map(u32::from),
        recorded_us: recorded.map(|time| time.as_micros() as u64),
        payload: bytes::Bytes::from_owner(packet.payload.clone()),
    }
}

/// Decodes a packet from another node, and returns it with the number of its seat.
pub fn packet_from_wire(packet: &CallPacket) -> Option<(u64, Packet)> {
    let (source, layer) = layer_from_wire(packet.source?)?;
    let recorded = packet.recorded_us.map(Duration::from_micros);
    let packet = Packet {
        track: source.track,
        layer,
        ssrc: packet.ssrc,
        numbers: Numbers {
            seq: packet.seq,
            time: packet.time,
            picture: packet.picture.map(|number| number as u16),
            base_picture: packet.base_picture.map(|number| number as u8),
        },
        marker: packet.marker,
        is_start: packet.is_start,
        height: packet.height,
        level: packet.level.map(|level| level as i8),
        rotation: packet.rotation.map(|turns| turns as u8),
        recorded: recorded.and_then(|time| UNIX_EPOCH.checked_add(time)),
        payload: packet.payload[..].into(),
    };
    Some((source.seat, packet))
}
