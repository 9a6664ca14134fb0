//! Changes an index.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Bound, RangeInclusive};
use std::sync::Arc;

use folkmoot_wire::words::search_form;
use folkmoot_wire::{GroupId, UserId};
use folkmoot_words::Text;
use tantivy::index::{SegmentId, SegmentMeta};
use tantivy::indexer::{DefaultMergePolicy, IndexWriterOptions, MergePolicy, NoMergePolicy};
use tantivy::query::RangeQuery;
use tantivy::{FutureResult, IndexWriter, TantivyDocument};

use super::{
    Index, PROGRESS_SEQ, PROGRESS_TAG, Progress, SEQ, holds_tags, key, mention_tag, sender_tag,
};
use crate::document::Document;

/// Memory for the segment that is being written, in bytes. This is the least that tantivy accepts:
/// it clears a table in proportion to this size for each commit, however few documents that has.
const SEGMENT_MEMORY: usize = 15_000_000;
/// Number of bytes of uncommitted terms beyond which a commit is due. Tantivy's own queue limits
/// only the number of documents.
const PENDING_BYTES: usize = 16_000_000;
/// Number of uncommitted documents that are worth a commit of their own. A search would have to
/// wait too long for the commit of many more.
const MANY_DOCUMENTS: usize = 10_000;

/// A rewrite of a segment that runs in the background.
pub(crate) type Rewrite = FutureResult<Option<SegmentMeta>>;

/// The only writer of an index. Its threads start with the first change.
pub(crate) struct Writer {
    pub(crate) index: Arc<Index>,
    writer: Option<IndexWriter>,
    /// The changes of groups' progress that are not yet committed. `None`: the group was deleted.
    progress: BTreeMap<GroupId, Option<Progress>>,
    pending_bytes: usize,
    pending_messages: usize,
    has_changes: bool,
    /// Whether tantivy's automatic merges are off because disk space is short.
    is_paused: bool,
}

impl Writer {
    pub(crate) fn new(index: Arc<Index>) -> Self {
        Self {
            index,
            writer: None,
            progress: BTreeMap::new(),
            pending_bytes: 0,
            pending_messages: 0,
            has_changes: false,
            is_paused: false,
        }
    }

    fn open(&mut self) -> tantivy::Result<&mut IndexWriter> {
        let writer = match self.writer.take() {
            Some(writer) => writer,
            None => {
                let options = IndexWriterOptions::builder()
                    .memory_budget_per_thread(SEGMENT_MEMORY)
                    // The second thread merges small segments while the first is busy with a large
                    // merge.
                    .num_merge_threads(2);
                let writer: IndexWriter = self.index.files.writer_with_options(options.build())?;
                writer.set_merge_policy(self.merge_policy());
                writer
            }
        };
        Ok(self.writer.insert(writer))
    }

    fn merge_policy(&self) -> Box<dyn MergePolicy> {
        match self.is_paused {
            true => Box::new(NoMergePolicy),
            false => Box::new(DefaultMergePolicy::default()),
        }
    }

    pub(crate) fn set_paused(&mut self, is_paused: bool) {
        if std::mem::replace(&mut self.is_paused, is_paused) != is_paused
            && let Some(writer) = &self.writer
        {
            writer.set_merge_policy(self.merge_policy());
        }
    }

    /// Returns tantivy's writer, and notes that there is something to commit.
    fn change(&mut self) -> tantivy::Result<&mut IndexWriter> {
        self.has_changes = true;
        self.open()
    }

    pub(crate) fn progress(&self, group: GroupId) -> tantivy::Result<Option<Progress>> {
        match self.progress.get(&group) {
            Some(progress) => Ok(*progress),
            None => self.index.progress(group),
        }
    }

    pub(crate) fn set_progress(&mut self, group: GroupId, progress: Progress) {
        self.progress.insert(group, Some(progress));
    }

    pub(crate) fn add(&mut self, group: GroupId, message: &Document) -> tantivy::Result<()> {
        let (fields, header) = (self.index.fields, &message.header);
        let user = |id: &[u8]| UserId::from_slice(id).ok();
        let mentioned = header.mentions.iter().filter_map(|id| user(id));
        let tags: Vec<String> = holds_tags(message.holds)
            .chain(user(&header.sender).map(sender_tag))
            .chain(mentioned.map(mention_tag))
            .collect();
        let words = Text::new(&message.text).terms_with_ends();
        self.pending_bytes += words.len();
        self.pending_messages += 1;
        let mut document = TantivyDocument::default();
        document.add_bytes(fields.key, &key(group, header.seq));
        document.add_bytes(fields.group, group.as_bytes());
        document.add_u64(fields.seq, header.seq);
        document.add_u64(fields.time, header.time_ms());
        document.add_text(fields.words, words);
        document.add_text(fields.name, Text::new(&search_form(&header.nick)).terms());
        document.add_text(fields.tags, tags.join(" "));
        self.change()?.add_document(document)?;
        Ok(())
    }

