// Generated from client-sdk/ffi/src/table/ by `make phones PHONES=generate`. Do not edit.
package org.folkmoot

import java.io.File
import java.time.Instant
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.map
import org.folkmoot.bindings.Datum

/** Most calls of [Folkmoot]. */
abstract class FolkmootCalls internal constructor(internal val calls: Calls) {

    /** Asks a node to read a page, for `send`. Null if it has no preview, or cannot be reached. */
    suspend fun previewLink(url: String): LinkPreview? {
        val result = calls.call("Folkmoot.preview_link", Datum.Text(url))
        return result.unlessAbsent()?.let { readLinkPreview(it.asItems(), calls) }
    }

    /** Internal: for `incoming`. `start` is one of `joined`, `now`, `history`. */
    internal fun deliveries(start: String): Flow<Delivery> {
        return calls.stream("Folkmoot.deliveries", Datum.Text(start)).map { readDelivery(it.asItems(), calls) }
    }

    /**
     * Makes `conversations` load only this many of the newest conversations, and the pinned ones; others enter
     * the list when they have news. Call it first, and with a higher number to load more. 0 removes the limit.
     */
    suspend fun limitConversations(limit: Int): Unit {
        calls.call("Folkmoot.limit_conversations", Datum.Whole(limit.toULong()))
    }

    /**
     * The messages with these words, exact hits first: from this device and, with a connection, from the
     * server.
     */
    suspend fun search(text: String, limit: Int = 50): List<Message> {
        val result = calls.call("Folkmoot.search", Datum.Text(text), Datum.Whole(limit.toULong()))
        return result.asItems().map { readMessage(it.asItems(), calls) }
    }

    /** A page of hits of the server, which finds a new message after a few seconds. */
    suspend fun searchServer(
        query: String,
        group: String? = null,
        sender: String? = null,
        limit: Int = 20,
        page: ByteArray? = null
    ): SearchPage {
        val result = calls.call(
            "Folkmoot.search_server",
            Datum.Text(query),
            group?.let { Datum.Text(it) } ?: Datum.Absent,
            sender?.let { Datum.Text(it) } ?: Datum.Absent,
            Datum.Whole(limit.toULong()),
            page?.let { Datum.Binary(it) } ?: Datum.Absent
        )
        return readSearchPage(result.asItems(), calls)
    }

    /** The unread counts of all groups. */
    suspend fun unread(): Unread {
        val result = calls.call("Folkmoot.unread")
        return readUnread(result.asItems(), calls)
    }

