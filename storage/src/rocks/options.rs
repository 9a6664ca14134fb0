//! All options of RocksDB.
//!
//! Durability depends on these: writes go to the write-ahead log (WAL) without a sync,
//! and one `flush_wal(true)` makes many of them durable. Never use `unordered_write`,
//! `manual_wal_flush` or writes without the WAL. [`super::synced`] chooses the recovery
//! mode, which drops damaged unsynced writes and rejects damage in what was synced.

use rocksdb::{
    BlockBasedOptions, Cache, ColumnFamilyDescriptor, DBCompressionType, LogLevel, LruCacheOptions,
    Options, ReadOptions, WriteBufferManager,
};

use crate::Table;

const KIB: usize = 1024;
const MIB: usize = 1024 * KIB;

/// The part of a memtable that its Bloom filter takes: about ten bits for each key.
const MEMTABLE_BLOOM: f64 = 0.02;

/// The LZ4 levels: `LZ4_FAST` for new files, `LZ4_DEFAULT` for files that a compaction writes into
/// RocksDB's last level, which has most of the data. A file that is only moved there keeps
/// `LZ4_FAST`.
const LZ4_FAST: i32 = -8;
const LZ4_DEFAULT: i32 = -1;

/// Keys that are read together are often neighbours: with this option, a search in a
/// memtable starts where the previous one ended. The binding has no function for the
/// option, but accepts it by name.
const BATCH_LOOKUP_OPTION: &str = "memtable_batch_lookup_optimization=true";

/// Options that make RocksDB begin a new manifest whenever its set of files changes. Otherwise the
/// manifest keeps the first and last key of deleted files, and some keys contain nicks.
///
/// Each flush and compaction then writes and syncs the list of all files, even on a node that never
/// erases anybody: about 200 bytes for each file, or 3 MB for a terabyte. The Rust binding cannot
/// change these options while the store is open.
const SHORT_MANIFEST: &str =
    "max_manifest_file_size=1;max_manifest_space_amp_pct=0;manifest_preallocation_size=0";

/// The option that makes a memtable remember, for each key prefix of `prefix` bytes, where it last
/// inserted a key, and search from there. Keys with the same prefix are often written in ascending
/// order.
fn in_order(prefix: usize) -> String {
    format!("memtable_insert_with_hint_prefix_extractor=capped:{prefix}")
}

/// The number of shards of the block cache, as a power of two. Few shards, because the
/// filter of a file is a single block of several MiB: if it does not fit into its shard,
/// it is read again for every key.
const CACHE_SHARD_BITS: i32 = 2;

/// The block cache of all tables.
pub(super) fn cache(bytes: usize) -> Cache {
    let mut lru = LruCacheOptions::default();
    lru.set_capacity(bytes);
    lru.set_num_shard_bits(CACHE_SHARD_BITS);
    Cache::new_lru_cache_opts(&lru)
}

/// The options that a node can choose. The defaults suit a small machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RocksOptions {
    /// Size of the block cache of all tables, in bytes. Includes memtables, indexes and
    /// filters.
    pub cache_bytes: usize,
    /// Maximum size of the memtables of all tables, in bytes. Above it, the largest memtable is
    /// flushed to disk.
    pub write_buffer_bytes: usize,
    /// Maximum size of all WAL files, in bytes. Above it, the tables that need the oldest file are
    /// flushed to disk.
    pub wal_bytes: u64,
    /// Number of concurrent flushes and compactions. By default, one for each two cores, from 2 to 16.
    pub background_jobs: i32,
    /// Number of files that stay open.
    pub open_files: i32,
}

impl Default for RocksOptions {
    fn default() -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self {
            cache_bytes: 256 * MIB,
            write_buffer_bytes: 128 * MIB,
            wal_bytes: 128 * MIB as u64,
            background_jobs: (cores / 2).clamp(2, 16) as i32,
            open_files: 1_000,
        }
    }
}

