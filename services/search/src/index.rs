//! The tantivy index on disk. It has one document for each message, and one for each group that
//! says how far the group's log is indexed. A commit writes both together, so a crash loses nothing
//! and repeats nothing.

mod conditions;
mod find;
mod folder;
mod writer;

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder};
use std::io::ErrorKind;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use folkmoot_wire::{GroupId, UserId};
use folkmoot_words::INDEX_VERSION;
use tantivy::collector::Count;
use tantivy::directory::error::{LockError, OpenDirectoryError, OpenReadError, OpenWriteError};
use tantivy::index::SegmentId;
use tantivy::query::TermQuery;
use tantivy::schema::{
    BytesOptions, FAST, Field, IndexRecordOption, STORED, Schema, TextFieldIndexing, TextOptions,
    Value,
};
use tantivy::{
    DocAddress, DocSet, IndexReader, IndexSettings, ReloadPolicy, Searcher, TERMINATED,
    TantivyDocument, TantivyError, Term,
};

pub(crate) use find::{Candidates, Searched, SearchedGroups};
use folder::Folder;
pub(crate) use writer::Writer;

const GROUP: &str = "group";
const SEQ: &str = "seq";
const TIME: &str = "time";
/// The tag of the documents that have the progress of a group.
const PROGRESS_TAG: &str = "progress";
/// The seq in the key of a group's progress document. No entry has this seq.
const PROGRESS_SEQ: u64 = 0;

/// How far the log of a group is indexed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Progress {
    /// The index has no entry with this seq or a lower one.
    pub(crate) floor: u64,
    /// The index covers every entry after `floor`, up to and including this seq.
    pub(crate) seq: u64,
    /// The first eight bytes of the chain hash at `seq`. They show whether the log still has the
    /// same history.
    pub(crate) chain: u64,
}

#[derive(Debug, Clone, Copy)]
struct Fields {
    /// The unique key of a document: its group and its seq.
    key: Field,
    group: Field,
    seq: Field,
    time: Field,
    words: Field,
    /// The words of the name under which the sender wrote.
    name: Field,
    /// Tags for the sender, the mentioned users, and the kinds of content in the message.
    tags: Field,
    /// The three numbers of a [`Progress`].
    progress: Field,
}

impl Fields {
    fn with_schema() -> (Self, Schema) {
        // The index stores no positions or frequencies, so nobody can reconstruct a text from it.
        let terms = TextFieldIndexing::default()
            .set_tokenizer("whitespace")
            .set_index_option(IndexRecordOption::Basic)
            .set_fieldnorms(false);
        let terms = TextOptions::default().set_indexing_options(terms);
        let id = BytesOptions::default().set_indexed();
        let mut schema = Schema::builder();
        let fields = Self {
            key: schema.add_bytes_field("key", id.clone()),
            group: schema.add_bytes_field(GROUP, id.set_fast()),
            seq: schema.add_u64_field(SEQ, FAST),
            time: schema.add_u64_field(TIME, FAST),
            // The name has the version, so that an index with other terms has another schema.
            words: schema.add_text_field(&format!("words{INDEX_VERSION}"), terms.clone()),
            name: schema.add_text_field("name", terms.clone()),
            tags: schema.add_text_field("tags", terms),
            progress: schema.add_u64_field("progress", STORED),
        };
        (fields, schema.build())
    }

    fn key_term(&self, group: GroupId, seq: u64) -> Term {
        Term::from_field_bytes(self.key, &key(group, seq))
    }

    fn group_term(&self, group: GroupId) -> Term {
        Term::from_field_bytes(self.group, group.as_bytes())
    }
}

fn key(group: GroupId, seq: u64) -> Vec<u8> {
    [&group.as_bytes()[..], &seq.to_be_bytes()[..]].concat()
}

fn holds_tags(holds: u32) -> impl Iterator<Item = String> {
    let bits = (0..u32::BITS).filter(move |bit| holds & (1 << bit) != 0);
    bits.map(|bit| format!("holds:{bit}"))
}

fn sender_tag(user: UserId) -> String {
    format!("from:{user}")
}

fn mention_tag(user: UserId) -> String {
    format!("mentions:{user}")
}

fn term_query(term: Term) -> TermQuery {
    TermQuery::new(term, IndexRecordOption::Basic)
}

/// Whether an error means that the files are damaged, and not that a resource such as memory or
/// disk space is short at present.
pub(crate) fn is_damage(error: &TantivyError) -> bool {
    /// The error codes for "Too many open files" in the system and in the process. They have no
    /// `ErrorKind`.
    const TOO_MANY_FILES: [Option<i32>; 2] = [Some(23), Some(24)];
    let cause = match error {
        TantivyError::LockFailure(LockError::LockBusy, _) => return false,
        TantivyError::IoError(io_error)
        | TantivyError::LockFailure(LockError::IoError(io_error), _)
        | TantivyError::OpenDirectoryError(OpenDirectoryError::IoError { io_error, .. })
        | TantivyError::OpenReadError(OpenReadError::IoError { io_error, .. })
        | TantivyError::OpenWriteError(OpenWriteError::IoError { io_error, .. }) => io_error,
        _ => return true,
    };
    let is_shortage = matches!(
        cause.kind(),
        ErrorKind::OutOfMemory
            | ErrorKind::StorageFull
            | ErrorKind::QuotaExceeded
            | ErrorKind::ReadOnlyFilesystem
            | ErrorKind::WouldBlock
    );
    !is_shortage && !TOO_MANY_FILES.contains(&cause.raw_os_error())
}