    /**
     * A page of up to 100 conversations for which every argument that you pass holds. A group's data must have
     * each field of `data` with an equal value. The page is not kept up to date.
     */
    suspend fun queryConversations(
        unread: Boolean? = null,
        muted: Boolean? = null,
        hidden: Boolean? = null,
        pinned: Boolean? = null,
        data: String? = null,
        limit: Int = 100,
        page: ByteArray? = null
    ): ConversationPage {
        val result = calls.call(
            "Folkmoot.query_conversations",
            unread?.let { Datum.Flag(it) } ?: Datum.Absent,
            muted?.let { Datum.Flag(it) } ?: Datum.Absent,
            hidden?.let { Datum.Flag(it) } ?: Datum.Absent,
            pinned?.let { Datum.Flag(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            Datum.Whole(limit.toULong()),
            page?.let { Datum.Binary(it) } ?: Datum.Absent
        )
        return readConversationPage(result.asItems(), calls)
    }

    /** Sums up the unread messages in one request. It filters like `queryConversations`. */
    suspend fun unreadTotal(
        muted: Boolean? = null,
        hidden: Boolean? = null,
        pinned: Boolean? = null,
        data: String? = null
    ): UnreadTotal {
        val result = calls.call(
            "Folkmoot.unread_total",
            muted?.let { Datum.Flag(it) } ?: Datum.Absent,
            hidden?.let { Datum.Flag(it) } ?: Datum.Absent,
            pinned?.let { Datum.Flag(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent
        )
        return readUnreadTotal(result.asItems(), calls)
    }

    /** The messages that mention or answer this user in these groups, and the followed threads. */
    suspend fun inbox(groups: List<String>): Inbox {
        val result = calls.call("Folkmoot.inbox", Datum.Items(groups.map { Datum.Text(it) }))
        return readInbox(result.asItems(), calls)
    }

    /** Internal: for `download_picture`. */
    internal suspend fun savePicture(user: String, picture: String, path: File): Unit {
        calls.call("Folkmoot.save_picture", Datum.Text(user), Datum.Text(picture), Datum.Text(path.absolutePath))
    }

    /** Saves the `picture` of a `GroupPreview`. */
    suspend fun downloadGroupPicture(link: String, picture: String, to: File): Unit {
        calls.call(
            "Folkmoot.download_group_picture",
            Datum.Text(link),
            Datum.Text(picture),
            Datum.Text(to.absolutePath)
        )
    }

    /** Sets the picture of this user. */
    suspend fun setPicture(path: File): Unit {
        calls.call("Folkmoot.set_picture", Datum.Text(path.absolutePath))
    }

    /** Removes the picture of this user. */
    suspend fun removePicture(): Unit {
        calls.call("Folkmoot.remove_picture")
    }

    /** The money of this user, in cents. Null if your application keeps the accounts. */
    suspend fun balance(): Long? {
        val result = calls.call("Folkmoot.balance")
        return result.unlessAbsent()?.let { it.asLong() }
    }

    /**
     * Creates a group that this user owns. Every user can join an open one. Its home is `region`; by default
     * the user's if that has a jurisdiction, otherwise the node's.
     */
    suspend fun createGroup(
        name: String,
        open: Boolean = false,
        historyFromJoin: Boolean = false,
        region: String = ""
    ): Group {
        val result = calls.call(
            "Folkmoot.create_group",
            Datum.Text(name),
            Datum.Flag(open),
            Datum.Flag(historyFromJoin),
            Datum.Text(region)
        )
        return Group(calls, result.asText())
    }

    /** The conversation with one other user. */
    suspend fun openDirect(user: String): Group {
        val result = calls.call("Folkmoot.open_direct", Datum.Text(user))
        return Group(calls, result.asText())
    }

    /** Internal: for `conversations`. */
    internal fun conversationChanges(): Flow<ConversationsChange> {
        return calls.stream("Folkmoot.conversation_changes").map { readConversationsChange(it.asItems(), calls) }
    }

    /** The conversations that this user has hidden, and then each later list. */
    fun watchHiddenConversations(): Flow<List<Conversation>> {
        return calls.stream(
            "Folkmoot.watch_hidden_conversations"
        ).map { it.asItems().map { readConversation(it.asItems(), calls) } }
    }

    /** The groups that every colleague can join, if the cluster is a team. */
    suspend fun openGroups(search: String = ""): List<OpenGroup> {
        val result = calls.call("Folkmoot.open_groups", Datum.Text(search))
        return result.asItems().map { readOpenGroup(it.asItems(), calls) }
    }

    /**
     * Joins with a link, or with the id of a group that is open or has invited this user. Null: its admins
     * must agree first, and see the `reason`.
     */
    suspend fun join(link: String, nick: String = "", reason: String = ""): Group? {
        val result = calls.call("Folkmoot.join", Datum.Text(link), Datum.Text(nick), Datum.Text(reason))
        return result.unlessAbsent()?.let { Group(calls, it.asText()) }
    }

    /** Shows a group before this user joins it. */
    suspend fun previewGroup(link: String): GroupPreview {
        val result = calls.call("Folkmoot.preview_group", Datum.Text(link))
        return readGroupPreview(result.asItems(), calls)
    }

    /** This user's requests to join that admins have turned down. */
    suspend fun joinRefusals(): List<JoinRefusal> {
        val result = calls.call("Folkmoot.join_refusals")
        return result.asItems().map { readJoinRefusal(it.asItems(), calls) }
    }

    /** Removes a group from the `joinRefusals`, on all devices. */
    suspend fun dismissJoinRefusal(group: String): Unit {
        calls.call("Folkmoot.dismiss_join_refusal", Datum.Text(group))
    }

    /** Declines the invitation of a user into a group. That user does not learn of it. */
    suspend fun declineInvitation(user: String, group: String): Unit {
        calls.call("Folkmoot.decline_invitation", Datum.Text(user), Datum.Text(group))
    }

    /**
     * The people within about 50 metres who typed the same four digits, and then each later state. They see
     * this user while you read it. `accuracy` is in metres.
     */
    fun watchMeeting(digits: String, latitude: Double, longitude: Double, accuracy: Double): Flow<Meeting> {
        return calls.stream(
            "Folkmoot.watch_meeting",
            Datum.Text(digits),
            Datum.Real(latitude),
            Datum.Real(longitude),
            Datum.Real(accuracy)
        ).map { readMeeting(it.asItems(), calls) }
    }

    /** Enters the group of the people in `watchMeeting`. The first one to enter owns it. */
    suspend fun enterMeeting(digits: String, latitude: Double, longitude: Double, accuracy: Double): Group {
        val result = calls.call(
            "Folkmoot.enter_meeting",
            Datum.Text(digits),
            Datum.Real(latitude),
            Datum.Real(longitude),
            Datum.Real(accuracy)
        )
        return Group(calls, result.asText())
    }

    /** Waits up to 30 seconds for a session, and returns the id of this user. */
    suspend fun connect(): String {
        val result = calls.call("Folkmoot.connect")
        return result.asText()
    }

    /** The id of the user with this `sub`, if that user has signed in before. */
    suspend fun findUser(subject: String): String? {
        val result = calls.call("Folkmoot.find_user", Datum.Text(subject))
        return result.unlessAbsent()?.let { it.asText() }
    }

    /** Users by their ids. Those whose home is unreachable are missing. */
    suspend fun people(users: List<String>): Map<String, Person> {
        val result = calls.call("Folkmoot.people", Datum.Items(users.map { Datum.Text(it) }))
        return result.asMap { readPerson(it.asItems(), calls) }
    }

    /** The colleagues whose name contains `search`, if the cluster is a team. */
    suspend fun colleagues(search: String = ""): List<Colleague> {
        val result = calls.call("Folkmoot.colleagues", Datum.Text(search))
        return result.asItems().map { readColleague(it.asItems(), calls) }
    }

    /**
     * Sets the name of this user. `findUser` does not find an `unlisted` user. With `friendsOnly`, only
     * friends begin a direct chat with this user, or add this user to groups. Both stay as they are unless you
     * pass them.
     */
    suspend fun setName(name: String, unlisted: Boolean? = null, friendsOnly: Boolean? = null): Unit {
        calls.call(
            "Folkmoot.set_name",
            Datum.Text(name),
            unlisted?.let { Datum.Flag(it) } ?: Datum.Absent,
            friendsOnly?.let { Datum.Flag(it) } ?: Datum.Absent
        )
    }

    /** Sets the status of this user: at most 140 characters. */
    suspend fun setStatus(status: String): Unit {
        calls.call("Folkmoot.set_status", Datum.Text(status))
    }

    /** While receipts are off, others do not learn what this user has read, and the reverse. */
    suspend fun setReceipts(on: Boolean): Unit {
        calls.call("Folkmoot.set_receipts", Datum.Flag(on))
    }

    /**
     * Replaces the time without push notifications: each day between two minutes since midnight in a `zone`
     * such as `Europe/Berlin`, and `until` a time. Without arguments, removes it.
     */
    suspend fun setQuietTime(
        fromMinute: Int = 0,
        toMinute: Int = 0,
        zone: String = "UTC",
        until: Instant? = null
    ): Unit {
        calls.call(
            "Folkmoot.set_quiet_time",
            Datum.Whole(fromMinute.toULong()),
            Datum.Whole(toMinute.toULong()),
            Datum.Text(zone),
            until?.let { datumOf(it) } ?: Datum.Absent
        )
    }

    /** The friends, requests, invitations and blocked users, and then each later list. */
    fun watchContacts(): Flow<List<Contact>> {
        return calls.stream("Folkmoot.watch_contacts").map { it.asItems().map { readContact(it.asItems(), calls) } }
    }

    /** Asks a user to become friends. If that user has asked too, both are friends at once. */
    suspend fun askFriend(user: String, greeting: String = ""): Contact {
        val result = calls.call("Folkmoot.ask_friend", Datum.Text(user), Datum.Text(greeting))
        return readContact(result.asItems(), calls)
    }

    /** Accepts the request of a user. */
    suspend fun acceptFriend(user: String): Contact {
        val result = calls.call("Folkmoot.accept_friend", Datum.Text(user))
        return readContact(result.asItems(), calls)
    }

    /** Ends a friendship, declines a request, or withdraws this user's own. */
    suspend fun removeFriend(user: String): Unit {
        calls.call("Folkmoot.remove_friend", Datum.Text(user))
    }

    /** Gives a user a name that nobody else sees. An empty one removes it. */
    suspend fun setRemark(user: String, remark: String): Unit {
        calls.call("Folkmoot.set_remark", Datum.Text(user), Datum.Text(remark))
    }

    /**
     * Blocks a user, or no longer does. A blocked user cannot write to this user directly, or add this user to
     * groups.
     */
    suspend fun block(user: String, on: Boolean = true): Unit {
        calls.call("Folkmoot.block", Datum.Text(user), Datum.Flag(on))
    }

    /**
     * Which of these friends or colleagues are online, and then each later state. The list is empty while
     * there is no connection.
     */
    fun watchPresence(users: List<String>): Flow<List<Presence>> {
        return calls.stream(
            "Folkmoot.watch_presence",
            Datum.Items(users.map { Datum.Text(it) })
        ).map { it.asItems().map { readPresence(it.asItems(), calls) } }
    }

    /** The kinds of push notifications that the cluster can send. */
    suspend fun pushServices(): PushServices {
        val result = calls.call("Folkmoot.push_services")
        return readPushServices(result.asItems(), calls)
    }

    /** Internal: for `register_push`. */
    internal suspend fun registerDevice(
        service: String,
        token: String,
        key: ByteArray,
        language: String,
        app: String? = null,
        isSandbox: Boolean = false,
        callToken: String? = null
    ): Unit {
        calls.call(
            "Folkmoot.register_device",
            Datum.Text(service),
            Datum.Text(token),
            Datum.Binary(key),
            Datum.Text(language),
            app?.let { Datum.Text(it) } ?: Datum.Absent,
            Datum.Flag(isSandbox),
            callToken?.let { Datum.Text(it) } ?: Datum.Absent
        )
    }

    /** Ends the push notifications of this device. */
    suspend fun removePush(): Unit {
        calls.call("Folkmoot.remove_push")
    }

    /**
     * Reports a user to the moderators. It does not `block` that user. `reason` is one of `spam`,
     * `harassment`, `hate`, `violence`, `sexual`, `illegal`, `other`.
     */
    suspend fun reportUser(user: String, reason: String, text: String = ""): Unit {
        calls.call("Folkmoot.report_user", Datum.Text(user), Datum.Text(reason), Datum.Text(text))
    }

    /** The latest decisions about this user and about their reports, and then each later list. */
    fun watchModeratorNotices(): Flow<List<ModeratorNotice>> {
        return calls.stream(
            "Folkmoot.watch_moderator_notices"
        ).map { it.asItems().map { readModeratorNotice(it.asItems(), calls) } }
    }

    /** Sets `isSeen` of a notice, on all devices. */
    suspend fun markNoticeSeen(notice: ModeratorNotice): Unit {
        calls.call("Folkmoot.mark_notice_seen", notice.origin.required().datum)
    }

    /** Objects to a decision with at most 300 characters. It needs `mayAnswer`, and ends it. */
    suspend fun answerNotice(notice: ModeratorNotice, text: String): Unit {
        calls.call("Folkmoot.answer_notice", notice.origin.required().datum, Datum.Text(text))
    }

    /** Whether this device has the keys of its user. All calls about keys need the option `encryption`. */
    suspend fun keyState(): String {
        val result = calls.call("Folkmoot.key_state")
        return result.asText()
    }

    /** The same, and then each later state. */
    fun watchKeyState(): Flow<String> {
        return calls.stream("Folkmoot.watch_key_state").map { it.asText() }
    }

    /** Which new conversations the operator wants encrypted. */
    suspend fun encryptionMode(): String {
        val result = calls.call("Folkmoot.encryption_mode")
        return result.asText()
    }

    /** Makes the first keys of this user. Returns the recovery key, which the user must save. */
    suspend fun setUpKeys(): String {
        val result = calls.call("Folkmoot.set_up_keys")
        return result.asText()
    }

    /** Gives this device the keys. Case, spaces, and O for 0 do not matter. */
    suspend fun recoverKeys(recoveryKey: String): Unit {
        calls.call("Folkmoot.recover_keys", Datum.Text(recoveryKey))
    }

    /**
     * A key for `newRecoveryKey` or `newKeys`. Let the user save it first, and keep the old one until that
     * call has succeeded. After an error, repeat the call with the same key.
     */
    suspend fun drawRecoveryKey(): String {
        val result = calls.call("Folkmoot.draw_recovery_key")
        return result.asText()
    }

    /** Replaces the recovery key with one from `drawRecoveryKey`. */
    suspend fun newRecoveryKey(recoveryKey: String): Unit {
        calls.call("Folkmoot.new_recovery_key", Datum.Text(recoveryKey))
    }

    /**
     * The same for all keys of this user. Other devices need a new link. Unless this device has the old keys,
     * earlier messages stay unreadable.
     */
    suspend fun newKeys(recoveryKey: String): Unit {
        calls.call("Folkmoot.new_keys", Datum.Text(recoveryKey))
    }

    /** After new keys: returns once the old ones open no later message in any conversation. */
    suspend fun finishRekeys(): Unit {
        calls.call("Folkmoot.finish_rekeys")
    }

    /** On a new device: the text for a QR code, which a device with keys approves. */
    suspend fun requestDeviceLink(): String {
        val result = calls.call("Folkmoot.request_device_link")
        return result.asText()
    }

    /** The name that the device of a link has given itself. */
    suspend fun readDeviceLink(link: String): String {
        val result = calls.call("Folkmoot.read_device_link", Datum.Text(link))
        return result.asText()
    }

    /** Lets the device of a link read everything. Always ask the user first. */
    suspend fun approveDeviceLink(link: String): Unit {
        calls.call("Folkmoot.approve_device_link", Datum.Text(link))
    }

    /** The devices of this user that have the keys. */
    suspend fun keyDevices(): List<KeyDevice> {
        val result = calls.call("Folkmoot.key_devices")
        return result.asItems().map { readKeyDevice(it.asItems(), calls) }
    }

    /** The same, and then each later list. */
    fun watchKeyDevices(): Flow<List<KeyDevice>> {
        return calls.stream(
            "Folkmoot.watch_key_devices"
        ).map { it.asItems().map { readKeyDevice(it.asItems(), calls) } }
    }

    /** Clears `isNew` of a device. */
    suspend fun markDeviceSeen(device: String): Unit {
        calls.call("Folkmoot.mark_device_seen", Datum.Text(device))
    }

    /**
     * Takes the keys from a device, and returns once it can read no later message. Call it for this device
     * before the user signs out.
     */
    suspend fun endDevice(device: String): Unit {
        calls.call("Folkmoot.end_device", Datum.Text(device))
    }

    /** Whether a user can take part in encrypted conversations. */
    suspend fun hasKeys(user: String): Boolean {
        val result = calls.call("Folkmoot.has_keys", Datum.Text(user))
        return (result as Datum.Flag).value
    }

    /** The number to compare with a contact. */
    suspend fun safetyNumber(user: String): SafetyNumber {
        val result = calls.call("Folkmoot.safety_number", Datum.Text(user))
        return readSafetyNumber(result.asItems(), calls)
    }

    /** Accepts the keys of the `digits` that the user has seen, and notes whether they were compared. */
    suspend fun setCompared(user: String, digits: String, compared: Boolean = true): Unit {
        calls.call("Folkmoot.set_compared", Datum.Text(user), Datum.Text(digits), Datum.Flag(compared))
    }

    /** Creates an encrypted group for up to 200 members. */
    suspend fun createEncryptedGroup(name: String, open: Boolean = false, region: String = ""): Group {
        val result = calls.call(
            "Folkmoot.create_encrypted_group",
            Datum.Text(name),
            Datum.Flag(open),
            Datum.Text(region)
        )
        return Group(calls, result.asText())
    }

    /** The encrypted conversation with one other user. */
    suspend fun openEncryptedDirect(user: String): Group {
        val result = calls.call("Folkmoot.open_encrypted_direct", Datum.Text(user))
        return Group(calls, result.asText())
    }

    /** Whether this device has made a recovery key that the user may not have. Offer a new one. */
    suspend fun isRecoveryKeyUnsaved(): Boolean {
        val result = calls.call("Folkmoot.is_recovery_key_unsaved")
        return (result as Datum.Flag).value
    }

    /** Notes that the user has saved the recovery key. */
    suspend fun markRecoveryKeySaved(): Unit {
        calls.call("Folkmoot.mark_recovery_key_saved")
    }

    /** What has happened to keys lately, without keys or texts, for a report of a problem. */
    suspend fun keyEvents(): List<String> {
        val result = calls.call("Folkmoot.key_events")
        return result.asItems().map { it.asText() }
    }

    /**
     * The calls that ring for this user, and then each later list. In the background, a push reports a call
     * instead.
     */
    fun watchRings(): Flow<List<Ring>> {
        return calls.stream("Folkmoot.watch_rings").map { it.asItems().map { readRing(it.asItems(), calls) } }
    }

    /** The group to which your application has given this key. Null if there is none. */
    suspend fun findGroup(key: String): Group? {
        val result = calls.call("Folkmoot.find_group", Datum.Text(key))
        return result.unlessAbsent()?.let { Group(calls, it.asText()) }
    }

    /** Whether the token names no user, but only groups to watch. */
    suspend fun isVisitor(): Boolean {
        val result = calls.call("Folkmoot.is_visitor")
        return (result as Datum.Flag).value
    }
}

/** Most calls of [Group]. */
abstract class GroupCalls internal constructor(private val calls: Calls, val id: String) {

    /**
     * Uploads `files`, and stores the message on this device. The client then sends it, once, even if the call
     * is cancelled. `refusals` reports if the cluster refuses it later. With `wait`, this instead waits for
     * the cluster, and returns the seq. `uploaded` has files from `upload`, and `preview` comes from
     * `previewLink`.
     */
    suspend fun send(
        text: String = "",
        kind: String? = null,
        data: String? = null,
        replyTo: Long? = null,
        thread: Long? = null,
        mentions: List<String> = emptyList(),
        files: List<File> = emptyList(),
        wait: Boolean = false,
        mentionAll: Boolean = false,
        uploaded: List<Attachment> = emptyList(),
        preview: LinkPreview? = null
    ): Long? {
        val result = calls.call(
            "Group.send",
            Datum.Text(this.id),
            Datum.Text(text),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            replyTo?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            thread?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) }),
            Datum.Items(files.map { Datum.Text(it.absolutePath) }),
            Datum.Flag(wait),
            Datum.Flag(mentionAll),
            Datum.Items(uploaded.map { it.origin.required().datum }),
            preview?.let { it.origin.required().datum } ?: Datum.Absent
        )
        return result.unlessAbsent()?.let { it.asLong() }
    }

    /** Sends a message that disappears everywhere `after` this time. Returns its seq. */
    suspend fun sendDisappearing(
        text: String,
        after: Duration,
        kind: String? = null,
        data: String? = null,
        replyTo: Long? = null,
        thread: Long? = null,
        mentions: List<String> = emptyList(),
        files: List<File> = emptyList()
    ): Long {
        val result = calls.call(
            "Group.send_disappearing",
            Datum.Text(this.id),
            Datum.Text(text),
            datumOf(after),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            replyTo?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            thread?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) }),
            Datum.Items(files.map { Datum.Text(it.absolutePath) })
        )
        return result.asLong()
    }

    /** Sends a reply in a thread that is also unread for all members. Returns its seq. */
    suspend fun sendInThreadAndGroup(
        text: String,
        thread: Long,
        kind: String? = null,
        data: String? = null,
        mentions: List<String> = emptyList(),
        files: List<File> = emptyList()
    ): Long {
        val result = calls.call(
            "Group.send_in_thread_and_group",
            Datum.Text(this.id),
            Datum.Text(text),
            Datum.Whole(thread.toULong()),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) }),
            Datum.Items(files.map { Datum.Text(it.absolutePath) })
        )
        return result.asLong()
    }

    /**
     * Replaces text, kind and data of this user's own message, and its files if there are new ones. `editText`
     * changes only the text.
     */
    suspend fun edit(
        seq: Long,
        text: String,
        kind: String? = null,
        data: String? = null,
        files: List<File> = emptyList(),
        addMentions: List<String> = emptyList(),
        removeMentions: List<String> = emptyList(),
        removeMentionOfAll: Boolean = false,
        preview: LinkPreview? = null
    ): Unit {
        calls.call(
            "Group.edit",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Text(text),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            Datum.Items(files.map { Datum.Text(it.absolutePath) }),
            Datum.Items(addMentions.map { Datum.Text(it) }),
            Datum.Items(removeMentions.map { Datum.Text(it) }),
            Datum.Flag(removeMentionOfAll),
            preview?.let { it.origin.required().datum } ?: Datum.Absent
        )
    }

    /** Changes the text of this user's own message. Its kind, data and files stay. */
    suspend fun editText(seq: Long, text: String): Unit {
        calls.call("Group.edit_text", Datum.Text(this.id), Datum.Whole(seq.toULong()), Datum.Text(text))
    }

    /** Erases a message for all members. */
    suspend fun recall(seq: Long): Unit {
        calls.call("Group.recall", Datum.Text(this.id), Datum.Whole(seq.toULong()))
    }

    /** Adds a reaction, or removes it. */
    suspend fun react(seq: Long, emoji: String, on: Boolean = true): Unit {
        calls.call("Group.react", Datum.Text(this.id), Datum.Whole(seq.toULong()), Datum.Text(emoji), Datum.Flag(on))
    }

    /** Copies a message with its files into the group with the id `to`. Returns the seq there. */
    suspend fun forward(seq: Long, to: String): Long {
        val result = calls.call("Group.forward", Datum.Text(this.id), Datum.Whole(seq.toULong()), Datum.Text(to))
        return result.asLong()
    }

    /** Deletes messages for this user, on all devices. Nobody else notices. */
    suspend fun hideMessages(seqs: List<Long>): Unit {
        calls.call("Group.hide_messages", Datum.Text(this.id), Datum.Items(seqs.map { Datum.Whole(it.toULong()) }))
    }

    /** Deletes all current messages for this user, on all devices. Nobody else notices. */
    suspend fun clearHistory(): Unit {
        calls.call("Group.clear_history", Datum.Text(this.id))
    }

    /** Lets the cluster post a message at a time within a year. Returns an id for `reschedule`. */
    suspend fun schedule(
        text: String,
        at: Instant,
        kind: String? = null,
        data: String? = null,
        replyTo: Long? = null,
        thread: Long? = null,
        mentions: List<String> = emptyList(),
        files: List<File> = emptyList()
    ): Long {
        val result = calls.call(
            "Group.schedule",
            Datum.Text(this.id),
            Datum.Text(text),
            datumOf(at),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            replyTo?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            thread?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) }),
            Datum.Items(files.map { Datum.Text(it.absolutePath) })
        )
        return result.asLong()
    }

    /** The scheduled messages of this user, the earliest first. */
    suspend fun scheduled(): List<ScheduledMessage> {
        val result = calls.call("Group.scheduled", Datum.Text(this.id))
        return result.asItems().map { readScheduledMessage(it.asItems(), calls) }
    }

    /** Gives a scheduled message another time. A past one means now. */
    suspend fun reschedule(id: Long, at: Instant): Unit {
        calls.call("Group.reschedule", Datum.Text(this.id), Datum.Whole(id.toULong()), datumOf(at))
    }

    /** Cancels a scheduled message. */
    suspend fun cancelScheduled(id: Long): Unit {
        calls.call("Group.cancel_scheduled", Datum.Text(this.id), Datum.Whole(id.toULong()))
    }

    /**
     * Removes a message or red packet in the timeline's `unsent`, so that later ones no longer wait for it.
     * Returns true if it was never sent, and false if a node has confirmed it or it no longer waits. Fails
     * with `outcome_unknown` if it is removed but an earlier attempt may have arrived: the message may then
     * still appear, and the packet may be paid.
     */
    suspend fun cancel(id: Long): Boolean {
        val result = calls.call("Group.cancel", Datum.Text(this.id), Datum.Whole(id.toULong()))
        return (result as Datum.Flag).value
    }

    /** Keeps what the user is writing, for all devices. */
    suspend fun setDraft(text: String): Unit {
        calls.call("Group.set_draft", Datum.Text(this.id), Datum.Text(text))
    }

    /** What the user has written here and not sent, on any device. */
    suspend fun draft(): String {
        val result = calls.call("Group.draft", Datum.Text(this.id))
        return result.asText()
    }

    /**
     * Shows others for six seconds that this user is typing: repeat it every four. Sending a message ends it.
     * Only in groups of up to 200 members. While the client waits for a connection, this does nothing.
     */
    suspend fun typing(on: Boolean = true): Unit {
        calls.call("Group.typing", Datum.Text(this.id), Datum.Flag(on))
    }

    /** Internal: for `timeline`. */
    internal fun timelineChanges(): Flow<TimelineChange> {
        return calls.stream(
            "Group.timeline_changes",
            Datum.Text(this.id)
        ).map { readTimelineChange(it.asItems(), calls) }
    }

    /** Adds older messages to the timeline. */
    suspend fun loadOlder(): Unit {
        calls.call("Group.load_older", Datum.Text(this.id))
    }

    /** Internal: for `incoming`. `start` is one of `joined`, `now`, `history`. */
    internal fun deliveries(start: String): Flow<Delivery> {
        return calls.stream(
            "Group.deliveries",
            Datum.Text(this.id),
            Datum.Text(start)
        ).map { readDelivery(it.asItems(), calls) }
    }

    /**
     * The messages of this group with these words, exact hits first: from this device and, with a connection,
     * from the server.
     */
    suspend fun search(text: String, limit: Int = 50): List<Message> {
        val result = calls.call("Group.search", Datum.Text(this.id), Datum.Text(text), Datum.Whole(limit.toULong()))
        return result.asItems().map { readMessage(it.asItems(), calls) }
    }

    /** The lines that only this user sees, the oldest one first. Timelines have them too. */
    suspend fun notices(): List<Notice> {
        val result = calls.call("Group.notices", Datum.Text(this.id))
        return result.asItems().map { readNotice(it.asItems(), calls) }
    }

    /** How far each member is, by user, and then each later state. Only in groups of up to 200 members. */
    fun watchReceipts(): Flow<Map<String, ReadPosition>> {
        return calls.stream(
            "Group.watch_receipts",
            Datum.Text(this.id)
        ).map { it.asMap { readReadPosition(it.asItems(), calls) } }
    }

    /** One message with its current text, from the cluster. */
    suspend fun message(seq: Long): Message? {
        val result = calls.call("Group.message", Datum.Text(this.id), Datum.Whole(seq.toULong()))
        return result.unlessAbsent()?.let { readMessage(it.asItems(), calls) }
    }

    /**
     * Up to 100 of the newest messages, or of those `before` a seq, from the cluster. Joins, recalled messages
     * and replies in threads are left out.
     */
    suspend fun history(before: Long? = null, limit: Int = 50): MessagePage {
        val result = calls.call(
            "Group.history",
            Datum.Text(this.id),
            before?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            Datum.Whole(limit.toULong())
        )
        return readMessagePage(result.asItems(), calls)
    }

    /** The seq of the first entry at or after a time, or else of the newest one. */
    suspend fun seqAt(time: Instant): Long? {
        val result = calls.call("Group.seq_at", Datum.Text(this.id), datumOf(time))
        return result.unlessAbsent()?.let { it.asLong() }
    }

    /** The latest replies to the message `root`, or those `before` a reply. */
    suspend fun thread(root: Long, before: Long? = null): Replies {
        val result = calls.call(
            "Group.thread",
            Datum.Text(this.id),
            Datum.Whole(root.toULong()),
            before?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent
        )
        return readReplies(result.asItems(), calls)
    }

    /** Follows a thread, or stops following it. */
    suspend fun followThread(root: Long, on: Boolean = true): Unit {
        calls.call("Group.follow_thread", Datum.Text(this.id), Datum.Whole(root.toULong()), Datum.Flag(on))
    }

    /** Marks a thread as read up to a reply. `root` 0: all threads. */
    suspend fun markThreadRead(root: Long, seq: Long): Unit {
        calls.call(
            "Group.mark_thread_read",
            Datum.Text(this.id),
            Datum.Whole(root.toULong()),
            Datum.Whole(seq.toULong())
        )
    }

    /**
     * Marks all messages up to this one as read. Without a connection, the list of conversations shows that at
     * once, and the client sends it later.
     */
    suspend fun markRead(seq: Long): Unit {
        calls.call("Group.mark_read", Datum.Text(this.id), Datum.Whole(seq.toULong()))
    }

    /** Marks all messages up to this one as read, but not their mentions. It needs a connection. */
    suspend fun markReadKeepingMentions(seq: Long): Unit {
        calls.call("Group.mark_read_keeping_mentions", Datum.Text(this.id), Datum.Whole(seq.toULong()))
    }

    /** Marks the mentions in up to 100 messages or replies as read, because they are on the screen. */
    suspend fun markMentionsSeen(seqs: List<Long>): Unit {
        calls.call("Group.mark_mentions_seen", Datum.Text(this.id), Datum.Items(seqs.map { Datum.Whole(it.toULong()) }))
    }

    /** How many members have read each of up to 100 messages. */
    suspend fun receipts(seqs: List<Long>): Receipts {
        val result = calls.call(
            "Group.receipts",
            Datum.Text(this.id),
            Datum.Items(seqs.map { Datum.Whole(it.toULong()) })
        )
        return readReceipts(result.asItems(), calls)
    }

    /** The members who have read a message. Only in groups of up to 200 members. */
    suspend fun readBy(seq: Long, limit: Int = 500): List<Member> {
        val result = calls.call(
            "Group.read_by",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Whole(limit.toULong())
        )
        return result.asItems().map { readMember(it.asItems(), calls) }
    }

    /** The members who have not read a message. Only in groups of up to 10,000 members. */
    suspend fun notReadBy(seq: Long, limit: Int = 500): List<Member> {
        val result = calls.call(
            "Group.not_read_by",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Whole(limit.toULong())
        )
        return result.asItems().map { readMember(it.asItems(), calls) }
    }

    /** The members who reacted to a message, voted in its poll or took from its red packet. */
    suspend fun reactors(seq: Long, limit: Int = 500): List<Reactor> {
        val result = calls.call(
            "Group.reactors",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Whole(limit.toULong())
        )
        return result.asItems().map { readReactor(it.asItems(), calls) }
    }

    /** Uploads a file while you read the progress. The last value has the `file`, for `send`. */
    fun upload(path: File, mediaType: String? = null): Flow<UploadProgress> {
        return calls.stream(
            "Group.upload",
            Datum.Text(this.id),
            Datum.Text(path.absolutePath),
            mediaType?.let { Datum.Text(it) } ?: Datum.Absent
        ).map { readUploadProgress(it.asItems(), calls) }
    }

    /** Internal: for `download`. */
    internal suspend fun saveFile(file: String, path: File): Unit {
        calls.call("Group.save_file", Datum.Text(this.id), Datum.Text(file), Datum.Text(path.absolutePath))
    }

    /** Sets the picture of the group. */
    suspend fun setPicture(path: File): Unit {
        calls.call("Group.set_picture", Datum.Text(this.id), Datum.Text(path.absolutePath))
    }

    /** Removes the picture of the group. */
    suspend fun removePicture(): Unit {
        calls.call("Group.remove_picture", Datum.Text(this.id))
    }

    /** Sends a poll with 2 to 12 options. Returns its seq. */
    suspend fun sendPoll(
        question: String,
        options: List<String>,
        several: Boolean = false,
        anonymous: Boolean = false,
        closesAt: Instant? = null,
        thread: Long? = null
    ): Long {
        val result = calls.call(
            "Group.send_poll",
            Datum.Text(this.id),
            Datum.Text(question),
            Datum.Items(options.map { Datum.Text(it) }),
            Datum.Flag(several),
            Datum.Flag(anonymous),
            closesAt?.let { datumOf(it) } ?: Datum.Absent,
            thread?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent
        )
        return result.asLong()
    }

    /** Replaces this user's vote. `choices` are positions of options, from 0 on; none withdraws it. */
    suspend fun vote(seq: Long, choices: List<Int>): Unit {
        calls.call(
            "Group.vote",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Items(choices.map { Datum.Whole(it.toULong()) })
        )
    }

    /** Closes a poll. Its author and admins can do this. */
    suspend fun closePoll(seq: Long): Unit {
        calls.call("Group.close_poll", Datum.Text(this.id), Datum.Whole(seq.toULong()))
    }

    /**
     * Sends a red packet with up to 100 random or `equal` shares. Returns its seq. The rest returns after 24
     * hours, or after `endsAfter`.
     */
    suspend fun sendPacket(
        cents: Long,
        shares: Int,
        greeting: String = "",
        equal: Boolean = false,
        endsAfter: Duration? = null
    ): Long {
        val result = calls.call(
            "Group.send_packet",
            Datum.Text(this.id),
            Datum.Whole(cents.toULong()),
            Datum.Whole(shares.toULong()),
            Datum.Text(greeting),
            Datum.Flag(equal),
            endsAfter?.let { datumOf(it) } ?: Datum.Absent
        )
        return result.asLong()
    }

    /** Takes this user's share of a red packet, in cents. Null: the user came too late. */
    suspend fun takeShare(seq: Long): Long? {
        val result = calls.call("Group.take_share", Datum.Text(this.id), Datum.Whole(seq.toULong()))
        return result.unlessAbsent()?.let { it.asLong() }
    }

    /** The emoji and stickers of this group. */
    suspend fun stickers(): List<Sticker> {
        val result = calls.call("Group.stickers", Datum.Text(this.id))
        return result.asItems().map { readSticker(it.asItems(), calls) }
    }

    /** Sends one of the `stickers`. Returns its seq. */
    suspend fun sendSticker(sticker: Sticker, thread: Long? = null): Long {
        val result = calls.call(
            "Group.send_sticker",
            Datum.Text(this.id),
            sticker.origin.required().datum,
            thread?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent
        )
        return result.asLong()
    }

    /** Makes a sticker of a picture with at most 1 MiB, and 1,024 pixels on a side. */
    suspend fun addSticker(name: String, picture: File): Unit {
        calls.call("Group.add_sticker", Datum.Text(this.id), Datum.Text(name), Datum.Text(picture.absolutePath))
    }

    /** Makes an emoji of a picture. `:name:` then stands for it in texts and reactions. */
    suspend fun addEmoji(name: String, picture: File): Unit {
        calls.call("Group.add_emoji", Datum.Text(this.id), Datum.Text(name), Datum.Text(picture.absolutePath))
    }

    /** Removes a sticker or an emoji. Messages keep it. */
    suspend fun removeSticker(name: String): Unit {
        calls.call("Group.remove_sticker", Datum.Text(this.id), Datum.Text(name))
    }

    /** The settings of the group, with its pins. */
    suspend fun settings(): GroupSettings {
        val result = calls.call("Group.settings", Datum.Text(this.id))
        return readGroupSettings(result.asItems(), calls)
    }

    /** The settings, and then each later state. */
    fun watchSettings(): Flow<GroupSettings> {
        return calls.stream("Group.watch_settings", Datum.Text(this.id)).map { readGroupSettings(it.asItems(), calls) }
    }

    /** Sets the name of the group. */
    suspend fun rename(name: String): Unit {
        calls.call("Group.rename", Datum.Text(this.id), Datum.Text(name))
    }

    /** Changes the settings that you pass. `callers` is one of `everybody`, `admins`, `nobody`. */
    suspend fun configure(
        topic: String? = null,
        open: Boolean? = null,
        memberCap: Int? = null,
        membersPin: Boolean? = null,
        callers: String? = null,
        watchable: Boolean? = null,
        membersSendValues: Boolean? = null
    ): Unit {
        calls.call(
            "Group.configure",
            Datum.Text(this.id),
            topic?.let { Datum.Text(it) } ?: Datum.Absent,
            open?.let { Datum.Flag(it) } ?: Datum.Absent,
            memberCap?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            membersPin?.let { Datum.Flag(it) } ?: Datum.Absent,
            callers?.let { Datum.Text(it) } ?: Datum.Absent,
            watchable?.let { Datum.Flag(it) } ?: Datum.Absent,
            membersSendValues?.let { Datum.Flag(it) } ?: Datum.Absent
        )
    }

    /** Sets the announcement. What others have changed `since` these settings remains. */
    suspend fun setAnnouncement(text: String, since: GroupSettings? = null): Unit {
        calls.call(
            "Group.set_announcement",
            Datum.Text(this.id),
            Datum.Text(text),
            since?.let { it.origin.required().datum } ?: Datum.Absent
        )
    }

    /** Replaces all four rules for members. The defaults are those of a new group. */
    suspend fun setRules(
        adminsPost: Boolean = false,
        membersAdd: Boolean = false,
        editWithin: Duration? = null,
        recallWithin: Duration? = null
    ): Unit {
        calls.call(
            "Group.set_rules",
            Datum.Text(this.id),
            Datum.Flag(adminsPost),
            Datum.Flag(membersAdd),
            editWithin?.let { datumOf(it) } ?: Datum.Absent,
            recallWithin?.let { datumOf(it) } ?: Datum.Absent
        )
    }

    /** Replaces your application's data of the group, at most 1 KiB, or removes it. */
    suspend fun setData(data: String?): Unit {
        calls.call("Group.set_data", Datum.Text(this.id), data?.let { Datum.Text(it) } ?: Datum.Absent)
    }

    /** Pins a message, or removes its pin. A group can have 50. */
    suspend fun pin(seq: Long, on: Boolean = true): Unit {
        calls.call("Group.pin", Datum.Text(this.id), Datum.Whole(seq.toULong()), Datum.Flag(on))
    }

    /** Deletes messages of this age, also those that the group has now. Null: keeps them. */
    suspend fun keepFor(time: Duration?): Unit {
        calls.call("Group.keep_for", Datum.Text(this.id), time?.let { datumOf(it) } ?: Datum.Absent)
    }

    /** Keeps only this many of the newest messages. Null: any number. */
    suspend fun keepMessages(count: Long?): Unit {
        calls.call("Group.keep_messages", Datum.Text(this.id), count?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent)
    }

    /** From now on, replies are unread only for the followers of their thread. This cannot be undone. */
    suspend fun keepThreadsApart(): Unit {
        calls.call("Group.keep_threads_apart", Datum.Text(this.id))
    }

    /** Closes the group for good. Members can still read it. */
    suspend fun dissolve(): Unit {
        calls.call("Group.dissolve", Datum.Text(this.id))
    }

    /** Internal: for `mute`. */
    internal suspend fun muteFor(time: Duration): Unit {
        calls.call("Group.mute_for", Datum.Text(this.id), datumOf(time))
    }

    /**
     * Changes those of this user's own settings that you pass. `notify` cannot return to `default`. `notify`
     * is one of `default`, `all`, `mentions`, `nothing`.
     */
    suspend fun setPreferences(
        pinned: Boolean? = null,
        hidden: Boolean? = null,
        muted: Boolean? = null,
        notify: String? = null
    ): Unit {
        calls.call(
            "Group.set_preferences",
            Datum.Text(this.id),
            pinned?.let { Datum.Flag(it) } ?: Datum.Absent,
            hidden?.let { Datum.Flag(it) } ?: Datum.Absent,
            muted?.let { Datum.Flag(it) } ?: Datum.Absent,
            notify?.let { Datum.Text(it) } ?: Datum.Absent
        )
    }

    /** Changes the nick of this user in this group. */
    suspend fun setNick(nick: String): Unit {
        calls.call("Group.set_nick", Datum.Text(this.id), Datum.Text(nick))
    }

    /** Creates a URL with which another system posts here. Nobody can read it again. For admins. */
    suspend fun createWebhook(name: String): String {
        val result = calls.call("Group.create_webhook", Datum.Text(this.id), Datum.Text(name))
        return result.asText()
    }

    /** The webhooks of this group. Empty if this user is no admin. */
    suspend fun webhooks(): List<Webhook> {
        val result = calls.call("Group.webhooks", Datum.Text(this.id))
        return result.asItems().map { readWebhook(it.asItems(), calls) }
    }

    /** Ends one of the `webhooks`. */
    suspend fun revokeWebhook(webhook: Webhook): Unit {
        calls.call("Group.revoke_webhook", Datum.Text(this.id), webhook.origin.required().datum)
    }

    /** The commands of the bots that serve this group. */
    suspend fun commands(): List<SlashCommand> {
        val result = calls.call("Group.commands", Datum.Text(this.id))
        return result.asItems().map { readSlashCommand(it.asItems(), calls) }
    }

    /** Internal: for `members`. */
    internal suspend fun memberPage(after: ByteArray): MemberPage {
        val result = calls.call("Group.member_page", Datum.Text(this.id), Datum.Binary(after))
        return readMemberPage(result.asItems(), calls)
    }

    /** The members whose nick, or a word in it, begins with `prefix`. */
    suspend fun findMembers(prefix: String, limit: Int = 20): List<Member> {
        val result = calls.call(
            "Group.find_members",
            Datum.Text(this.id),
            Datum.Text(prefix),
            Datum.Whole(limit.toULong())
        )
        return result.asItems().map { readMember(it.asItems(), calls) }
    }

    /** The members with a role. `role` is one of `owner`, `admin`, `member`, `read_only`. */
    suspend fun membersOfRole(role: String, limit: Int = 500): List<Member> {
        val result = calls.call(
            "Group.members_of_role",
            Datum.Text(this.id),
            Datum.Text(role),
            Datum.Whole(limit.toULong())
        )
        return result.asItems().map { readMember(it.asItems(), calls) }
    }

    /** The nick and the role of this user here. */
    suspend fun ownMembership(): Member? {
        val result = calls.call("Group.own_membership", Datum.Text(this.id))
        return result.unlessAbsent()?.let { readMember(it.asItems(), calls) }
    }

    /**
     * Who is online or typing, and then each later state. Without `users`, this watches all other members of a
     * group of up to 200. The list is empty while there is no connection. A client can watch 500 users at
     * once.
     */
    fun watchPresence(users: List<String>? = null): Flow<List<Presence>> {
        return calls.stream(
            "Group.watch_presence",
            Datum.Text(this.id),
            users?.let { Datum.Items(it.map { Datum.Text(it) }) } ?: Datum.Absent
        ).map { it.asItems().map { readPresence(it.asItems(), calls) } }
    }

    /** Leaves the group. */
    suspend fun leave(): Unit {
        calls.call("Group.leave", Datum.Text(this.id))
    }

    /** Adds a user. Without a `nick`, the member has the name of that user. */
    suspend fun add(user: String, nick: String = ""): Unit {
        calls.call("Group.add", Datum.Text(this.id), Datum.Text(user), Datum.Text(nick))
    }

    /** Removes a member, who can join again if the group is open. */
    suspend fun remove(user: String): Unit {
        calls.call("Group.remove", Datum.Text(this.id), Datum.Text(user))
    }

    /**
     * Gives a member a role below that of this user. An owner can also hand the group over. `role` is one of
     * `owner`, `admin`, `member`, `read_only`.
     */
    suspend fun setRole(user: String, role: String): Unit {
        calls.call("Group.set_role", Datum.Text(this.id), Datum.Text(user), Datum.Text(role))
    }

    /** Keeps a member from posting `until` a time. Null: lets the member post again. */
    suspend fun muteMember(user: String, until: Instant?): Unit {
        calls.call(
            "Group.mute_member",
            Datum.Text(this.id),
            Datum.Text(user),
            until?.let { datumOf(it) } ?: Datum.Absent
        )
    }

    /** Removes a member, who cannot join again. */
    suspend fun ban(user: String): Unit {
        calls.call("Group.ban", Datum.Text(this.id), Datum.Text(user))
    }

    /** Lifts a ban. */
    suspend fun unban(user: String): Unit {
        calls.call("Group.unban", Datum.Text(this.id), Datum.Text(user))
    }

    /** The banned users. For admins. */
    suspend fun bans(limit: Int = 500): List<BannedUser> {
        val result = calls.call("Group.bans", Datum.Text(this.id), Datum.Whole(limit.toULong()))
        return result.asItems().map { readBannedUser(it.asItems(), calls) }
    }

    /** Why this user is banned here. Null: the user is not. */
    suspend fun ownBan(): OwnBan? {
        val result = calls.call("Group.own_ban", Datum.Text(this.id))
        return result.unlessAbsent()?.let { readOwnBan(it.asItems(), calls) }
    }

    /** Sets the least time between two messages of a member, up to six hours. Zero ends it. */
    suspend fun setSlowMode(between: Duration): Unit {
        calls.call("Group.set_slow_mode", Datum.Text(this.id), datumOf(between))
    }

    /** Shows up to 300 characters to one member, and to nobody else. For admins. */
    suspend fun tell(user: String, text: String): Unit {
        calls.call("Group.tell", Datum.Text(this.id), Datum.Text(user), Datum.Text(text))
    }

    /**
     * A link with which others can `join`, by default for 7 days. With `approval`, admins decide about each
     * user. With `accounts` or `guests`, people without an account can create one.
     */
    suspend fun createLink(
        uses: Int? = null,
        validFor: Duration? = null,
        approval: Boolean = false,
        accounts: Boolean = false,
        guests: Boolean = false,
        guestsUntil: Instant? = null
    ): String {
        val result = calls.call(
            "Group.create_link",
            Datum.Text(this.id),
            uses?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            validFor?.let { datumOf(it) } ?: Datum.Absent,
            Datum.Flag(approval),
            Datum.Flag(accounts),
            Datum.Flag(guests),
            guestsUntil?.let { datumOf(it) } ?: Datum.Absent
        )
        return result.asText()
    }

    /** Invites a user, who finds the invitation among the contacts and has 7 days to join. */
    suspend fun invite(user: String): Unit {
        calls.call("Group.invite", Datum.Text(this.id), Datum.Text(user))
    }

    /** The valid links and invitations of this user; for an admin, those of all members. */
    suspend fun invitations(): List<Invitation> {
        val result = calls.call("Group.invitations", Datum.Text(this.id))
        return result.asItems().map { readInvitation(it.asItems(), calls) }
    }

    /** Ends one of the `invitations`. */
    suspend fun withdraw(invitation: Invitation): Unit {
        calls.call("Group.withdraw", Datum.Text(this.id), invitation.origin.required().datum)
    }

    /** The users who have asked to join. Empty if this user is no admin. */
    suspend fun applicants(): List<Applicant> {
        val result = calls.call("Group.applicants", Datum.Text(this.id))
        return result.asItems().map { readApplicant(it.asItems(), calls) }
    }

    /** Lets one of the `applicants` join, or turns the user down. */
    suspend fun answerApplicant(user: String, accept: Boolean): Unit {
        calls.call("Group.answer_applicant", Datum.Text(this.id), Datum.Text(user), Datum.Flag(accept))
    }

    /**
     * Reports a message to the moderators, with a `text` of at most 300 characters. Pass what the user saw as
     * `quote`, in case that the author has just recalled it. In a direct chat, moderators get the messages
     * around it only with `withContext`. `reason` is one of `spam`, `harassment`, `hate`, `violence`,
     * `sexual`, `illegal`, `other`.
     */
    suspend fun reportMessage(
        seq: Long,
        reason: String,
        text: String = "",
        quote: String = "",
        withContext: Boolean = false
    ): Unit {
        calls.call(
            "Group.report_message",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Text(reason),
            Datum.Text(text),
            Datum.Text(quote),
            Datum.Flag(withContext)
        )
    }

    /**
     * Reports this group to the moderators. `reason` is one of `spam`, `harassment`, `hate`, `violence`,
     * `sexual`, `illegal`, `other`.
     */
    suspend fun report(reason: String, text: String = ""): Unit {
        calls.call("Group.report", Datum.Text(this.id), Datum.Text(reason), Datum.Text(text))
    }

    /** The notes of this group, the last changed one first. */
    suspend fun notes(): List<NoteSummary> {
        val result = calls.call("Group.notes", Datum.Text(this.id))
        return result.asItems().map { readNoteSummary(it.asItems(), calls) }
    }

    /** An empty note. The group has it after the first edit and `sync`. */
    suspend fun newNote(): Note {
        val result = calls.call("Group.new_note", Datum.Text(this.id))
        return readNote(result.asItems(), calls)
    }

    /** Opens a note. */
    suspend fun note(id: Long): Note {
        val result = calls.call("Group.note", Datum.Text(this.id), Datum.Whole(id.toULong()))
        return readNote(result.asItems(), calls)
    }

    /** The text of a note in the cluster, and then each later one. An editor calls `sync` then. */
    fun watchNote(id: Long): Flow<String> {
        return calls.stream("Group.watch_note", Datum.Text(this.id), Datum.Whole(id.toULong())).map { it.asText() }
    }

    /** Deletes a note. Its creator and admins can do this. */
    suspend fun deleteNote(id: Long): Unit {
        calls.call("Group.delete_note", Datum.Text(this.id), Datum.Whole(id.toULong()))
    }

    /** In an encrypted conversation: whether this device can write, who waits, and what has changed. */
    suspend fun keyStatus(): KeyStatus {
        val result = calls.call("Group.key_status", Datum.Text(this.id))
        return readKeyStatus(result.asItems(), calls)
    }

    /** The same, and then each later state. */
    fun watchKeyStatus(): Flow<KeyStatus> {
        return calls.stream("Group.watch_key_status", Datum.Text(this.id)).map { readKeyStatus(it.asItems(), calls) }
    }

    /** Lets waiting members read from now on. Ask the user first. */
    suspend fun letIn(users: List<String>): Unit {
        calls.call("Group.let_in", Datum.Text(this.id), Datum.Items(users.map { Datum.Text(it) }))
    }

    /** For admins: makes wholly new keys if the conversation is `stuck`. Nobody loses a message. */
    suspend fun restartKeys(): Unit {
        calls.call("Group.restart_keys", Datum.Text(this.id))
    }

    /**
     * Begins a call, and returns its seq. Then join it at once. It rings up to 50 members, or the other one of
     * a direct conversation. `already_exists`: join the `runningCall`.
     */
    suspend fun startCall(video: Boolean = false, ring: List<String> = emptyList()): Long {
        val result = calls.call(
            "Group.start_call",
            Datum.Text(this.id),
            Datum.Flag(video),
            Datum.Items(ring.map { Datum.Text(it) })
        )
        return result.asLong()
    }

    /** The call of this group, with the people in it. */
    suspend fun runningCall(): RunningCall? {
        val result = calls.call("Group.running_call", Datum.Text(this.id))
        return result.unlessAbsent()?.let { readRunningCall(it.asItems(), calls) }
    }

    /**
     * Ends the ring on all devices of this user. Declining ends a direct call. `already_exists`: another
     * device was first. `target_not_found`: the call has ended.
     */
    suspend fun answerRing(seq: Long, accept: Boolean): Unit {
        calls.call("Group.answer_ring", Datum.Text(this.id), Datum.Whole(seq.toULong()), Datum.Flag(accept))
    }

    /**
     * Takes a seat with an offer in SDP, which also accepts the ring. After a broken connection, pass a new
     * offer and the id of the `seat`. `target_not_found`: the call has ended.
     */
    suspend fun joinCall(seq: Long, offer: String, seat: Long? = null): CallSeat {
        val result = calls.call(
            "Group.join_call",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            Datum.Text(offer),
            seat?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent
        )
        return readCallSeat(result.asItems(), calls)
    }

    /** Hangs up. Without the id of a `seat`, gives up a call that this device has not joined yet. */
    suspend fun leaveCall(seq: Long, seat: Long? = null): Unit {
        calls.call(
            "Group.leave_call",
            Datum.Text(this.id),
            Datum.Whole(seq.toULong()),
            seat?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent
        )
    }

    /**
     * Returns when this device should stop ringing for the call of a push: the user has answered on any
     * device, also this one, the call has ended, or 45 seconds are over.
     */
    suspend fun waitForRingEnd(seq: Long): Unit {
        calls.call("Group.wait_for_ring_end", Datum.Text(this.id), Datum.Whole(seq.toULong()))
    }

    /**
     * From now on, this client can also read the group without joining it, if it is watchable. A watcher sends
     * only counts.
     */
    suspend fun allowWatching(): Unit {
        calls.call("Group.allow_watching", Datum.Text(this.id))
    }

    /**
     * From now on, the timeline keeps at most this many messages, from 10 to 5,000. If it falls far behind, it
     * continues with the newest.
     */
    suspend fun stayAtEnd(maxMessages: Int = 200): Unit {
        calls.call("Group.stay_at_end", Datum.Text(this.id), Datum.Whole(maxMessages.toULong()))
    }

    /** Whether the open group is only watched, because this user is no member. */
    suspend fun isWatching(): Boolean {
        val result = calls.call("Group.is_watching", Datum.Text(this.id))
        return (result as Datum.Flag).value
    }

    /**
     * The counts and values from now on, at most four times a second. Nobody stores them, and some may be
     * lost.
     */
    fun signals(): Flow<SignalBatch> {
        return calls.stream("Group.signals", Datum.Text(this.id)).map { readSignalBatch(it.asItems(), calls) }
    }

    /** The number of sessions that have this group open, and then each later one. */
    fun watchViewers(): Flow<Long> {
        return calls.stream("Group.watch_viewers", Datum.Text(this.id)).map { it.asLong() }
    }

    /**
     * Adds to a count, such as that of hearts. Call it for each tap: the client sends the sum four times a
     * second, each at most 100. While it waits for a connection, this does nothing.
     */
    suspend fun sendCount(name: String, count: Int = 1): Unit {
        calls.call("Group.send_count", Datum.Text(this.id), Datum.Text(name), Datum.Whole(count.toULong()))
    }

    /**
     * Sends a message whose text you write piece by piece. `placeholder` shows until the first piece. The
     * sender of the message `replyTo` can stop it.
     */
    suspend fun stream(
        placeholder: String = "",
        kind: String? = null,
        data: String? = null,
        replyTo: Long? = null,
        thread: Long? = null,
        mentions: List<String> = emptyList()
    ): StreamWriter {
        val result = calls.call(
            "Group.stream",
            Datum.Text(this.id),
            Datum.Text(placeholder),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            replyTo?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            thread?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) })
        )
        return readStreamWriter(result.asItems(), calls)
    }

    /** Replaces this user's value of a name, with at most 1 KiB. Only the current viewers get it. */
    suspend fun sendValue(name: String, value: String): Unit {
        calls.call("Group.send_value", Datum.Text(this.id), Datum.Text(name), Datum.Text(value))
    }

    /** Ends a streamed message with its text so far. For its writer, the user whom it answers, and admins. */
    suspend fun stopStream(seq: Long): Unit {
        calls.call("Group.stop_stream", Datum.Text(this.id), Datum.Whole(seq.toULong()))
    }
}

