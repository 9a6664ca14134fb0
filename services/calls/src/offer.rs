//! Checks and cleans an offer before the WebRTC library reads it.

use folkmoot_wire::limits::calls::{OFFER_BYTES, TRACKS};
use folkmoot_wire::{Code, Fault};

/// Maximum number of SDP lines that name a stream or a layer, for each of which the library keeps
/// buffers.
const STREAM_LINES: usize = 256;
const SIMULCAST_LINE_BYTES: usize = 64;

/// An offer that is safe to read.
#[derive(Debug)]
pub struct Offer {
    /// The offer's SDP without ICE candidates, and with our own names for the media streams.
    pub sdp: String,
    /// The media ids (`a=mid`) of the tracks, in their order.
    pub mids: Vec<String>,
    /// The client's ICE password.
    pub password: String,
    pub has_channel: bool,
    /// The media ids of the client's receiving tracks for which it reports when each packet
    /// arrived.
    pub reported_mids: Vec<String>,
}

/// Checks and cleans an SDP offer. Fails with `too_large` if it exceeds a limit.
pub fn clean(text: &str) -> Result<Offer, Fault> {
    let too_large = |what: String| {
        Err(Fault::new(
            Code::TooLarge,
            format!("an offer has at most {what}"),
        ))
    };
    if text.len() > OFFER_BYTES {
        return too_large(format!("{OFFER_BYTES} bytes: offer only Opus and VP8"));
    }
    // The library treats a lone carriage return as the end of a line too.
    let lines: Vec<&str> = text
        .split(['\r', '\n'])
        .filter(|line| !line.is_empty())
        .collect();
    let count = |start: &str| lines.iter().filter(|line| line.starts_with(start)).count();
    let has_channel = count("m=application") > 0;
    if count("m=") > TRACKS + usize::from(has_channel) {
        return too_large(format!("{TRACKS} tracks"));
    }
    let has_many_layers = lines
        .iter()
        .any(|line| line.starts_with("a=simulcast") && line.len() > SIMULCAST_LINE_BYTES);
    if has_many_layers || count("a=ssrc") + count("a=rid") > STREAM_LINES {
        return too_large("four streams, of which one has three layers".into());
    }

    let password = lines
        .iter()
        .find_map(|line| line.strip_prefix("a=ice-pwd:"));
    let mut offer = Offer {
        sdp: String::new(),
        mids: Vec::new(),
        password: password.unwrap_or_default().into(),
        has_channel,
        reported_mids: Vec::new(),
    };
    let (mut voices, mut pictures) = (0, 0);
    for section in lines.chunk_by(|_, next| !next.starts_with("m=")) {
        // Drop the candidates: the forwarder learns addresses only from ICE checks that are signed
        // with the seat's password.
        let dropped = ["a=candidate", "a=end-of-candidates", "a=msid:"];
        for line in section
            .iter()
            .filter(|line| !dropped.iter().any(|start| line.starts_with(start)))
        {
            offer.sdp.extend([line, "\r\n"]);
        }
        let (kind, places) = match section[0].split(' ').next() {
            Some("m=audio") => ("voice", &mut voices),
            Some("m=video") => ("picture", &mut pictures),
            _ => continue,
        };
        let mid = section.iter().find_map(|line| line.strip_prefix("a=mid:"));
        offer.mids.extend(mid.map(String::from));
        if !section
            .iter()
            .any(|line| matches!(*line, "a=sendonly" | "a=inactive"))
        {
            // The answer repeats this stream id, and a browser keeps the tracks of one stream in
            // sync.
            offer.sdp += &format!("a=msid:pair{places} {kind}{places}\r\n");
            *places += 1;
            let has = |word: &str| section.iter().any(|line| line.contains(word));
            if has("transport-wide-cc") && has(" transport-cc") {
                offer.reported_mids.extend(mid.map(String::from));
            }
        }
    }
    Ok(offer)
}

#[cfg(test)]
mod tests;