/// An index in a folder. Readers see what the last commit has.
pub(crate) struct Index {
    path: PathBuf,
    folder: Folder,
    files: tantivy::Index,
    reader: IndexReader,
    fields: Fields,
}

impl Index {
    /// Opens the index in a folder. If the folder does not exist, creates it with an empty index.
    pub(crate) fn open(path: &Path) -> tantivy::Result<Self> {
        let (fields, schema) = Fields::with_schema();
        let exists = path.try_exists()?;
        DirBuilder::new().recursive(true).mode(0o700).create(path)?;
        let folder = Folder::open(path, folder::IN_MEMORY)?;
        let files = if exists {
            tantivy::Index::open(folder.clone())?
        } else {
            let settings = IndexSettings {
                docstore_compress_dedicated_thread: false,
                ..IndexSettings::default()
            };
            tantivy::Index::create(folder.clone(), schema.clone(), settings)?
        };
        if files.schema() != schema {
            let why = "another version has written the index".to_owned();
            return Err(TantivyError::SchemaError(why));
        }
        let reader = files.reader_builder().reload_policy(ReloadPolicy::Manual);
        Ok(Self {
            path: path.to_owned(),
            folder,
            reader: reader.try_into()?,
            files,
            fields,
        })
    }

    /// Whether a file is unreadable, or its checksum is wrong. Reads all files.
    pub(crate) fn has_damaged_files(&self) -> tantivy::Result<bool> {
        if let Err(error) = self.folder.check_mapped().map_err(TantivyError::from) {
            return if is_damage(&error) {
                Ok(true)
            } else {
                Err(error)
            };
        }
        Ok(!self.files.validate_checksum()?.is_empty())
    }

    /// Lets readers see the last commit, and frees the files that merges have replaced.
    pub(crate) fn reload(&self) -> tantivy::Result<()> {
        self.reader.reload()
    }

    /// The size of the files, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes_of("")
    }

    /// The size of the files of a segment, in bytes.
    pub(crate) fn segment_bytes(&self, segment: SegmentId) -> u64 {
        self.bytes_of(&segment.uuid_string())
    }

    fn bytes_of(&self, prefix: &str) -> u64 {
        let files = fs::read_dir(&self.path).into_iter().flatten().flatten();
        let files = files.filter(|file| file.file_name().to_string_lossy().starts_with(prefix));
        let sizes = files.filter_map(|file| file.metadata().ok());
        sizes.map(|metadata| metadata.len()).sum()
    }

    /// Number of messages in the last commit.
    pub(crate) fn messages(&self) -> tantivy::Result<u64> {
        let searcher = self.reader.searcher();
        let groups = term_query(Term::from_field_text(self.fields.tags, PROGRESS_TAG));
        let groups = searcher.search(&groups, &Count)? as u64;
        Ok(searcher.num_docs().saturating_sub(groups))
    }

    /// Returns all indexed groups. The result may also include groups that were deleted from the
    /// index.
    pub(crate) fn groups(&self) -> tantivy::Result<BTreeSet<GroupId>> {
        let mut groups = BTreeSet::new();
        for segment in self.reader.searcher().segment_readers() {
            let inverted = segment.inverted_index(self.fields.group)?;
            let mut terms = inverted.terms().stream()?;
            while terms.advance() {
                groups.extend(GroupId::from_slice(terms.key()).ok());
            }
        }
        Ok(groups)
    }

    pub(crate) fn progress(&self, group: GroupId) -> tantivy::Result<Option<Progress>> {
        let searcher = self.reader.searcher();
        let Some(address) = self.progress_address(&searcher, group)? else {
            return Ok(None);
        };
        let document: TantivyDocument = searcher.doc(address)?;
        let numbers = document.get_all(self.fields.progress);
        let numbers: Vec<u64> = numbers.filter_map(|value| value.as_u64()).collect();
        match numbers[..] {
            [floor, seq, chain] => Ok(Some(Progress { floor, seq, chain })),
            _ => Err(TantivyError::InternalError(format!(
                "the progress of the group {group} is unreadable"
            ))),
        }
    }

    fn progress_address(
        &self,
        searcher: &Searcher,
        group: GroupId,
    ) -> tantivy::Result<Option<DocAddress>> {
        let term = self.fields.key_term(group, PROGRESS_SEQ);
        for (number, segment) in (0..).zip(searcher.segment_readers()) {
            let inverted = segment.inverted_index(self.fields.key)?;
            let Some(mut documents) = inverted.read_postings(&term, IndexRecordOption::Basic)?
            else {
                continue;
            };
            while documents.doc() != TERMINATED {
                if !segment.is_deleted(documents.doc()) {
                    return Ok(Some(DocAddress::new(number, documents.doc())));
                }
                documents.advance();
            }
        }
        Ok(None)
    }
}