/** A user who has asked to join. */
data class Applicant(
    val user: String,
    val name: String,
    val reason: String,
    val time: Instant,
)

private fun readApplicant(fields: List<Datum>, calls: Calls) = Applicant(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    Instant.ofEpochMilli(fields[3].asLong())
)

/** A file of a group. */
data class Attachment @JvmOverloads constructor(
    /** That of an encrypted file contains its key: do not log it. */
    val id: String,
    val name: String,
    val mediaType: String,
    val size: Long,
    val width: Int,
    val height: Int,
    val thumbnail: String?,
    /** Of a video or a sound. 0: unknown. */
    val durationMs: Int = 0,
) {
    @Transient internal var origin: Origin? = null
}

private fun readAttachment(fields: List<Datum>, calls: Calls) = Attachment(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].asLong(),
    fields[4].asLong().toInt(),
    fields[5].asLong().toInt(),
    fields[6].unlessAbsent()?.let { it.asText() },
    fields[7].asLong().toInt()
).apply { origin = fields.getOrNull(8)?.let { Origin(calls, it) } }

/** Another person in a meeting. */
data class Attendee(
    val user: String,
    val name: String,
    val hasEntered: Boolean,
)

private fun readAttendee(fields: List<Datum>, calls: Calls) = Attendee(
    fields[0].asText(),
    fields[1].asText(),
    (fields[2] as Datum.Flag).value
)