    pub(crate) fn delete(&mut self, group: GroupId, seq: u64) -> tantivy::Result<()> {
        if seq != PROGRESS_SEQ {
            let term = self.index.fields.key_term(group, seq);
            self.change()?.delete_term(term);
        }
        Ok(())
    }

    /// Deletes a group's messages with these seqs. The range must begin at 1 or later.
    pub(crate) fn delete_range(
        &mut self,
        group: GroupId,
        seqs: RangeInclusive<u64>,
    ) -> tantivy::Result<()> {
        let bound = |seq: &u64| Bound::Included(self.index.fields.key_term(group, *seq));
        let range = RangeQuery::new(bound(seqs.start()), bound(seqs.end()));
        self.change()?.delete_query(Box::new(range))?;
        Ok(())
    }

    pub(crate) fn delete_group(&mut self, group: GroupId) -> tantivy::Result<()> {
        let term = self.index.fields.group_term(group);
        self.change()?.delete_term(term);
        self.progress.insert(group, None);
        Ok(())
    }

    /// Whether the uncommitted changes are so large that a commit must come before further ones.
    pub(crate) fn is_full(&self) -> bool {
        self.pending_bytes > PENDING_BYTES
    }

    /// Whether so many documents are uncommitted that waiting for more would save little.
    pub(crate) fn has_many_changes(&self) -> bool {
        self.is_full() || self.pending_messages + self.progress.len() >= MANY_DOCUMENTS
    }

    /// Whether readers see all changes.
    pub(crate) fn is_committed(&self) -> bool {
        !self.has_changes && self.progress.is_empty()
    }

    /// The groups with changes that readers do not see yet.
    pub(crate) fn uncommitted_groups(&self) -> BTreeSet<GroupId> {
        self.progress.keys().copied().collect()
    }

    /// Makes the changes durable and visible. Costs nothing without changes.
    pub(crate) fn commit(&mut self) -> tantivy::Result<()> {
        let fields = self.index.fields;
        for (group, progress) in std::mem::take(&mut self.progress) {
            let Some(Progress { floor, seq, chain }) = progress else {
                continue;
            };
            let mut document = TantivyDocument::default();
            document.add_bytes(fields.key, &key(group, PROGRESS_SEQ));
            document.add_bytes(fields.group, group.as_bytes());
            document.add_text(fields.tags, PROGRESS_TAG);
            for number in [floor, seq, chain] {
                document.add_u64(fields.progress, number);
            }
            let writer = self.change()?;
            writer.delete_term(fields.key_term(group, PROGRESS_SEQ));
            writer.add_document(document)?;
        }
        if std::mem::take(&mut self.has_changes) {
            (self.pending_bytes, self.pending_messages) = (0, 0);
            self.open()?.commit()?;
            self.index.reload()?;
        }
        Ok(())
    }

    /// Deletes the files that no segment and no reader needs any more.
    pub(crate) fn free_files(&mut self) -> tantivy::Result<()> {
        self.open()?.garbage_collect_files().wait().map(drop)
    }

    /// Begins to write a copy of a segment without its deleted messages.
    pub(crate) fn rewrite(&mut self, segment: SegmentId) -> tantivy::Result<Rewrite> {
        Ok(self.open()?.merge(&[segment]))
    }

    /// Returns the segments that still contain words of deleted messages. They need a rewrite,
    /// because tantivy's own merges may never reach an old segment.
    pub(crate) fn segments_to_rewrite(&self) -> tantivy::Result<Vec<SegmentId>> {
        self.index.reload()?;
        let searcher = self.index.reader.searcher();
        let mut segments = Vec::new();
        for segment in searcher.segment_readers() {
            if !segment.has_deletes() {
                continue;
            }
            let Some(seqs) = segment.fast_fields().column_opt::<u64>(SEQ)? else {
                continue;
            };
            // Ignores deleted progress documents: they contain no words, and nearly every segment
            // has some.
            let is_deleted_message = |doc| segment.is_deleted(doc) && seqs.first(doc).is_some();
            if (0..segment.max_doc()).any(is_deleted_message) {
                segments.push(segment.segment_id());
            }
        }
        Ok(segments)
    }
}
