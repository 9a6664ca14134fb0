package org.folkmoot

import java.io.File
import java.util.Locale
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.SharingStarted
import kotlinx.coroutines.flow.StateFlow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.flow.stateIn
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import org.folkmoot.bindings.Answer
import org.folkmoot.bindings.Settings
import org.folkmoot.bindings.Topic

/** Settings that most apps do not need. */
data class Options(
    /** The SHA-256 fingerprint of the only certificate to trust, in hex: for a node with a self-signed one. */
    val trustFingerprint: String? = null,
    /** The certificate authorities to trust instead of the public ones, as PEM. */
    val trustCa: String? = null,
    /** The keep-alive interval of an idle session, from 1 to 30 s. Default: 25 s on Android, else 5 s. */
    val keepAlive: Duration? = null,
    /** Turns encrypted conversations on, and names this device for the user's other ones. */
    val encryption: String? = null,
    /** Returns 32 random bytes that encrypt the local store with its keys. Pass the same from its first day on. */
    val storeKey: (() -> ByteArray)? = null,
)

/** The client of one user. It connects in the background, and shows what is on the device until then. */
class Folkmoot internal constructor(
    folder: File,
    cluster: String,
    user: String,
    options: Options,
    startsInFront: Boolean,
    token: suspend () -> String,
) : FolkmootCalls(
    Calls(
        Settings(
            cluster = cluster,
            user = user,
            folder = folder.absolutePath,
            token = null,
            trustFingerprint = options.trustFingerprint,
            trustCa = options.trustCa,
            keepAliveMs = options.keepAlive?.inWholeMilliseconds?.toULong(),
            isInFront = startsInFront,
            layer = "kotlin",
            encryption = options.encryption,
            storeKey = options.storeKey?.invoke(),
        ),
        token,
    ),
) {
    companion object {
        /**
         * Starts a client. [cluster] is a name that leads to any node, with the port if it is not 7443. [user] is any
         * text that tells the users of this device apart: each has a local store in [folder]. The client calls [token]
         * for each session.
         */
        fun open(folder: File, cluster: String, user: String, options: Options = Options(), token: suspend () -> String) =
            Folkmoot(folder, cluster, user, options, startsInFront = true, token)
    }

    private val pushKeys = PushKeyFile(folder)
    private val pushOwner = "$cluster/$user"
    private val hasEncryption = options.encryption != null

    /** Whether the app is in front. If not, the client has a session only while a call needs one. Android sets it. */
    @Volatile
    var inFront: Boolean = startsInFront
        set(value) {
            field = value
            calls.bridge.setInFront(value)
        }

    val state: StateFlow<State> = calls.read(Topic.Status)
        .map { (it as Answer.StatusChanged).row.toState() }
        .stateIn(calls.scope, SharingStarted.Eagerly, State(State.Phase.CONNECTING))

    /** The user's conversations: pinned ones first, then by their newest message. Unchanged ones stay the same objects. */
    val conversations: Flow<List<Conversation>> = flow {
        var known = emptyMap<String, Conversation>()
        conversationChanges().collect { change ->
            val changed = change.changed.associateBy { it.group }
            known = change.groups.associateWith { changed[it] ?: known.getValue(it) }
            emit(known.values.toList())
        }
    }

    /** The stored messages that the cluster refuses while you collect this. */
    val refusals: Flow<Refusal> = calls.read(Topic.Refusals).map {
        val row = (it as Answer.Refused).row
        Refusal(row.group, row.text, row.failure.toException())
    }

    /**
     * For bots: each message of other senders, from all groups, in each group's order, as it was first sent. A message
     * counts as finished when the collector returns, so do not add a buffer. The next collector continues after it, also
     * in a new process. [onGap] learns where it could not continue; the default logs a warning. A streamed message comes
     * with its text whenever it is finished, stopped or interrupted.
     */
    fun incoming(start: Start = Start.JOINED, onGap: suspend (Gap) -> Unit = { logGap(it) }): Flow<Message> =
        deliveries(start.name.lowercase()).messages(onGap)

    /** The group with this id. This sends no request. */
    fun group(id: String) = Group(calls, id)

    /** Saves the picture of a [Person]. */
    suspend fun downloadPicture(user: String, picture: String, to: File) = savePicture(user, picture, to)

    /** Lets this device get sealed push notifications. Call it at each start, and when the token changes. */
    suspend fun registerPush(token: PushToken) {
        val key = withContext(Dispatchers.IO) { pushKeys.keyOf(pushOwner) }
        registerDevice(token.service, token.token, key, Locale.getDefault().toLanguageTag())
    }

    /** Lets the client check its connection at once. Android calls it. */
    fun networkChanged() = calls.bridge.networkChanged()

    /** Sends what waits, for up to 10 seconds, and ends the client. Unsent messages stay for the next client. */
    suspend fun close() = calls.close(erasesFiles = false)

    /**
     * Ends the push notifications of this device, closes the client, and deletes the user's files. With encryption, it
     * fails and changes nothing unless [isRecoveryKeyUnsaved] answers false.
     */
    suspend fun signOut(): Unit = withContext(NonCancellable + Dispatchers.IO) {
        if (hasEncryption && isRecoveryKeyUnsaved()) {
            throw FolkmootException("forbidden", "the recovery key is not marked as saved, so nothing was deleted")
        }
        pushKeys.forgetIf { it == pushOwner }
        // Without a network the pushes continue, but nobody can open them.
        withTimeoutOrNull(5.seconds) { runCatching { removePush() } }
        calls.close(erasesFiles = true)
    }
}