data class BannedUser(
    val user: String,
    val nick: String,
    val until: Instant?,
)

private fun readBannedUser(fields: List<Datum>, calls: Calls) = BannedUser(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) }
)

/** The answer of a bot. If it is `repeated`, it was sent before, perhaps with other words. */
data class BotAnswer(
    val seq: Long,
    val repeated: Boolean,
)

private fun readBotAnswer(fields: List<Datum>, calls: Calls) = BotAnswer(
    fields[0].asLong(),
    (fields[1] as Datum.Flag).value
)

/** A message of the data channel. It has one of the three, which replaces the earlier one. */
data class CallNews(
    val view: CallView?,
    val places: CallPlaces?,
    /** `end` is one of `call_ended`, `removed`, `moved`. The last message. After `moved`, join again. */
    val end: String?,
)

private fun readCallNews(fields: List<Datum>, calls: Calls) = CallNews(
    fields[0].unlessAbsent()?.let { readCallView(it.asItems(), calls) },
    fields[1].unlessAbsent()?.let { readCallPlaces(it.asItems(), calls) },
    fields[2].unlessAbsent()?.let { it.asText() }
)

/** One device in a call. */
data class CallPerson(
    val seat: Long,
    val user: String,
    val name: String,
    val sendsMicrophone: Boolean,
    val sendsCamera: Boolean,
    val sendsScreen: Boolean,
    val raisesHand: Boolean,
    val isReconnecting: Boolean,
)