/// The options of one table.
struct Spec {
    table: Table,
    /// Size of a memtable, in bytes.
    write_buffer: usize,
    /// Size of an uncompressed block, in bytes: larger for scans, smaller for reads of
    /// single keys.
    block: usize,
    /// Bits per key of a Bloom filter, for tables in which reads often look for missing
    /// keys. Their memtables get a filter too.
    bloom_bits: Option<f64>,
    /// Compression of blocks. The same on every level, so that files with ascending keys,
    /// such as those of a log, can move to lower levels without being rewritten.
    compression: DBCompressionType,
    /// Numbers of files on the first level at which compaction begins, at which writers are
    /// slowed down, and at which writers wait. `None` keeps RocksDB's defaults.
    first_level: Option<[i32; 3]>,
    /// The length in bytes of a key prefix within which keys are written in ascending order.
    in_order: Option<usize>,
}

const SPECS: [Spec; Table::ALL.len()] = [
    // Applied positions and received snapshots: read back rarely, replaced or deleted soon.
    spec(Table::Raft, 32 * MIB, 16 * KIB, None)
        .short_lived()
        .in_order(5),
    // With many groups, each file spans all keys, so each compaction rewrites the next level.
    spec(Table::Log, 32 * MIB, 16 * KIB, None)
        .in_order(16)
        .compacted_at(8),
    spec(Table::Heads, 8 * MIB, 4 * KIB, Some(10.0)).in_order(16),
    spec(Table::Rows, 16 * MIB, 8 * KIB, Some(10.0)).in_order(33),
    // Reads are rare, and most look for a missing key.
    spec(Table::Dedup, 16 * MIB, 4 * KIB, Some(10.0))
        .in_order(16)
        .compacted_at(16),
    spec(Table::Shards, MIB, 4 * KIB, None),
    spec(Table::Outbox, 4 * MIB, 8 * KIB, None),
    spec(Table::Users, 4 * MIB, 4 * KIB, Some(10.0)),
    spec(Table::Inbox, 4 * MIB, 4 * KIB, Some(10.0)),
    // For each new group, reads look for records that do not exist yet.
    spec(Table::Index, 8 * MIB, 8 * KIB, Some(10.0)),
    // Most users are mentioned nowhere.
    spec(Table::Mentions, 4 * MIB, 4 * KIB, Some(10.0)),
    // Most messages have neither replies nor changes.
    spec(Table::Related, 4 * MIB, 4 * KIB, Some(10.0)),
    // Most reads look for a missing key.
    spec(Table::Gone, 4 * MIB, 4 * KIB, Some(10.0)),
    spec(Table::Node, MIB, 4 * KIB, None),
];

const fn spec(table: Table, write_buffer: usize, block: usize, bloom_bits: Option<f64>) -> Spec {
    Spec {
        table,
        write_buffer,
        block,
        bloom_bits,
        compression: DBCompressionType::Lz4,
        first_level: None,
        in_order: None,
    }
}

impl Spec {
    /// Turns off compression and delays compaction, for data that is deleted too soon to be worth
    /// either.
    const fn short_lived(self) -> Self {
        Self {
            compression: DBCompressionType::None,
            ..self.compacted_at(16)
        }
    }

    /// Starts a compaction at this number of files on the first level. More files mean fewer
    /// compactions, but a read may have to search each file.
    const fn compacted_at(self, files: i32) -> Self {
        Self {
            first_level: Some([files, files + 24, files + 44]),
            ..self
        }
    }

    const fn in_order(self, prefix: usize) -> Self {
        Self {
            in_order: Some(prefix),
            ..self
        }
    }
}

