package org.folkmoot

import java.io.File
import kotlin.time.Duration
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow

/** A group. Get one from [Folkmoot.group]. Cancelling a call ends only the waiting: the client still carries it out. */
class Group internal constructor(calls: Calls, id: String) : GroupCalls(calls, id) {
    /**
     * The newest 50 messages as users see them, and then each later state. A slow collector skips states. Messages that
     * have not changed stay the same objects. Fails if the user may not read the group.
     */
    val timeline: Flow<Timeline> = flow {
        var known = emptyMap<Long, Message>()
        timelineChanges().collect { change ->
            val changed = change.changed.associateBy { it.seq }
            known = change.seqs.associateWith { changed[it] ?: known.getValue(it) }
            emit(Timeline(known.values.toList(), change.unsent, change.hasOlder, change.notices))
        }
    }

    /** The function `incoming` with its defaults. */
    val incoming: Flow<Message> = incoming()

    /** The members, ordered by nick. */
    val members: Flow<Member> = flow {
        var after = ByteArray(0)
        do {
            val page = memberPage(after)
            page.members.forEach { emit(it) }
            after = page.next
        } while (after.isNotEmpty())
    }

    /** Like [Folkmoot.incoming], for this group alone. Fails when the user loses the group. */
    fun incoming(start: Start = Start.JOINED, onGap: suspend (Gap) -> Unit = { logGap(it) }): Flow<Message> =
        deliveries(start.name.lowercase()).messages(onGap)

    /** Saves a file of this group: the `id` or `thumbnail` of an [Attachment], or the group's picture. */
    suspend fun download(file: String, to: File) = saveFile(file, to)

    /** Turns this user's notifications off for a time. Zero turns them on again. */
    suspend fun mute(time: Duration) = muteFor(time)
}