private fun readCallPerson(fields: List<Datum>, calls: Calls) = CallPerson(
    fields[0].asLong(),
    fields[1].asText(),
    fields[2].asText(),
    (fields[3] as Datum.Flag).value,
    (fields[4] as Datum.Flag).value,
    (fields[5] as Datum.Flag).value,
    (fields[6] as Datum.Flag).value,
    (fields[7] as Datum.Flag).value
)

/** Who is in the receiving track with this `mid`. */
data class CallPlace(
    val mid: String,
    val seat: Long,
    val isScreen: Boolean,
)

private fun readCallPlace(fields: List<Datum>, calls: Calls) = CallPlace(
    fields[0].asText(),
    fields[1].asLong(),
    (fields[2] as Datum.Flag).value
)

data class CallPlaces(
    /** The receiving tracks that have a source. */
    val places: List<CallPlace>,
    /** Seats, the loudest first. */
    val speaking: List<Long>,
    /** A wanted picture has stopped, so that the voices stay. */
    val lacksBandwidth: Boolean,
)

private fun readCallPlaces(fields: List<Datum>, calls: Calls) = CallPlaces(
    fields[0].asItems().map { readCallPlace(it.asItems(), calls) },
    fields[1].asItems().map { it.asLong() },
    (fields[2] as Datum.Flag).value
)

/** The place of this device in a call. It has secrets: do not log it. */
data class CallSeat(
    val id: Long,
    /** The remote description, in SDP. */
    val answer: String,
    /** A TURN server that leads only to this call, for networks without UDP. */
    val relayUrl: String,
    val relayUser: String,
    val relayPassword: String,
) {
    @Transient internal var origin: Origin? = null

    /**
     * Read this stream during the whole call. It keeps the session in the background, and renews the seat now
     * and for each new session. Its values count the renewals. It fails if a renewal finds no seat.
     */
    fun keepAlive(): Flow<Int> {
        val (calls, original) = origin.required()
        return calls.stream("CallSeat.keep_alive", original).map { it.asLong().toInt() }
    }

    /**
     * The message for the data channel that says what this device sends. Send it when the channel opens, and
     * after each change.
     */
    suspend fun encodeSignals(
        microphone: Boolean = false,
        camera: Boolean = false,
        screen: Boolean = false,
        hand: Boolean = false
    ): ByteArray {
        val (calls, original) = origin.required()
        val result = calls.call(
            "CallSeat.encode_signals",
            original,
            Datum.Flag(microphone),
            Datum.Flag(camera),
            Datum.Flag(screen),
            Datum.Flag(hand)
        )
        return (result as Datum.Binary).value
    }

    /**
     * The message that says whose pictures the app shows, the most important first. Each of the `seats` has
     * one of the `heights`, in pixels. `screens` says for each whether its screen is meant instead of its
     * camera.
     */
    suspend fun encodePictures(
        seats: List<Long>,
        heights: List<Int>,
        screens: List<Boolean> = emptyList()
    ): ByteArray {
        val (calls, original) = origin.required()
        val result = calls.call(
            "CallSeat.encode_pictures",
            original,
            Datum.Items(seats.map { Datum.Whole(it.toULong()) }),
            Datum.Items(heights.map { Datum.Whole(it.toULong()) }),
            Datum.Items(screens.map { Datum.Flag(it) })
        )
        return (result as Datum.Binary).value
    }

    /**
     * The message that leaves the call. Admins can also mute or remove a `seat`, and end the call. `action` is
     * one of `leave`, `mute`, `remove`, `end`.
     */
    suspend fun encodeAction(action: String, seat: Long = 0): ByteArray {
        val (calls, original) = origin.required()
        val result = calls.call("CallSeat.encode_action", original, Datum.Text(action), Datum.Whole(seat.toULong()))
        return (result as Datum.Binary).value
    }

    /** Reads a message of the data channel. Null: it is of a newer kind. */
    suspend fun decode(message: ByteArray): CallNews? {
        val (calls, original) = origin.required()
        val result = calls.call("CallSeat.decode", original, Datum.Binary(message))
        return result.unlessAbsent()?.let { readCallNews(it.asItems(), calls) }
    }
}

private fun readCallSeat(fields: List<Datum>, calls: Calls) = CallSeat(
    fields[0].asLong(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].asText(),
    fields[4].asText()
).apply { origin = fields.getOrNull(5)?.let { Origin(calls, it) } }

/** What the message of a call says about it. */
data class CallSummary(
    val isVideo: Boolean,
    /** When the first other member accepted. */
    val answeredAt: Instant?,
    val endedAt: Instant?,
    /** The caller, and all who have accepted. 0: the state of this call is not known yet. */
    val people: Int,
    /** A direct call that the other person has declined. */
    val isDeclined: Boolean,
    /**
     * `ownAnswer` is one of `none`, `accepted`, `declined`. What this user has done, on any device. The caller
     * has accepted.
     */
    val ownAnswer: String,
)

private fun readCallSummary(fields: List<Datum>, calls: Calls) = CallSummary(
    (fields[0] as Datum.Flag).value,
    fields[1].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    fields[2].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    fields[3].asLong().toInt(),
    (fields[4] as Datum.Flag).value,
    fields[5].asText()
)

/** The people in a call, and the rights of this seat. */
data class CallView(
    /** At most 100: this seat, all who send, those with a raised hand, and then others. */
    val people: List<CallPerson>,
    val seats: Int,
    /** If not, this seat only listens. */
    val maySend: Boolean,
    val isAdmin: Boolean,
    /** When it rises, an admin has turned the microphone off: signal that before you turn it on. */
    val timesMuted: Int,
)

private fun readCallView(fields: List<Datum>, calls: Calls) = CallView(
    fields[0].asItems().map { readCallPerson(it.asItems(), calls) },
    fields[1].asLong().toInt(),
    (fields[2] as Datum.Flag).value,
    (fields[3] as Datum.Flag).value,
    fields[4].asLong().toInt()
)

data class Colleague(
    val user: String,
    val name: String,
    val status: String,
    val picture: String?,
)

private fun readColleague(fields: List<Datum>, calls: Calls) = Colleague(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { it.asText() }
)

/** A friend, a blocked user, or one with an open request or invitation. */
data class Contact(
    val user: String,
    /**
     * `relation` is one of `none`, `friend`, `asked`, `asks`. `asked`: this user sent a request; `asks`: the
     * other one did.
     */
    val relation: String,
    val name: String,
    /** The name that this user has given the other one. */
    val remark: String,
    val greeting: String,
    val askedAt: Instant?,
    val isBlocked: Boolean,
    val invitations: List<GroupInvitation>,
)