/// Options of the database as a whole.
pub(super) fn database(options: &RocksOptions, cache: &Cache) -> Options {
    let mut db = with(Options::default(), SHORT_MANIFEST);
    db.create_if_missing(true);
    db.create_missing_column_families(true);
    db.set_paranoid_checks(true);
    db.set_max_total_wal_size(options.wal_bytes);
    db.set_max_background_jobs(options.background_jobs);
    db.set_max_open_files(options.open_files);
    // Memtables count against the cache, so that one number limits both. Beyond the limit a
    // flush starts, and writers continue.
    db.set_write_buffer_manager(&WriteBufferManager::new_write_buffer_manager_with_cache(
        options.write_buffer_bytes,
        false,
        cache.clone(),
    ));
    // Spreads the writes of table files over time. The WAL is synced explicitly.
    db.set_bytes_per_sync(MIB as u64);
    // RocksDB's own log. Short, because the node logs its own messages.
    db.set_log_level(LogLevel::Warn);
    db.set_keep_log_file_num(3);
    db.set_max_log_file_size(4 * MIB);
    db.set_stats_dump_period_sec(0);
    db.set_stats_persist_period_sec(0);
    db
}

/// All column families with their options.
pub(super) fn families(cache: &Cache) -> Vec<ColumnFamilyDescriptor> {
    families_of(cache, |_| true)
}

/// The column families of the tables for which `has` returns true.
pub(super) fn families_of(
    cache: &Cache,
    has: impl Fn(Table) -> bool,
) -> Vec<ColumnFamilyDescriptor> {
    SPECS
        .iter()
        .filter(|spec| has(spec.table))
        .map(|spec| ColumnFamilyDescriptor::new(spec.table.name(), family(spec, cache)))
        .collect()
}

/// Adds an option given as text. A RocksDB version that lacks the option stores the same data, a
/// little more slowly.
fn with(mut options: Options, name: &str) -> Options {
    options.get_options_from_string(name).unwrap_or(options)
}

fn family(spec: &Spec, cache: &Cache) -> Options {
    let mut block = BlockBasedOptions::default();
    block.set_block_cache(cache);
    block.set_block_size(spec.block);
    block.set_cache_index_and_filter_blocks(true);
    block.set_cache_index_and_filter_blocks_with_high_priority(true);
    block.set_pin_l0_filter_and_index_blocks_in_cache(true);
    if let Some(bits) = spec.bloom_bits {
        block.set_bloom_filter(bits, false);
        block.set_whole_key_filtering(true);
    }
    let mut family = with(Options::default(), BATCH_LOOKUP_OPTION);
    if let Some(prefix) = spec.in_order {
        family = with(family, &in_order(prefix));
    }
    family.set_block_based_table_factory(&block);
    family.set_write_buffer_size(spec.write_buffer);
    family.set_max_write_buffer_number(3);
    family.set_level_compaction_dynamic_level_bytes(true);
    family.set_compression_type(spec.compression);
    family.set_compression_options(0, LZ4_FAST, 0, 0);
    family.set_bottommost_compression_options(0, LZ4_DEFAULT, 0, 0, true);
    if spec.bloom_bits.is_some() {
        family.set_memtable_whole_key_filtering(true);
        family.set_memtable_prefix_bloom_ratio(MEMTABLE_BLOOM);
    }
    if let Some([begin, slow, wait]) = spec.first_level {
        family.set_level_zero_file_num_compaction_trigger(begin);
        family.set_level_zero_slowdown_writes_trigger(slow);
        family.set_level_zero_stop_writes_trigger(wait);
    }
    family
}

/// Options of every read.
pub(super) fn reads() -> ReadOptions {
    let mut options = ReadOptions::default();
    options.set_verify_checksums(true);
    options
}

#[cfg(test)]
#[test]
fn rocksdb_knows_the_named_options() {
    for name in [BATCH_LOOKUP_OPTION, SHORT_MANIFEST, &in_order(16)] {
        let known = Options::default().get_options_from_string(name);
        assert!(known.is_ok(), "{name}");
    }
}

#[cfg(test)]
#[test]
fn every_table_has_options_once() {
    let tables: Vec<Table> = SPECS.iter().map(|spec| spec.table).collect();
    assert_eq!(tables, Table::ALL);
}
