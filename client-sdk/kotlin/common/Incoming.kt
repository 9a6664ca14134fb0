package org.folkmoot

import java.util.logging.Logger
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.transform

/** Where `incoming` begins in a group for which it has no position. */
enum class Start {
    /** Where this user joined. */
    JOINED,

    /** After the messages that exist at the very first start. Later groups begin at the join. */
    NOW,

    /** At the first message that this user may see. */
    HISTORY,
}

internal fun logGap(gap: Gap) =
    Logger.getLogger("folkmoot").warning("the messages of the group ${gap.group} have a gap: ${gap.reason}")

internal fun Flow<Delivery>.messages(onGap: suspend (Gap) -> Unit): Flow<Message> = transform { delivery ->
    delivery.gap?.let { onGap(it) }
    delivery.message?.let { emit(it) }
}