private fun readContact(fields: List<Datum>, calls: Calls) = Contact(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].asText(),
    fields[4].asText(),
    fields[5].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    (fields[6] as Datum.Flag).value,
    fields[7].asItems().map { readGroupInvitation(it.asItems(), calls) }
)

data class Conversation @JvmOverloads constructor(
    val group: String,
    val name: String,
    /** The other user of a direct conversation. */
    val peer: String?,
    val picture: String?,
    val data: String?,
    val unread: Long,
    val mentions: Long,
    val lastNick: String?,
    val lastText: String?,
    val lastTime: Instant?,
    val isMuted: Boolean,
    val mutedUntil: Instant?,
    val isPinned: Boolean,
    val draft: String,
    /** `notify` is one of `default`, `all`, `mentions`, `nothing`. */
    val notify: String = "default",
    val unreadThreads: Int = 0,
    val threadMentions: Int = 0,
    /** How many users wait for an answer of the admins. */
    val applicants: Int = 0,
    val isEncrypted: Boolean = false,
    /** Whether this user waits for a member to let them in. */
    val isWaiting: Boolean = false,
    val isHidden: Boolean = false,
    /** The key that your server has given to the group. */
    val key: String? = null,
    /** In a group of at most 10 members: all members but this user. Empty in a larger group. */
    val others: List<OtherMember> = emptyList(),
    /** The seqs of the messages and replies with an unread mention, also of all members. */
    val unreadMentions: List<Long> = emptyList(),
)

private fun readConversation(fields: List<Datum>, calls: Calls) = Conversation(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].unlessAbsent()?.let { it.asText() },
    fields[3].unlessAbsent()?.let { it.asText() },
    fields[4].unlessAbsent()?.let { it.asText() },
    fields[5].asLong(),
    fields[6].asLong(),
    fields[7].unlessAbsent()?.let { it.asText() },
    fields[8].unlessAbsent()?.let { it.asText() },
    fields[9].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    (fields[10] as Datum.Flag).value,
    fields[11].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    (fields[12] as Datum.Flag).value,
    fields[13].asText(),
    fields[14].asText(),
    fields[15].asLong().toInt(),
    fields[16].asLong().toInt(),
    fields[17].asLong().toInt(),
    (fields[18] as Datum.Flag).value,
    (fields[19] as Datum.Flag).value,
    (fields[20] as Datum.Flag).value,
    fields[21].unlessAbsent()?.let { it.asText() },
    fields[22].asItems().map { readOtherMember(it.asItems(), calls) },
    fields[23].asItems().map { it.asLong() }
)

data class ConversationPage(
    /** The one with the newest message comes first, pinned or not. */
    val conversations: List<Conversation>,
    /** Pass it as `page`, with the same filter. Null after the last page. */
    val next: ByteArray?,
    /** Null if nothing is missing. */
    val missing: MissingConversations?,
)

private fun readConversationPage(fields: List<Datum>, calls: Calls) = ConversationPage(
    fields[0].asItems().map { readConversation(it.asItems(), calls) },
    fields[1].unlessAbsent()?.let { (it as Datum.Binary).value },
    fields[2].unlessAbsent()?.let { readMissingConversations(it.asItems(), calls) }
)

/** Internal: the ids of all conversations in their order, and those that this reader lacks. */
internal data class ConversationsChange(
    val groups: List<String>,
    val changed: List<Conversation>,
)

private fun readConversationsChange(fields: List<Datum>, calls: Calls) = ConversationsChange(
    fields[0].asItems().map { it.asText() },
    fields[1].asItems().map { readConversation(it.asItems(), calls) }
)

/** Internal: has one of the two. */
internal data class Delivery(
    val message: Message?,
    val gap: Gap?,
)

private fun readDelivery(fields: List<Datum>, calls: Calls) = Delivery(
    fields[0].unlessAbsent()?.let { readMessage(it.asItems(), calls) },
    fields[1].unlessAbsent()?.let { readGap(it.asItems(), calls) }
)

data class FollowedThread(
    val root: Long,
    val isFollowed: Boolean,
    /** At most 100. */
    val unread: Int,
    val hasUnreadMention: Boolean,
    val lastReply: Long?,
)

private fun readFollowedThread(fields: List<Datum>, calls: Calls) = FollowedThread(
    fields[0].asLong(),
    (fields[1] as Datum.Flag).value,
    fields[2].asLong().toInt(),
    (fields[3] as Datum.Flag).value,
    fields[4].unlessAbsent()?.let { it.asLong() }
)

/**
 * `incoming` could not continue at its position in a group: messages have expired before it read them, or
 * an operator has restored a backup.
 */
data class Gap(
    val group: String,
    /** `reason` is one of `expired`, `restored`. */
    val reason: String,
)

private fun readGap(fields: List<Datum>, calls: Calls) = Gap(fields[0].asText(), fields[1].asText())

data class GroupInbox(
    val group: String,
    /** The seqs of the last 100 messages that mention or answer this user. */
    val mentions: List<Long>,
    val unreadMentions: List<Long>,
    val threads: List<FollowedThread>,
)

private fun readGroupInbox(fields: List<Datum>, calls: Calls) = GroupInbox(
    fields[0].asText(),
    fields[1].asItems().map { it.asLong() },
    fields[2].asItems().map { it.asLong() },
    fields[3].asItems().map { readFollowedThread(it.asItems(), calls) }
)

/** An invitation of this user. To accept it, `join` the group. */
data class GroupInvitation(
    val group: String,
    val name: String,
    val until: Instant,
)

private fun readGroupInvitation(fields: List<Datum>, calls: Calls) = GroupInvitation(
    fields[0].asText(),
    fields[1].asText(),
    Instant.ofEpochMilli(fields[2].asLong())
)

/** What a user sees of a group before joining it. */
data class GroupPreview(
    val name: String,
    val picture: String?,
    val members: Int,
    val needsApproval: Boolean,
    val isMember: Boolean,
    val hasAsked: Boolean,
)

private fun readGroupPreview(fields: List<Datum>, calls: Calls) = GroupPreview(
    fields[0].asText(),
    fields[1].unlessAbsent()?.let { it.asText() },
    fields[2].asLong().toInt(),
    (fields[3] as Datum.Flag).value,
    (fields[4] as Datum.Flag).value,
    (fields[5] as Datum.Flag).value
)

data class GroupSettings @JvmOverloads constructor(
    val name: String,
    val topic: String,
    val announcement: String,
    /** The seqs of the pinned messages. */
    val pins: List<Long>,
    val picture: String?,
    val data: String?,
    val isOpen: Boolean,
    val isDirect: Boolean,
    val isDissolved: Boolean,
    val members: Int,
    val memberCap: Int,
    val applicants: Int,
    val adminsPost: Boolean,
    val membersAdd: Boolean,
    val membersPin: Boolean,
    val editWithin: Duration?,
    val recallWithin: Duration?,
    val keepFor: Duration?,
    val keepMessages: Long?,
    val threadsApart: Boolean,
    /** What members cannot use, such as `polls`. */
    val off: List<String>,
    /** A moderator has frozen the group: nobody can write or join. */
    val isFrozen: Boolean = false,
    /** `callers` is one of `everybody`, `admins`, `nobody`. Who may start a call, among those who may post. */
    val callers: String = "everybody",
    /** Whether others can read the group without joining it, while it is open. */
    val isWatchable: Boolean = false,
    /** Whether members can `sendValue` also if there are more than 200 of them. */
    val membersSendValues: Boolean = false,
    /** The key that your server has given to the group. */
    val key: String? = null,
) {
    @Transient internal var origin: Origin? = null
}

private fun readGroupSettings(fields: List<Datum>, calls: Calls) = GroupSettings(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].asItems().map { it.asLong() },
    fields[4].unlessAbsent()?.let { it.asText() },
    fields[5].unlessAbsent()?.let { it.asText() },
    (fields[6] as Datum.Flag).value,
    (fields[7] as Datum.Flag).value,
    (fields[8] as Datum.Flag).value,
    fields[9].asLong().toInt(),
    fields[10].asLong().toInt(),
    fields[11].asLong().toInt(),
    (fields[12] as Datum.Flag).value,
    (fields[13] as Datum.Flag).value,
    (fields[14] as Datum.Flag).value,
    fields[15].unlessAbsent()?.let { it.asLong().milliseconds },
    fields[16].unlessAbsent()?.let { it.asLong().milliseconds },
    fields[17].unlessAbsent()?.let { it.asLong().milliseconds },
    fields[18].unlessAbsent()?.let { it.asLong() },
    (fields[19] as Datum.Flag).value,
    fields[20].asItems().map { it.asText() },
    (fields[21] as Datum.Flag).value,
    fields[22].asText(),
    (fields[23] as Datum.Flag).value,
    (fields[24] as Datum.Flag).value,
    fields[25].unlessAbsent()?.let { it.asText() }
).apply { origin = fields.getOrNull(26)?.let { Origin(calls, it) } }

data class Inbox(
    val groups: List<GroupInbox>,
    /** The groups that did not answer, or did not fit into the answer. */
    val unknown: List<String>,
)

private fun readInbox(fields: List<Datum>, calls: Calls) = Inbox(
    fields[0].asItems().map { readGroupInbox(it.asItems(), calls) },
    fields[1].asItems().map { it.asText() }
)

/** A link into a group, or the invitation of one `user`. */
data class Invitation(
    val link: String,
    val user: String?,
    val createdBy: String,
    val until: Instant,
    /** 0: any number. */
    val uses: Int,
    val used: Int,
    val needsApproval: Boolean,
) {
    @Transient internal var origin: Origin? = null
}

private fun readInvitation(fields: List<Datum>, calls: Calls) = Invitation(
    fields[0].asText(),
    fields[1].unlessAbsent()?.let { it.asText() },
    fields[2].asText(),
    Instant.ofEpochMilli(fields[3].asLong()),
    fields[4].asLong().toInt(),
    fields[5].asLong().toInt(),
    (fields[6] as Datum.Flag).value
).apply { origin = fields.getOrNull(7)?.let { Origin(calls, it) } }

/** The admins of a group have turned down this user's request to join. */
data class JoinRefusal(
    val group: String,
    val name: String,
    val time: Instant,
)

private fun readJoinRefusal(fields: List<Datum>, calls: Calls) = JoinRefusal(
    fields[0].asText(),
    fields[1].asText(),
    Instant.ofEpochMilli(fields[2].asLong())
)

/** A change of who can read a conversation. */
data class KeyChange(
    /** `kind` is one of `joined`, `left`, `new_device`, `newKeys`, `intruder`. */
    val kind: String,
    val user: String,
    /** The seq after which it appears. */
    val behind: Long,
)

private fun readKeyChange(fields: List<Datum>, calls: Calls) = KeyChange(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asLong()
)

/** A device of this user that has the keys. */
data class KeyDevice(
    val id: String,
    val name: String,
    val isThis: Boolean,
    /** The user has not seen it here yet. Tell them. */
    val isNew: Boolean,
    /** A device in use renews this every 30 days. */
    val renewedAt: Instant,
)

private fun readKeyDevice(fields: List<Datum>, calls: Calls) = KeyDevice(
    fields[0].asText(),
    fields[1].asText(),
    (fields[2] as Datum.Flag).value,
    (fields[3] as Datum.Flag).value,
    Instant.ofEpochMilli(fields[4].asLong())
)

data class KeyStatus(
    /** `access` is one of `ready`, `no_keys`, `waiting`, `unconfirmed`, `stuck`, `alone`. */
    val access: String,
    /** The users for whom this device encrypts. Show them: the list of members comes from a node. */
    val readers: List<String>,
    /** The members who read nothing until somebody lets them in. */
    val waiting: List<String>,
    /** The contacts whose new keys this user must confirm. */
    val unconfirmed: List<String>,
    /** Show them as lines: no node can hide them. */
    val changes: List<KeyChange>,
)

private fun readKeyStatus(fields: List<Datum>, calls: Calls) = KeyStatus(
    fields[0].asText(),
    fields[1].asItems().map { it.asText() },
    fields[2].asItems().map { it.asText() },
    fields[3].asItems().map { it.asText() },
    fields[4].asItems().map { readKeyChange(it.asItems(), calls) }
)

/** The sender can write anything into a preview: show the host of its address too. */
data class LinkPreview(
    val url: String,
    val title: String,
    val description: String,
    /** A small JPEG. */
    val picture: ByteArray?,
) {
    @Transient internal var origin: Origin? = null
}

private fun readLinkPreview(fields: List<Datum>, calls: Calls) = LinkPreview(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { (it as Datum.Binary).value }
).apply { origin = fields.getOrNull(4)?.let { Origin(calls, it) } }

data class Meeting(
    /** The other people, up to 100. */
    val people: List<Attendee>,
    /** The number of people, with this user. */
    val count: Int,
)

private fun readMeeting(fields: List<Datum>, calls: Calls) = Meeting(
    fields[0].asItems().map { readAttendee(it.asItems(), calls) },
    fields[1].asLong().toInt()
)

data class Member @JvmOverloads constructor(
    val user: String,
    val nick: String,
    /** `role` is one of `owner`, `admin`, `member`, `read_only`. */
    val role: String,
    /** The member cannot post before this time. */
    val mutedUntil: Instant? = null,
)

private fun readMember(fields: List<Datum>, calls: Calls) = Member(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) }
)

/** Internal: `next` is empty after the last page. */
internal data class MemberPage(
    val members: List<Member>,
    val next: ByteArray,
)

private fun readMemberPage(fields: List<Datum>, calls: Calls) = MemberPage(
    fields[0].asItems().map { readMember(it.asItems(), calls) },
    (fields[1] as Datum.Binary).value
)

