//! The Content-Security-Policy of the app: what its page may load, and where it may connect to.

/// The policy names no nodes. An installed app keeps its page together with this header, and has
/// to reach the nodes that join later. Notes need WebAssembly.
pub(super) const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; \
    style-src 'self' 'unsafe-inline'; img-src 'self' blob: data:; font-src 'self'; \
    manifest-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none'; \
    frame-ancestors 'none'; media-src 'self' blob: https:; connect-src 'self' blob: https: wss:";
