//! The Content-Security-Policy of the app: what its page may load, and where it may connect to.

/// The value of the `Content-Security-Policy` header. It lists no node addresses, because an
/// installed app caches its page with this header and must reach nodes that join later. The notes
/// feature needs WebAssembly.
pub(super) const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; \
    style-src 'self' 'unsafe-inline'; img-src 'self' blob: data:; font-src 'self'; \
    manifest-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none'; \
    frame-ancestors 'none'; media-src 'self' blob: https:; connect-src 'self' blob: https: wss:";
