//! Checks for the processor instructions that this build needs.

/// Whether RocksDB was compiled with hardware checksums. `make` does that and sets the variable for
/// Cargo; a plain `cargo build` on another machine does neither.
const HARDWARE_CHECKSUMS: bool = option_env!("ROCKSDB_HARDWARE_CHECKSUMS").is_some();

/// Returns the first instruction set that this build needs and this processor lacks, if any.
#[must_use]
pub fn missing() -> Option<&'static str> {
    if !HARDWARE_CHECKSUMS {
        return None;
    }
    #[cfg(target_arch = "x86_64")]
    {
        if !std::arch::is_x86_feature_detected!("sse4.2") {
            return Some("SSE 4.2");
        }
        if !std::arch::is_x86_feature_detected!("pclmulqdq") {
            return Some("PCLMULQDQ");
        }
    }
    #[cfg(target_arch = "aarch64")]
    {
        if !std::arch::is_aarch64_feature_detected!("crc") {
            return Some("CRC32");
        }
        if !std::arch::is_aarch64_feature_detected!("pmull") {
            return Some("PMULL");
        }
    }
    None
}