/** A message, or another event of the group. */
data class Message @JvmOverloads constructor(
    val group: String,
    val seq: Long,
    /** `message`, or what else happened in the group, such as `join`. */
    val event: String,
    val sender: String?,
    val nick: String,
    /** The user whom the event is about. */
    val subject: String?,
    val isOwn: Boolean,
    val time: Instant,
    /** Also has a poll or a red packet in words. */
    val text: String,
    /** What the message is in your app, such as `shop.order`. Show `text` if you do not know it. */
    val kind: String?,
    /** Every member can send any data: check it before you use it. */
    val data: String?,
    val files: List<Attachment>,
    val mentions: List<String>,
    val replyTo: Long?,
    val thread: Long?,
    val replies: Long,
    val reactions: List<Reaction>,
    val isEdited: Boolean,
    val isRecalled: Boolean,
    val poll: Poll? = null,
    val packet: RedPacket? = null,
    val preview: LinkPreview? = null,
    val mentionsAll: Boolean = false,
    /** How many times the message was forwarded. */
    val forwarded: Int = 0,
    /** The name of its first author, as the sender claims it. */
    val forwardedFrom: String? = null,
    /** When its own timer ends. The group may delete it earlier. */
    val disappearsAt: Instant? = null,
    /**
     * `unreadable` is one of `no_keys`, `key_pending`, `before_keys`, `bad_key`, `forged`, `damaged`,
     * `not_encrypted`. In an encrypted conversation: why this device cannot read the message.
     */
    val unreadable: String? = null,
    /** The same in English, with what happens next. */
    val unreadableText: String? = null,
    /**
     * `signedWith` is one of `current`, `former`, `unconfirmed`, `non_reader`. The keys of its sender that
     * have signed it. Mark the message unless they are the current ones.
     */
    val signedWith: String? = null,
    /** The call that this message has begun. Only timelines have its state. */
    val call: CallSummary? = null,
    /**
     * `streaming` is one of `writing`, `finished`, `stopped`, `interrupted`. The state of a streamed message.
     * While it is being written, timelines have its text so far.
     */
    val streaming: String? = null,
) {
    @Transient internal var origin: Origin? = null

    /**
     * Answers a message from `incoming`, in its thread if it has one, and waits for the cluster. If the
     * message comes again after a crash, the same answer is not sent again: the result is then `repeated`, and
     * has the first seq. To send several answers to one message, give each its own `key`, or always send them
     * in the same order. The seq is 0 if the cluster has accepted the answer while the home of the group is
     * unreachable. It is also 0 if no node takes it for 15 seconds while `incoming` of all groups waits: the
     * message then comes again later, and the same answer returns its seq.
     */
    suspend fun answer(
        text: String = "",
        kind: String? = null,
        data: String? = null,
        replyTo: Long? = null,
        mentions: List<String> = emptyList(),
        files: List<File> = emptyList(),
        key: String? = null
    ): BotAnswer {
        val (calls, original) = origin.required()
        val result = calls.call(
            "Message.answer",
            original,
            Datum.Text(text),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            replyTo?.let { Datum.Whole(it.toULong()) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) }),
            Datum.Items(files.map { Datum.Text(it.absolutePath) }),
            key?.let { Datum.Text(it) } ?: Datum.Absent
        )
        return readBotAnswer(result.asItems(), calls)
    }

    /**
     * Like `answer`, with a text that you write piece by piece. The sender of this message can stop it. If
     * this message comes again after a crash, the writer is that of the same answer.
     */
    suspend fun stream(
        placeholder: String = "",
        kind: String? = null,
        data: String? = null,
        mentions: List<String> = emptyList(),
        key: String? = null
    ): StreamWriter {
        val (calls, original) = origin.required()
        val result = calls.call(
            "Message.stream",
            original,
            Datum.Text(placeholder),
            kind?.let { Datum.Text(it) } ?: Datum.Absent,
            data?.let { Datum.Text(it) } ?: Datum.Absent,
            Datum.Items(mentions.map { Datum.Text(it) }),
            key?.let { Datum.Text(it) } ?: Datum.Absent
        )
        return readStreamWriter(result.asItems(), calls)
    }
}

private fun readMessage(fields: List<Datum>, calls: Calls) = Message(
    fields[0].asText(),
    fields[1].asLong(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { it.asText() },
    fields[4].asText(),
    fields[5].unlessAbsent()?.let { it.asText() },
    (fields[6] as Datum.Flag).value,
    Instant.ofEpochMilli(fields[7].asLong()),
    fields[8].asText(),
    fields[9].unlessAbsent()?.let { it.asText() },
    fields[10].unlessAbsent()?.let { it.asText() },
    fields[11].asItems().map { readAttachment(it.asItems(), calls) },
    fields[12].asItems().map { it.asText() },
    fields[13].unlessAbsent()?.let { it.asLong() },
    fields[14].unlessAbsent()?.let { it.asLong() },
    fields[15].asLong(),
    fields[16].asItems().map { readReaction(it.asItems(), calls) },
    (fields[17] as Datum.Flag).value,
    (fields[18] as Datum.Flag).value,
    fields[19].unlessAbsent()?.let { readPoll(it.asItems(), calls) },
    fields[20].unlessAbsent()?.let { readRedPacket(it.asItems(), calls) },
    fields[21].unlessAbsent()?.let { readLinkPreview(it.asItems(), calls) },
    (fields[22] as Datum.Flag).value,
    fields[23].asLong().toInt(),
    fields[24].unlessAbsent()?.let { it.asText() },
    fields[25].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    fields[26].unlessAbsent()?.let { it.asText() },
    fields[27].unlessAbsent()?.let { it.asText() },
    fields[28].unlessAbsent()?.let { it.asText() },
    fields[29].unlessAbsent()?.let { readCallSummary(it.asItems(), calls) },
    fields[30].unlessAbsent()?.let { it.asText() }
).apply { origin = fields.getOrNull(31)?.let { Origin(calls, it) } }

/** A part of the history, the oldest message first. */
data class MessagePage(
    val messages: List<Message>,
    /** Pass it to `history` for older messages. Null if there are none. */
    val before: Long?,
)

private fun readMessagePage(fields: List<Datum>, calls: Calls) = MessagePage(
    fields[0].asItems().map { readMessage(it.asItems(), calls) },
    fields[1].unlessAbsent()?.let { it.asLong() }
)

/** The conversations that the node could not examine, because their home regions are unreachable. */
data class MissingConversations(
    val count: Int,
    val regions: List<String>,
)

private fun readMissingConversations(fields: List<Datum>, calls: Calls) = MissingConversations(
    fields[0].asLong().toInt(),
    fields[1].asItems().map { it.asText() }
)

/** A decision about a message (`group` and `seq`), a `group` or a `user`. */
data class ModeratorNotice(
    /** The words of the moderator. May be empty. */
    val text: String,
    val time: Instant,
    val group: String?,
    val seq: Long?,
    val user: String?,
    /** Of the group or the user. Empty for a direct chat. */
    val name: String,
    /** This user was reported, or their message or group. Otherwise this user is a reporter. */
    val isAuthor: Boolean,
    /**
     * `decision` is one of `dismiss`, `remove`, `mute`, `ban`, `disable`, `remove_all`, `freeze`, `dissolve`,
     * `lift`, `acted`. Reporters learn only `dismiss` or `acted`. For an author, `dismiss` rejects the answer.
     */
    val decision: String,
    /** Only for the author: the reason of a report, or `rule` for a word list or the check. */
    val reason: String?,
    /** The end of a mute or a ban. */
    val endsAt: Instant?,
    val mayAnswer: Boolean,
    val isSeen: Boolean,
) {
    @Transient internal var origin: Origin? = null
}

private fun readModeratorNotice(fields: List<Datum>, calls: Calls) = ModeratorNotice(
    fields[0].asText(),
    Instant.ofEpochMilli(fields[1].asLong()),
    fields[2].unlessAbsent()?.let { it.asText() },
    fields[3].unlessAbsent()?.let { it.asLong() },
    fields[4].unlessAbsent()?.let { it.asText() },
    fields[5].asText(),
    (fields[6] as Datum.Flag).value,
    fields[7].asText(),
    fields[8].unlessAbsent()?.let { it.asText() },
    fields[9].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    (fields[10] as Datum.Flag).value,
    (fields[11] as Datum.Flag).value
).apply { origin = fields.getOrNull(12)?.let { Origin(calls, it) } }

/** An open note. Edits of others enter it only with `sync`. */
data class Note(
    val id: Long,
) {
    @Transient internal var origin: Origin? = null

    /** The text, with the edits that are not sent yet. Its first line is the title. */
    suspend fun text(): String {
        val (calls, original) = origin.required()
        val result = calls.call("Note.text", original)
        return result.asText()
    }

    /**
     * Changes the text to this one with the fewest edits. They stay in memory until `sync`. An edit during a
     * `sync` that changes the text fails with `conflict`.
     */
    suspend fun setText(text: String): Unit {
        val (calls, original) = origin.required()
        calls.call("Note.set_text", original, Datum.Text(text))
    }

    /** Replaces `deleted` characters at a position. Both count Unicode code points. */
    suspend fun splice(at: Int, deleted: Int, inserted: String): Unit {
        val (calls, original) = origin.required()
        calls.call(
            "Note.splice",
            original,
            Datum.Whole(at.toULong()),
            Datum.Whole(deleted.toULong()),
            Datum.Text(inserted)
        )
    }

    /**
     * Sends the edits, merges those of others, and returns the text: make further edits on that one. After an
     * error the edits stay, so call it again.
     */
    suspend fun sync(): String {
        val (calls, original) = origin.required()
        val result = calls.call("Note.sync", original)
        return result.asText()
    }

    /** The earlier texts, the newest first. */
    suspend fun versions(): List<NoteVersion> {
        val (calls, original) = origin.required()
        val result = calls.call("Note.versions", original)
        return result.asItems().map { readNoteVersion(it.asItems(), calls) }
    }
}

private fun readNote(fields: List<Datum>, calls: Calls) = Note(
    fields[0].asLong()
).apply { origin = fields.getOrNull(1)?.let { Origin(calls, it) } }

data class NoteSummary(
    val id: Long,
    val title: String,
    val preview: String,
    val changedAt: Instant,
    val writers: List<String>,
)

private fun readNoteSummary(fields: List<Datum>, calls: Calls) = NoteSummary(
    fields[0].asLong(),
    fields[1].asText(),
    fields[2].asText(),
    Instant.ofEpochMilli(fields[3].asLong()),
    fields[4].asItems().map { it.asText() }
)

data class NoteVersion(
    val text: String,
    val replacedAt: Instant,
)

private fun readNoteVersion(fields: List<Datum>, calls: Calls) = NoteVersion(
    fields[0].asText(),
    Instant.ofEpochMilli(fields[1].asLong())
)

/** A line in a group that only this user sees. */
data class Notice(
    val text: String,
    val sender: String?,
    val bot: String?,
    /** The seq after which it appears. */
    val behind: Long,
    val time: Instant,
)

private fun readNotice(fields: List<Datum>, calls: Calls) = Notice(
    fields[0].asText(),
    fields[1].unlessAbsent()?.let { it.asText() },
    fields[2].unlessAbsent()?.let { it.asText() },
    fields[3].asLong(),
    Instant.ofEpochMilli(fields[4].asLong())
)

data class OpenGroup(
    val group: String,
    val name: String,
    val topic: String,
    val picture: String?,
    val members: Int,
)

private fun readOpenGroup(fields: List<Datum>, calls: Calls) = OpenGroup(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { it.asText() },
    fields[4].asLong().toInt()
)

/** Another member of a small group. */
data class OtherMember(
    val user: String,
    val name: String,
)

private fun readOtherMember(fields: List<Datum>, calls: Calls) = OtherMember(
    fields[0].asText(),
    fields[1].asText()
)

data class OwnBan(
    val groupName: String,
    val reason: String,
    val until: Instant?,
)

private fun readOwnBan(fields: List<Datum>, calls: Calls) = OwnBan(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) }
)

data class Person @JvmOverloads constructor(
    val user: String,
    val name: String,
    val status: String,
    val picture: String?,
    val data: String?,
    /** The kind of user, such as `guest`. */
    val kind: String? = null,
    /** When the account ends. */
    val until: Instant? = null,
    val isDisabled: Boolean = false,
    /** Users learn this and `quietTime` only of themselves. */
    val hidesReceipts: Boolean = false,
    val quietTime: QuietTime? = null,
    /** The account was deleted, and has no name. */
    val isErased: Boolean = false,
)

private fun readPerson(fields: List<Datum>, calls: Calls) = Person(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { it.asText() },
    fields[4].unlessAbsent()?.let { it.asText() },
    fields[5].unlessAbsent()?.let { it.asText() },
    fields[6].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    (fields[7] as Datum.Flag).value,
    (fields[8] as Datum.Flag).value,
    fields[9].unlessAbsent()?.let { readQuietTime(it.asItems(), calls) },
    (fields[10] as Datum.Flag).value
)

data class Poll(
    val question: String,
    val options: List<PollOption>,
    val allowsSeveral: Boolean,
    val isAnonymous: Boolean,
    val closesAt: Instant?,
    val voters: Long,
    /** Whether somebody has closed it. It also closes at its time. */
    val isClosed: Boolean,
)

private fun readPoll(fields: List<Datum>, calls: Calls) = Poll(
    fields[0].asText(),
    fields[1].asItems().map { readPollOption(it.asItems(), calls) },
    (fields[2] as Datum.Flag).value,
    (fields[3] as Datum.Flag).value,
    fields[4].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) },
    fields[5].asLong(),
    (fields[6] as Datum.Flag).value
)

data class PollOption(
    val text: String,
    val votes: Long,
    val isOwn: Boolean,
)

private fun readPollOption(fields: List<Datum>, calls: Calls) = PollOption(
    fields[0].asText(),
    fields[1].asLong(),
    (fields[2] as Datum.Flag).value
)

data class Presence(
    val user: String,
    val isOnline: Boolean,
    val isTyping: Boolean,
)

