// Converts the arguments and results of the generated calls.
package org.folkmoot

import java.time.Instant
import kotlin.time.Duration
import org.folkmoot.bindings.Datum

/** A handle to the Rust value behind a record, through which the record can be passed back to the library. */
internal data class Origin(val calls: Calls, val datum: Datum)

internal fun Origin?.required() = this ?: throw FolkmootException(
    "invalid",
    "this needs the value as the SDK gave it, not a copy: a message from `incoming`, a file from `upload`",
)

internal fun datumOf(time: Duration) = Datum.Whole(time.inWholeMilliseconds.coerceAtLeast(0).toULong())

internal fun datumOf(time: Instant) =
    Datum.Whole(time.coerceIn(Instant.EPOCH, Instant.ofEpochMilli(Long.MAX_VALUE)).toEpochMilli().toULong())

internal fun Datum.asLong() = (this as Datum.Whole).value.toLong()

internal fun Datum.asText() = (this as Datum.Text).value

internal fun Datum.asItems() = (this as Datum.Items).value

internal fun Datum.unlessAbsent() = takeUnless { it is Datum.Absent }

internal fun <T> Datum.asMap(read: (Datum) -> T) =
    asItems().map { it.asItems() }.associate { (key, item) -> key.asText() to read(item) }
