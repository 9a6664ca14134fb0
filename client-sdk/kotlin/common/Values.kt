// The values that are not in the generated table. Ids are strings, and `data` is the text of a JSON object.
package org.folkmoot

import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import org.folkmoot.bindings.Failure
import org.folkmoot.bindings.StatusRow

/**
 * An operation failed. [code] is the name of an error code, such as `forbidden`. If [isTemporary], the same operation
 * may succeed later: wait at least [retryAfter].
 */
class FolkmootException(
    val code: String,
    val reason: String,
    val isTemporary: Boolean = false,
    val retryAfter: Duration = Duration.ZERO,
) : Exception("$code: $reason")

/** What the client is doing. */
data class State(
    val phase: Phase,
    /** Why the client is waiting or was refused. */
    val error: FolkmootException? = null,
    /** The id of the user. Unknown until the first session on this device. */
    val user: String? = null,
    /** Why the local store works without its file, or has lost a part of it. */
    val storeProblem: String? = null,
) {
    enum class Phase {
        CONNECTING,
        ONLINE,

        /** There is no session. The client tries again by itself. */
        WAITING,

        /** The app is in the background: there is no session and no open file. */
        PAUSED,

        /** The client has ended. Repair the cause, close the client, and open another one. */
        REFUSED,
    }
}

/** The newest messages of a group, the oldest one first. */
data class Timeline @JvmOverloads constructor(
    val messages: List<Message>,
    val unsent: List<Unsent>,
    val hasOlder: Boolean,
    val notices: List<Notice> = emptyList(),
)

/** The cluster has refused a stored message. One from an earlier run of the app has no [text]. */
data class Refusal(val group: String, val text: String?, val error: FolkmootException)

internal fun Failure.toException() = FolkmootException(code, reason, isTemporary, retryAfterMs.toLong().milliseconds)

internal fun StatusRow.toState() = State(State.Phase.valueOf(phase.name), failure?.toException(), user, storeProblem)