private fun readPresence(fields: List<Datum>, calls: Calls) = Presence(
    fields[0].asText(),
    (fields[1] as Datum.Flag).value,
    (fields[2] as Datum.Flag).value
)

/** The services through which the cluster can send push notifications. */
data class PushServices(
    val apns: Boolean,
    val fcm: Boolean,
    val other: Boolean,
)

private fun readPushServices(fields: List<Datum>, calls: Calls) = PushServices(
    (fields[0] as Datum.Flag).value,
    (fields[1] as Datum.Flag).value,
    (fields[2] as Datum.Flag).value
)

/** When a user gets no push notifications: each day between two minutes, and until a time. */
data class QuietTime(
    val fromMinute: Int,
    val toMinute: Int,
    val zone: String,
    val until: Instant?,
)

private fun readQuietTime(fields: List<Datum>, calls: Calls) = QuietTime(
    fields[0].asLong().toInt(),
    fields[1].asLong().toInt(),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { Instant.ofEpochMilli(it.asLong()) }
)

data class Reaction(
    val emoji: String,
    val count: Long,
    val isOwn: Boolean,
)

private fun readReaction(fields: List<Datum>, calls: Calls) = Reaction(
    fields[0].asText(),
    fields[1].asLong(),
    (fields[2] as Datum.Flag).value
)

/** What one member did with a message. */
data class Reactor(
    val user: String,
    val emoji: List<String>,
    /** The options that the member chose. Empty in an anonymous poll. */
    val choices: List<Int>,
    /** The member's share of a red packet. */
    val cents: Long?,
)

private fun readReactor(fields: List<Datum>, calls: Calls) = Reactor(
    fields[0].asText(),
    fields[1].asItems().map { it.asText() },
    fields[2].asItems().map { it.asLong().toInt() },
    fields[3].unlessAbsent()?.let { it.asLong() }
)

data class ReadPosition(
    /** The member has read all messages up to this seq. */
    val read: Long,
    /** The last seq that has reached the member. With more than 20 members, only reading counts. */
    val delivered: Long,
)

private fun readReadPosition(fields: List<Datum>, calls: Calls) = ReadPosition(
    fields[0].asLong(),
    fields[1].asLong()
)

data class Receipts(
    /** For each seq, the members who have read it, with its sender. */
    val readers: List<Long>,
    val members: Long,
)

private fun readReceipts(fields: List<Datum>, calls: Calls) = Receipts(
    fields[0].asItems().map { it.asLong() },
    fields[1].asLong()
)

data class RedPacket(
    val greeting: String,
    val cents: Long,
    val shares: Int,
    val hasEqualShares: Boolean,
    /** `state` is one of `waiting`, `open`, `ended`, `unpaid`. */
    val state: String,
    val taken: Int,
    val takenCents: Long,
    val endsAt: Instant,
    val ownCents: Long?,
)

private fun readRedPacket(fields: List<Datum>, calls: Calls) = RedPacket(
    fields[0].asText(),
    fields[1].asLong(),
    fields[2].asLong().toInt(),
    (fields[3] as Datum.Flag).value,
    fields[4].asText(),
    fields[5].asLong().toInt(),
    fields[6].asLong(),
    Instant.ofEpochMilli(fields[7].asLong()),
    fields[8].unlessAbsent()?.let { it.asLong() }
)

/** A part of a thread, the oldest reply first. */
data class Replies(
    val messages: List<Message>,
    val hasOlder: Boolean,
)

private fun readReplies(fields: List<Datum>, calls: Calls) = Replies(
    fields[0].asItems().map { readMessage(it.asItems(), calls) },
    (fields[1] as Datum.Flag).value
)

/** A call that rings for this user. */
data class Ring(
    val group: String,
    /** That of its message, which names the call. */
    val seq: Long,
    val isVideo: Boolean,
    val caller: String,
    val callerName: String,
    /** The latest end, by the clock of this device. */
    val until: Instant,
)

private fun readRing(fields: List<Datum>, calls: Calls) = Ring(
    fields[0].asText(),
    fields[1].asLong(),
    (fields[2] as Datum.Flag).value,
    fields[3].asText(),
    fields[4].asText(),
    Instant.ofEpochMilli(fields[5].asLong())
)

data class RunningCall(
    /** That of its message, which names the call. */
    val seq: Long,
    val isVideo: Boolean,
    val startedAt: Instant,
    /** Whether it still rings for this user. */
    val isRinging: Boolean,
    /** The first 50. */
    val people: List<CallPerson>,
    /** How many devices are in it. */
    val seats: Int,
)

private fun readRunningCall(fields: List<Datum>, calls: Calls) = RunningCall(
    fields[0].asLong(),
    (fields[1] as Datum.Flag).value,
    Instant.ofEpochMilli(fields[2].asLong()),
    (fields[3] as Datum.Flag).value,
    fields[4].asItems().map { readCallPerson(it.asItems(), calls) },
    fields[5].asLong().toInt()
)

data class SafetyNumber(
    val digits: String,
    val isCompared: Boolean,
    /** The compared contact has other keys. Nothing is sent until `setCompared`. */
    val hasChanged: Boolean,
)

private fun readSafetyNumber(fields: List<Datum>, calls: Calls) = SafetyNumber(
    fields[0].asText(),
    (fields[1] as Datum.Flag).value,
    (fields[2] as Datum.Flag).value
)

/** A message of this user that waits for its time. */
data class ScheduledMessage(
    val id: Long,
    val time: Instant,
    val text: String,
    val kind: String?,
    val data: String?,
    val files: List<Attachment>,
    /** The error code with which the group refused it at its time. */
    val refused: String?,
)

private fun readScheduledMessage(fields: List<Datum>, calls: Calls) = ScheduledMessage(
    fields[0].asLong(),
    Instant.ofEpochMilli(fields[1].asLong()),
    fields[2].asText(),
    fields[3].unlessAbsent()?.let { it.asText() },
    fields[4].unlessAbsent()?.let { it.asText() },
    fields[5].asItems().map { readAttachment(it.asItems(), calls) },
    fields[6].unlessAbsent()?.let { it.asText() }
)

data class SearchHit(
    val message: Message,
    val isSimilar: Boolean,
    /** The words to highlight. */
    val words: List<String>,
)

private fun readSearchHit(fields: List<Datum>, calls: Calls) = SearchHit(
    readMessage(fields[0].asItems(), calls),
    (fields[1] as Datum.Flag).value,
    fields[2].asItems().map { it.asText() }
)

/** Some hits: exact ones first, and of equal ones the newest. */
data class SearchPage @JvmOverloads constructor(
    val hits: List<SearchHit>,
    /** Pass it as `page` for further hits. Null after the last page. */
    val nextPage: ByteArray?,
    /** The regions that did not answer. */
    val incompleteRegions: List<String>,
    /** Old messages of these groups are in the archive, which no search covers. */
    val archived: Boolean = false,
)

private fun readSearchPage(fields: List<Datum>, calls: Calls) = SearchPage(
    fields[0].asItems().map { readSearchHit(it.asItems(), calls) },
    fields[1].unlessAbsent()?.let { (it as Datum.Binary).value },
    fields[2].asItems().map { it.asText() },
    (fields[3] as Datum.Flag).value
)

/** The signals of a group since the last batch, with those of this client. */
data class SignalBatch(
    /** The sum for each name. */
    val counts: Map<String, Long>,
    /** The newest value for each sender and name. */
    val values: List<SignalValue>,
)

private fun readSignalBatch(fields: List<Datum>, calls: Calls) = SignalBatch(
    fields[0].asMap { it.asLong() },
    fields[1].asItems().map { readSignalValue(it.asItems(), calls) }
)

/** Members can send any text: check it before you use it. */
data class SignalValue(
    /** Null: your application. */
    val sender: String?,
    val name: String,
    val value: String,
)

private fun readSignalValue(fields: List<Datum>, calls: Calls) = SignalValue(
    fields[0].unlessAbsent()?.let { it.asText() },
    fields[1].asText(),
    fields[2].asText()
)

/** To run it, send a slash, its name and more text, such as `/dice 2`. */
data class SlashCommand(
    val name: String,
    val hint: String,
    val bot: String,
)

private fun readSlashCommand(fields: List<Datum>, calls: Calls) = SlashCommand(
    fields[0].asText(),
    fields[1].asText(),
    fields[2].asText()
)

data class Sticker(
    val name: String,
    /** Whether `:name:` stands for it in texts and reactions. */
    val isEmoji: Boolean,
    val addedBy: String?,
    val picture: Attachment,
) {
    @Transient internal var origin: Origin? = null
}

private fun readSticker(fields: List<Datum>, calls: Calls) = Sticker(
    fields[0].asText(),
    (fields[1] as Datum.Flag).value,
    fields[2].unlessAbsent()?.let { it.asText() },
    readAttachment(fields[3].asItems(), calls)
).apply { origin = fields.getOrNull(4)?.let { Origin(calls, it) } }

/** A message that is being written. After 60 KiB, its text continues in a next message. */
data class StreamWriter(
    val seq: Long,
    /** Whether an earlier run has begun this message. Its `text` is then what viewers last saw. */
    val isRepeated: Boolean,
) {
    @Transient internal var origin: Origin? = null

    /** The text so far. */
    suspend fun text(): String {
        val (calls, original) = origin.required()
        val result = calls.call("StreamWriter.text", original)
        return result.asText()
    }

    /**
     * Adds text, up to 60 KiB a call. Await one call before the next; none waits for the network. Returns
     * false if the message takes no more, because it was stopped, recalled or finished.
     */
    suspend fun append(text: String): Boolean {
        val (calls, original) = origin.required()
        val result = calls.call("StreamWriter.append", original, Datum.Text(text))
        return (result as Datum.Flag).value
    }

    /** Replaces the whole text, also one that the cluster has refused. Returns the same as `append`. */
    suspend fun replace(text: String): Boolean {
        val (calls, original) = origin.required()
        val result = calls.call("StreamWriter.replace", original, Datum.Text(text))
        return (result as Datum.Flag).value
    }

    /** Waits until `append` would add nothing. Use it to cancel the work that makes the text. */
    suspend fun waitForStop(): Unit {
        val (calls, original) = origin.required()
        calls.call("StreamWriter.wait_for_stop", original)
    }

    /**
     * Stores the whole text, and waits for the cluster. Returns false if somebody has stopped or recalled the
     * message first.
     */
    suspend fun end(): Boolean {
        val (calls, original) = origin.required()
        val result = calls.call("StreamWriter.end", original)
        return (result as Datum.Flag).value
    }
}

private fun readStreamWriter(fields: List<Datum>, calls: Calls) = StreamWriter(
    fields[0].asLong(),
    (fields[1] as Datum.Flag).value
).apply { origin = fields.getOrNull(2)?.let { Origin(calls, it) } }

/** Internal: the seqs of all messages in their order, and those that this reader lacks. */
internal data class TimelineChange(
    val seqs: List<Long>,
    val changed: List<Message>,
    val unsent: List<Unsent>,
    val notices: List<Notice>,
    val hasOlder: Boolean,
)

private fun readTimelineChange(fields: List<Datum>, calls: Calls) = TimelineChange(
    fields[0].asItems().map { it.asLong() },
    fields[1].asItems().map { readMessage(it.asItems(), calls) },
    fields[2].asItems().map { readUnsent(it.asItems(), calls) },
    fields[3].asItems().map { readNotice(it.asItems(), calls) },
    (fields[4] as Datum.Flag).value
)

data class Unread(
    /** The groups with unread messages. */
    val groups: List<UnreadCount>,
    /** The groups without a count, because their home is unreachable. */
    val unknown: List<String>,
)

private fun readUnread(fields: List<Datum>, calls: Calls) = Unread(
    fields[0].asItems().map { readUnreadCount(it.asItems(), calls) },
    fields[1].asItems().map { it.asText() }
)

data class UnreadCount(
    val group: String,
    val unread: Long,
    val mentions: Long,
    val mentionsOfAll: Long,
)

private fun readUnreadCount(fields: List<Datum>, calls: Calls) = UnreadCount(
    fields[0].asText(),
    fields[1].asLong(),
    fields[2].asLong(),
    fields[3].asLong()
)

data class UnreadTotal(
    val unread: Long,
    val mentions: Long,
    val mentionsOfAll: Long,
    /** The number of conversations with unread messages. */
    val conversations: Int,
    /** Null if the sums are complete. */
    val missing: MissingConversations?,
)

private fun readUnreadTotal(fields: List<Datum>, calls: Calls) = UnreadTotal(
    fields[0].asLong(),
    fields[1].asLong(),
    fields[2].asLong(),
    fields[3].asLong().toInt(),
    fields[4].unlessAbsent()?.let { readMissingConversations(it.asItems(), calls) }
)

/** A message that waits on this device. */
data class Unsent(
    val id: Long,
    val text: String,
)

private fun readUnsent(fields: List<Datum>, calls: Calls) = Unsent(fields[0].asLong(), fields[1].asText())

/** How far an upload is, in bytes. */
data class UploadProgress(
    val sent: Long,
    val size: Long,
    val file: Attachment?,
)

private fun readUploadProgress(fields: List<Datum>, calls: Calls) = UploadProgress(
    fields[0].asLong(),
    fields[1].asLong(),
    fields[2].unlessAbsent()?.let { readAttachment(it.asItems(), calls) }
)

/** A URL with which another system posts into a group. */
data class Webhook(
    val name: String,
    val createdBy: String?,
    val time: Instant,
) {
    @Transient internal var origin: Origin? = null
}

private fun readWebhook(fields: List<Datum>, calls: Calls) = Webhook(
    fields[0].asText(),
    fields[1].unlessAbsent()?.let { it.asText() },
    Instant.ofEpochMilli(fields[2].asLong())
).apply { origin = fields.getOrNull(3)?.let { Origin(calls, it) } }
