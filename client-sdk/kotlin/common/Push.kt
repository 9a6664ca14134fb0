package org.folkmoot

import java.io.File
import java.io.IOException
import java.security.SecureRandom
import org.folkmoot.bindings.PushRow
import org.folkmoot.bindings.openPush

/** The address of this device at a push service. */
class PushToken private constructor(internal val service: String, internal val token: String) {
    companion object {
        /** A registration token of Firebase Cloud Messaging. */
        fun fcm(token: String) = PushToken("fcm", token)

        /** A device that your server notifies, through `push_url`. */
        fun other(service: String, token: String) = PushToken(service, token)
    }
}

/** The content of a push. Pushes can overtake each other: compare `sentAtMs` with that of others, not with the clock. */
sealed interface Push {
    /** Show a notification, in place of the one with the same [tag]. Without a [group], it is about several. */
    data class Show @JvmOverloads constructor(
        val tag: String,
        val title: String,
        val body: String,
        val group: String?,
        val seq: Long?,
        val messages: Long,
        val badge: Long?,
        val sentAtMs: Long,
        /** The ringing time that was left at [sentAtMs], if the message [seq] has begun a call. */
        val ringMs: Long? = null,
        val isVideo: Boolean = false,
    ) : Push

    /** The user has read messages elsewhere: remove these notifications. */
    data class Clear(val tags: List<String>, val badge: Long, val sentAtMs: Long) : Push

    companion object {
        /**
         * Opens the field `sealed` of a push with the key in the [folder] of [Folkmoot.open]. Needs no client and no
         * network. Null: the push is for an earlier user of the device, damaged, or of a newer kind.
         */
        fun open(folder: File, sealed: String): Push? = PushKeyFile(folder).key()?.let { open(it, sealed) }

        private fun open(key: ByteArray, sealed: String): Push? = when (val row = openPush(key, sealed)) {
            is PushRow.Show -> with(row) {
                Show(tag, title, body, group, seq?.toLong(), messages.toLong(), badge?.toLong(), atMs.toLong(), ringMs?.toLong(), isVideo)
            }
            is PushRow.Clear -> Clear(row.tags, row.badge.toLong(), row.atMs.toLong())
            null -> null
        }
    }
}

/** The push key of the device's current user, followed by the name of that user. Each user gets a new key. */
internal class PushKeyFile(folder: File) {
    private val file = File(folder, "push.key")

    fun key(): ByteArray? = read()?.copyOf(KEY_BYTES)

    fun keyOf(owner: String): ByteArray = synchronized(PushKeyFile) {
        forgetIf { it != owner }
        key() ?: ByteArray(KEY_BYTES).also { key ->
            SecureRandom().nextBytes(key)
            val new = File("$file.new")
            try {
                new.writeBytes(key + owner.toByteArray())
                if (!new.renameTo(file)) throw IOException("cannot rename it")
            } catch (error: IOException) {
                throw FolkmootException("file", "cannot write $new: ${error.message}")
            }
        }
    }

    fun forgetIf(condition: (owner: String) -> Boolean): Unit = synchronized(PushKeyFile) {
        val owner = read()?.decodeToString(KEY_BYTES)
        if (owner != null && condition(owner)) file.delete()
    }

    private fun read(): ByteArray? = try {
        file.readBytes().takeIf { it.size > KEY_BYTES }
    } catch (error: IOException) {
        null
    }

    private companion object {
        const val KEY_BYTES = 32
    }
}
