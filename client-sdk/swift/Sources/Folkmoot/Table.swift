// Generated from client-sdk/ffi/src/table/ by `make phones PHONES=generate`. Do not edit.
import FolkmootBindings
import Foundation

extension Folkmoot {

    /// Asks a node to read a page, for `send`. Nil if it has no preview, or cannot be reached.
    @discardableResult
    public func previewLink(_ url: String) async throws -> Folkmoot.LinkPreview? {
        let result = try await calls.call("Folkmoot.preview_link", [Datum.text(value: url)])
        return try result.asOptional { try Folkmoot.LinkPreview($0.asItems(), calls) }
    }

    /// Internal: for `incoming`. `start` is one of `joined`, `now`, `history`.
    func deliveries(_ start: String) -> AsyncThrowingStream<Folkmoot.Delivery, Error> {
        return calls.stream("Folkmoot.deliveries", [
            Datum.text(value: start)
        ]) { result, calls in try Folkmoot.Delivery(result.asItems(), calls) }
    }

    /// Makes `conversations` load only this many of the newest conversations, and the pinned ones; others enter
    /// the list when they have news. Call it first, and with a higher number to load more. 0 removes the limit.
    public func limitConversations(_ limit: Int) async throws {
        _ = try await calls.call("Folkmoot.limit_conversations", [
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
    }

    /// The messages with these words, exact hits first: from this device and, with a connection, from the
    /// server.
    @discardableResult
    public func search(_ text: String, limit: Int = 50) async throws -> [Folkmoot.Message] {
        let result = try await calls.call("Folkmoot.search", [
            Datum.text(value: text),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Message($0.asItems(), calls) }
    }

    /// A page of hits of the server, which finds a new message after a few seconds.
    @discardableResult
    public func searchServer(
        _ query: String,
        group: String? = nil,
        sender: String? = nil,
        limit: Int = 20,
        page: Data? = nil
    ) async throws -> Folkmoot.SearchPage {
        let result = try await calls.call("Folkmoot.search_server", [
            Datum.text(value: query),
            Datum(optional: group) { Datum.text(value: $0) },
            Datum(optional: sender) { Datum.text(value: $0) },
            Datum.whole(value: UInt64(truncatingIfNeeded: limit)),
            Datum(optional: page) { Datum.binary(value: $0) }
        ])
        return try Folkmoot.SearchPage(result.asItems(), calls)
    }

    /// The unread counts of all groups.
    @discardableResult
    public func unread() async throws -> Folkmoot.Unread {
        let result = try await calls.call("Folkmoot.unread", [])
        return try Folkmoot.Unread(result.asItems(), calls)
    }

    /// A page of up to 100 conversations for which every argument that you pass holds. A group's data must have
    /// each field of `data` with an equal value. The page is not kept up to date.
    @discardableResult
    public func queryConversations(
        unread: Bool? = nil,
        muted: Bool? = nil,
        hidden: Bool? = nil,
        pinned: Bool? = nil,
        data: String? = nil,
        limit: Int = 100,
        page: Data? = nil
    ) async throws -> Folkmoot.ConversationPage {
        let result = try await calls.call("Folkmoot.query_conversations", [
            Datum(optional: unread) { Datum.flag(value: $0) },
            Datum(optional: muted) { Datum.flag(value: $0) },
            Datum(optional: hidden) { Datum.flag(value: $0) },
            Datum(optional: pinned) { Datum.flag(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum.whole(value: UInt64(truncatingIfNeeded: limit)),
            Datum(optional: page) { Datum.binary(value: $0) }
        ])
        return try Folkmoot.ConversationPage(result.asItems(), calls)
    }

    /// Sums up the unread messages in one request. It filters like `queryConversations`.
    @discardableResult
    public func unreadTotal(
        muted: Bool? = nil,
        hidden: Bool? = nil,
        pinned: Bool? = nil,
        data: String? = nil
    ) async throws -> Folkmoot.UnreadTotal {
        let result = try await calls.call("Folkmoot.unread_total", [
            Datum(optional: muted) { Datum.flag(value: $0) },
            Datum(optional: hidden) { Datum.flag(value: $0) },
            Datum(optional: pinned) { Datum.flag(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) }
        ])
        return try Folkmoot.UnreadTotal(result.asItems(), calls)
    }

    /// The messages that mention or answer this user in these groups, and the followed threads.
    @discardableResult
    public func inbox(_ groups: [String]) async throws -> Folkmoot.Inbox {
        let result = try await calls.call("Folkmoot.inbox", [Datum(list: groups) { Datum.text(value: $0) }])
        return try Folkmoot.Inbox(result.asItems(), calls)
    }

    /// Internal: for `download_picture`.
    func savePicture(_ user: String, picture: String, path: URL) async throws {
        _ = try await calls.call("Folkmoot.save_picture", [
            Datum.text(value: user),
            Datum.text(value: picture),
            Datum.text(value: path.path)
        ])
    }

    /// Saves the `picture` of a `GroupPreview`.
    public func downloadGroupPicture(_ link: String, picture: String, to: URL) async throws {
        _ = try await calls.call("Folkmoot.download_group_picture", [
            Datum.text(value: link),
            Datum.text(value: picture),
            Datum.text(value: to.path)
        ])
    }

    /// Sets the picture of this user.
    public func setPicture(_ path: URL) async throws {
        _ = try await calls.call("Folkmoot.set_picture", [Datum.text(value: path.path)])
    }

    /// Removes the picture of this user.
    public func removePicture() async throws {
        _ = try await calls.call("Folkmoot.remove_picture", [])
    }

    /// The money of this user, in cents. Nil if your application keeps the accounts.
    @discardableResult
    public func balance() async throws -> UInt64? {
        let result = try await calls.call("Folkmoot.balance", [])
        return try result.asOptional { try $0.asWhole() }
    }

    /// Creates a group that this user owns. Every user can join an open one. Its home is `region`; by default
    /// the user's if that has a jurisdiction, otherwise the node's.
    @discardableResult
    public func createGroup(
        _ name: String,
        isOpen open: Bool = false,
        historyFromJoin: Bool = false,
        region: String = ""
    ) async throws -> Folkmoot.Group {
        let result = try await calls.call("Folkmoot.create_group", [
            Datum.text(value: name),
            Datum.flag(value: open),
            Datum.flag(value: historyFromJoin),
            Datum.text(value: region)
        ])
        return try Folkmoot.Group(id: result.asText(), calls: calls)
    }

    /// The conversation with one other user.
    @discardableResult
    public func openDirect(with user: String) async throws -> Folkmoot.Group {
        let result = try await calls.call("Folkmoot.open_direct", [Datum.text(value: user)])
        return try Folkmoot.Group(id: result.asText(), calls: calls)
    }

    /// Internal: for `conversations`.
    func conversationChanges() -> AsyncThrowingStream<Folkmoot.ConversationsChange, Error> {
        return calls.stream("Folkmoot.conversation_changes", []) { result, calls in try Folkmoot.ConversationsChange(result.asItems(), calls) }
    }

    /// The conversations that this user has hidden, and then each later list.
    public func watchHiddenConversations() -> AsyncThrowingStream<[Folkmoot.Conversation], Error> {
        return calls.stream("Folkmoot.watch_hidden_conversations", []) { result, calls in try result.asItems().map { try Folkmoot.Conversation($0.asItems(), calls) } }
    }

    /// The groups that every colleague can join, if the cluster is a team.
    @discardableResult
    public func openGroups(search: String = "") async throws -> [Folkmoot.OpenGroup] {
        let result = try await calls.call("Folkmoot.open_groups", [Datum.text(value: search)])
        return try result.asItems().map { try Folkmoot.OpenGroup($0.asItems(), calls) }
    }

    /// Joins with a link, or with the id of a group that is open or has invited this user. Nil: its admins must
    /// agree first, and see the `reason`.
    @discardableResult
    public func join(_ link: String, nick: String = "", reason: String = "") async throws -> Folkmoot.Group? {
        let result = try await calls.call("Folkmoot.join", [
            Datum.text(value: link),
            Datum.text(value: nick),
            Datum.text(value: reason)
        ])
        return try result.asOptional { try Folkmoot.Group(id: $0.asText(), calls: calls) }
    }

    /// Shows a group before this user joins it.
    @discardableResult
    public func previewGroup(_ link: String) async throws -> Folkmoot.GroupPreview {
        let result = try await calls.call("Folkmoot.preview_group", [Datum.text(value: link)])
        return try Folkmoot.GroupPreview(result.asItems(), calls)
    }

    /// This user's requests to join that admins have turned down.
    @discardableResult
    public func joinRefusals() async throws -> [Folkmoot.JoinRefusal] {
        let result = try await calls.call("Folkmoot.join_refusals", [])
        return try result.asItems().map { try Folkmoot.JoinRefusal($0.asItems(), calls) }
    }

    /// Removes a group from the `joinRefusals`, on all devices.
    public func dismissJoinRefusal(_ group: String) async throws {
        _ = try await calls.call("Folkmoot.dismiss_join_refusal", [Datum.text(value: group)])
    }

    /// Declines the invitation of a user into a group. That user does not learn of it.
    public func declineInvitation(of user: String, group: String) async throws {
        _ = try await calls.call("Folkmoot.decline_invitation", [Datum.text(value: user), Datum.text(value: group)])
    }

    /// The people within about 50 metres who typed the same four digits, and then each later state. They see
    /// this user while you read it. `accuracy` is in metres.
    public func watchMeeting(
        _ digits: String,
        latitude: Double,
        longitude: Double,
        accuracy: Double
    ) -> AsyncThrowingStream<Folkmoot.Meeting, Error> {
        return calls.stream("Folkmoot.watch_meeting", [
            Datum.text(value: digits),
            Datum.real(value: latitude),
            Datum.real(value: longitude),
            Datum.real(value: accuracy)
        ]) { result, calls in try Folkmoot.Meeting(result.asItems(), calls) }
    }

    /// Enters the group of the people in `watchMeeting`. The first one to enter owns it.
    @discardableResult
    public func enterMeeting(
        _ digits: String,
        latitude: Double,
        longitude: Double,
        accuracy: Double
    ) async throws -> Folkmoot.Group {
        let result = try await calls.call("Folkmoot.enter_meeting", [
            Datum.text(value: digits),
            Datum.real(value: latitude),
            Datum.real(value: longitude),
            Datum.real(value: accuracy)
        ])
        return try Folkmoot.Group(id: result.asText(), calls: calls)
    }

    /// Waits up to 30 seconds for a session, and returns the id of this user.
    @discardableResult
    public func connect() async throws -> String {
        let result = try await calls.call("Folkmoot.connect", [])
        return try result.asText()
    }

    /// The id of the user with this `sub`, if that user has signed in before.
    @discardableResult
    public func findUser(_ subject: String) async throws -> String? {
        let result = try await calls.call("Folkmoot.find_user", [Datum.text(value: subject)])
        return try result.asOptional { try $0.asText() }
    }

    /// Users by their ids. Those whose home is unreachable are missing.
    @discardableResult
    public func people(_ users: [String]) async throws -> [String: Folkmoot.Person] {
        let result = try await calls.call("Folkmoot.people", [Datum(list: users) { Datum.text(value: $0) }])
        return try result.asMap { try Folkmoot.Person($0.asItems(), calls) }
    }

    /// The colleagues whose name contains `search`, if the cluster is a team.
    @discardableResult
    public func colleagues(search: String = "") async throws -> [Folkmoot.Colleague] {
        let result = try await calls.call("Folkmoot.colleagues", [Datum.text(value: search)])
        return try result.asItems().map { try Folkmoot.Colleague($0.asItems(), calls) }
    }

    /// Sets the name of this user. `findUser` does not find an `unlisted` user. With `friendsOnly`, only
    /// friends begin a direct chat with this user, or add this user to groups. Both stay as they are unless you
    /// pass them.
    public func setName(_ name: String, unlisted: Bool? = nil, friendsOnly: Bool? = nil) async throws {
        _ = try await calls.call("Folkmoot.set_name", [
            Datum.text(value: name),
            Datum(optional: unlisted) { Datum.flag(value: $0) },
            Datum(optional: friendsOnly) { Datum.flag(value: $0) }
        ])
    }

    /// Sets the status of this user: at most 140 characters.
    public func setStatus(_ status: String) async throws {
        _ = try await calls.call("Folkmoot.set_status", [Datum.text(value: status)])
    }

    /// While receipts are off, others do not learn what this user has read, and the reverse.
    public func setReceipts(on: Bool) async throws {
        _ = try await calls.call("Folkmoot.set_receipts", [Datum.flag(value: on)])
    }

    /// Replaces the time without push notifications: each day between two minutes since midnight in a `zone`
    /// such as `Europe/Berlin`, and `until` a time. Without arguments, removes it.
    public func setQuietTime(
        fromMinute: Int = 0,
        toMinute: Int = 0,
        zone: String = "UTC",
        until: Date? = nil
    ) async throws {
        _ = try await calls.call("Folkmoot.set_quiet_time", [
            Datum.whole(value: UInt64(truncatingIfNeeded: fromMinute)),
            Datum.whole(value: UInt64(truncatingIfNeeded: toMinute)),
            Datum.text(value: zone),
            Datum(optional: until) { Datum(seconds: $0.timeIntervalSince1970) }
        ])
    }

    /// The friends, requests, invitations and blocked users, and then each later list.
    public func watchContacts() -> AsyncThrowingStream<[Folkmoot.Contact], Error> {
        return calls.stream("Folkmoot.watch_contacts", []) { result, calls in try result.asItems().map { try Folkmoot.Contact($0.asItems(), calls) } }
    }

    /// Asks a user to become friends. If that user has asked too, both are friends at once.
    @discardableResult
    public func askFriend(_ user: String, greeting: String = "") async throws -> Folkmoot.Contact {
        let result = try await calls.call("Folkmoot.ask_friend", [Datum.text(value: user), Datum.text(value: greeting)])
        return try Folkmoot.Contact(result.asItems(), calls)
    }

    /// Accepts the request of a user.
    @discardableResult
    public func acceptFriend(_ user: String) async throws -> Folkmoot.Contact {
        let result = try await calls.call("Folkmoot.accept_friend", [Datum.text(value: user)])
        return try Folkmoot.Contact(result.asItems(), calls)
    }

    /// Ends a friendship, declines a request, or withdraws this user's own.
    public func removeFriend(_ user: String) async throws {
        _ = try await calls.call("Folkmoot.remove_friend", [Datum.text(value: user)])
    }

    /// Gives a user a name that nobody else sees. An empty one removes it.
    public func setRemark(of user: String, to remark: String) async throws {
        _ = try await calls.call("Folkmoot.set_remark", [Datum.text(value: user), Datum.text(value: remark)])
    }

    /// Blocks a user, or no longer does. A blocked user cannot write to this user directly, or add this user to
    /// groups.
    public func block(_ user: String, on: Bool = true) async throws {
        _ = try await calls.call("Folkmoot.block", [Datum.text(value: user), Datum.flag(value: on)])
    }

    /// Which of these friends or colleagues are online, and then each later state. The list is empty while
    /// there is no connection.
    public func watchPresence(users: [String]) -> AsyncThrowingStream<[Folkmoot.Presence], Error> {
        return calls.stream("Folkmoot.watch_presence", [
            Datum(list: users) { Datum.text(value: $0) }
        ]) { result, calls in try result.asItems().map { try Folkmoot.Presence($0.asItems(), calls) } }
    }

    /// The kinds of push notifications that the cluster can send.
    @discardableResult
    public func pushServices() async throws -> Folkmoot.PushServices {
        let result = try await calls.call("Folkmoot.push_services", [])
        return try Folkmoot.PushServices(result.asItems(), calls)
    }

    /// Internal: for `register_push`.
    func registerDevice(
        _ service: String,
        token: String,
        key: Data,
        language: String,
        app: String? = nil,
        isSandbox: Bool = false,
        callToken: String? = nil
    ) async throws {
        _ = try await calls.call("Folkmoot.register_device", [
            Datum.text(value: service),
            Datum.text(value: token),
            Datum.binary(value: key),
            Datum.text(value: language),
            Datum(optional: app) { Datum.text(value: $0) },
            Datum.flag(value: isSandbox),
            Datum(optional: callToken) { Datum.text(value: $0) }
        ])
    }

    /// Ends the push notifications of this device.
    public func removePush() async throws {
        _ = try await calls.call("Folkmoot.remove_push", [])
    }

    /// Reports a user to the moderators. It does not `block` that user. `reason` is one of `spam`,
    /// `harassment`, `hate`, `violence`, `sexual`, `illegal`, `other`.
    public func reportUser(_ user: String, reason: String, text: String = "") async throws {
        _ = try await calls.call("Folkmoot.report_user", [
            Datum.text(value: user),
            Datum.text(value: reason),
            Datum.text(value: text)
        ])
    }

    /// The latest decisions about this user and about their reports, and then each later list.
    public func watchModeratorNotices() -> AsyncThrowingStream<[Folkmoot.ModeratorNotice], Error> {
        return calls.stream("Folkmoot.watch_moderator_notices", []) { result, calls in try result.asItems().map { try Folkmoot.ModeratorNotice($0.asItems(), calls) } }
    }

    /// Sets `isSeen` of a notice, on all devices.
    public func markNoticeSeen(_ notice: Folkmoot.ModeratorNotice) async throws {
        _ = try await calls.call("Folkmoot.mark_notice_seen", [Datum(origin: notice.origin)])
    }

    /// Objects to a decision with at most 300 characters. It needs `mayAnswer`, and ends it.
    public func answerNotice(_ notice: Folkmoot.ModeratorNotice, text: String) async throws {
        _ = try await calls.call("Folkmoot.answer_notice", [Datum(origin: notice.origin), Datum.text(value: text)])
    }

    /// Whether this device has the keys of its user. All calls about keys need the option `encryption`.
    @discardableResult
    public func keyState() async throws -> String {
        let result = try await calls.call("Folkmoot.key_state", [])
        return try result.asText()
    }

    /// The same, and then each later state.
    public func watchKeyState() -> AsyncThrowingStream<String, Error> {
        return calls.stream("Folkmoot.watch_key_state", []) { result, calls in try result.asText() }
    }

    /// Which new conversations the operator wants encrypted.
    @discardableResult
    public func encryptionMode() async throws -> String {
        let result = try await calls.call("Folkmoot.encryption_mode", [])
        return try result.asText()
    }

    /// Makes the first keys of this user. Returns the recovery key, which the user must save.
    @discardableResult
    public func setUpKeys() async throws -> String {
        let result = try await calls.call("Folkmoot.set_up_keys", [])
        return try result.asText()
    }

    /// Gives this device the keys. Case, spaces, and O for 0 do not matter.
    public func recoverKeys(_ recoveryKey: String) async throws {
        _ = try await calls.call("Folkmoot.recover_keys", [Datum.text(value: recoveryKey)])
    }

    /// A key for `newRecoveryKey` or `newKeys`. Let the user save it first, and keep the old one until that
    /// call has succeeded. After an error, repeat the call with the same key.
    @discardableResult
    public func drawRecoveryKey() async throws -> String {
        let result = try await calls.call("Folkmoot.draw_recovery_key", [])
        return try result.asText()
    }

    /// Replaces the recovery key with one from `drawRecoveryKey`.
    public func newRecoveryKey(_ recoveryKey: String) async throws {
        _ = try await calls.call("Folkmoot.new_recovery_key", [Datum.text(value: recoveryKey)])
    }

    /// The same for all keys of this user. Other devices need a new link. Unless this device has the old keys,
    /// earlier messages stay unreadable.
    public func newKeys(_ recoveryKey: String) async throws {
        _ = try await calls.call("Folkmoot.new_keys", [Datum.text(value: recoveryKey)])
    }

    /// After new keys: returns once the old ones open no later message in any conversation.
    public func finishRekeys() async throws {
        _ = try await calls.call("Folkmoot.finish_rekeys", [])
    }

    /// On a new device: the text for a QR code, which a device with keys approves.
    @discardableResult
    public func requestDeviceLink() async throws -> String {
        let result = try await calls.call("Folkmoot.request_device_link", [])
        return try result.asText()
    }

    /// The name that the device of a link has given itself.
    @discardableResult
    public func readDeviceLink(_ link: String) async throws -> String {
        let result = try await calls.call("Folkmoot.read_device_link", [Datum.text(value: link)])
        return try result.asText()
    }

    /// Lets the device of a link read everything. Always ask the user first.
    public func approveDeviceLink(_ link: String) async throws {
        _ = try await calls.call("Folkmoot.approve_device_link", [Datum.text(value: link)])
    }

    /// The devices of this user that have the keys.
    @discardableResult
    public func keyDevices() async throws -> [Folkmoot.KeyDevice] {
        let result = try await calls.call("Folkmoot.key_devices", [])
        return try result.asItems().map { try Folkmoot.KeyDevice($0.asItems(), calls) }
    }

    /// The same, and then each later list.
    public func watchKeyDevices() -> AsyncThrowingStream<[Folkmoot.KeyDevice], Error> {
        return calls.stream("Folkmoot.watch_key_devices", []) { result, calls in try result.asItems().map { try Folkmoot.KeyDevice($0.asItems(), calls) } }
    }

    /// Clears `isNew` of a device.
    public func markDeviceSeen(_ device: String) async throws {
        _ = try await calls.call("Folkmoot.mark_device_seen", [Datum.text(value: device)])
    }

    /// Takes the keys from a device, and returns once it can read no later message. Call it for this device
    /// before the user signs out.
    public func endDevice(_ device: String) async throws {
        _ = try await calls.call("Folkmoot.end_device", [Datum.text(value: device)])
    }

    /// Whether a user can take part in encrypted conversations.
    @discardableResult
    public func hasKeys(_ user: String) async throws -> Bool {
        let result = try await calls.call("Folkmoot.has_keys", [Datum.text(value: user)])
        return try result.asFlag()
    }

    /// The number to compare with a contact.
    @discardableResult
    public func safetyNumber(_ user: String) async throws -> Folkmoot.SafetyNumber {
        let result = try await calls.call("Folkmoot.safety_number", [Datum.text(value: user)])
        return try Folkmoot.SafetyNumber(result.asItems(), calls)
    }

    /// Accepts the keys of the `digits` that the user has seen, and notes whether they were compared.
    public func setCompared(_ user: String, digits: String, compared: Bool = true) async throws {
        _ = try await calls.call("Folkmoot.set_compared", [
            Datum.text(value: user),
            Datum.text(value: digits),
            Datum.flag(value: compared)
        ])
    }

    /// Creates an encrypted group for up to 200 members.
    @discardableResult
    public func createEncryptedGroup(
        _ name: String,
        isOpen open: Bool = false,
        region: String = ""
    ) async throws -> Folkmoot.Group {
        let result = try await calls.call("Folkmoot.create_encrypted_group", [
            Datum.text(value: name),
            Datum.flag(value: open),
            Datum.text(value: region)
        ])
        return try Folkmoot.Group(id: result.asText(), calls: calls)
    }

    /// The encrypted conversation with one other user.
    @discardableResult
    public func openEncryptedDirect(with user: String) async throws -> Folkmoot.Group {
        let result = try await calls.call("Folkmoot.open_encrypted_direct", [Datum.text(value: user)])
        return try Folkmoot.Group(id: result.asText(), calls: calls)
    }

    /// Whether this device has made a recovery key that the user may not have. Offer a new one.
    @discardableResult
    public func isRecoveryKeyUnsaved() async throws -> Bool {
        let result = try await calls.call("Folkmoot.is_recovery_key_unsaved", [])
        return try result.asFlag()
    }

    /// Notes that the user has saved the recovery key.
    public func markRecoveryKeySaved() async throws {
        _ = try await calls.call("Folkmoot.mark_recovery_key_saved", [])
    }

    /// What has happened to keys lately, without keys or texts, for a report of a problem.
    @discardableResult
    public func keyEvents() async throws -> [String] {
        let result = try await calls.call("Folkmoot.key_events", [])
        return try result.asItems().map { try $0.asText() }
    }

    /// The calls that ring for this user, and then each later list. In the background, a push reports a call
    /// instead.
    public func watchRings() -> AsyncThrowingStream<[Folkmoot.Ring], Error> {
        return calls.stream("Folkmoot.watch_rings", []) { result, calls in try result.asItems().map { try Folkmoot.Ring($0.asItems(), calls) } }
    }

    /// The group to which your application has given this key. Nil if there is none.
    @discardableResult
    public func findGroup(_ key: String) async throws -> Folkmoot.Group? {
        let result = try await calls.call("Folkmoot.find_group", [Datum.text(value: key)])
        return try result.asOptional { try Folkmoot.Group(id: $0.asText(), calls: calls) }
    }

    /// Whether the token names no user, but only groups to watch.
    @discardableResult
    public func isVisitor() async throws -> Bool {
        let result = try await calls.call("Folkmoot.is_visitor", [])
        return try result.asFlag()
    }

    /// A user who has asked to join.
    public struct Applicant: Equatable, Sendable {
        public let user: String
        public let name: String
        public let reason: String
        public let time: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            name = try fields[1].asText()
            reason = try fields[2].asText()
            time = try Date(timeIntervalSince1970: fields[3].asSeconds())
        }
    }

    /// A file of a group.
    public struct Attachment: Equatable, Sendable {
        /// That of an encrypted file contains its key: do not log it.
        public let id: String
        public let name: String
        public let mediaType: String
        public let size: UInt64
        public let width: Int
        public let height: Int
        public let thumbnail: String?
        /// Of a video or a sound. 0: unknown.
        public let durationMs: Int
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 8 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asText()
            name = try fields[1].asText()
            mediaType = try fields[2].asText()
            size = try fields[3].asWhole()
            width = try Int(clamping: fields[4].asWhole())
            height = try Int(clamping: fields[5].asWhole())
            thumbnail = try fields[6].asOptional { try $0.asText() }
            durationMs = try Int(clamping: fields[7].asWhole())
            origin = fields.dropFirst(8).first.map { Origin(calls: calls, datum: $0) }
        }
    }

    /// Another person in a meeting.
    public struct Attendee: Equatable, Sendable {
        public let user: String
        public let name: String
        public let hasEntered: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            name = try fields[1].asText()
            hasEntered = try fields[2].asFlag()
        }
    }

    public struct BannedUser: Equatable, Sendable {
        public let user: String
        public let nick: String
        public let until: Date?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            nick = try fields[1].asText()
            until = try fields[2].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
        }
    }

    /// The answer of a bot. If it is `repeated`, it was sent before, perhaps with other words.
    public struct BotAnswer: Equatable, Sendable {
        public let seq: UInt64
        public let repeated: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            seq = try fields[0].asWhole()
            repeated = try fields[1].asFlag()
        }
    }

    /// A message of the data channel. It has one of the three, which replaces the earlier one.
    public struct CallNews: Equatable, Sendable {
        public let view: Folkmoot.CallView?
        public let places: Folkmoot.CallPlaces?
        /// `end` is one of `call_ended`, `removed`, `moved`. The last message. After `moved`, join again.
        public let end: String?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            view = try fields[0].asOptional { try Folkmoot.CallView($0.asItems(), calls) }
            places = try fields[1].asOptional { try Folkmoot.CallPlaces($0.asItems(), calls) }
            end = try fields[2].asOptional { try $0.asText() }
        }
    }

    /// One device in a call.
    public struct CallPerson: Equatable, Sendable {
        public let seat: UInt64
        public let user: String
        public let name: String
        public let sendsMicrophone: Bool
        public let sendsCamera: Bool
        public let sendsScreen: Bool
        public let raisesHand: Bool
        public let isReconnecting: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 8 else { throw FolkmootError.wrongAnswer }
            seat = try fields[0].asWhole()
            user = try fields[1].asText()
            name = try fields[2].asText()
            sendsMicrophone = try fields[3].asFlag()
            sendsCamera = try fields[4].asFlag()
            sendsScreen = try fields[5].asFlag()
            raisesHand = try fields[6].asFlag()
            isReconnecting = try fields[7].asFlag()
        }
    }

    /// Who is in the receiving track with this `mid`.
    public struct CallPlace: Equatable, Sendable {
        public let mid: String
        public let seat: UInt64
        public let isScreen: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            mid = try fields[0].asText()
            seat = try fields[1].asWhole()
            isScreen = try fields[2].asFlag()
        }
    }

    public struct CallPlaces: Equatable, Sendable {
        /// The receiving tracks that have a source.
        public let places: [Folkmoot.CallPlace]
        /// Seats, the loudest first.
        public let speaking: [UInt64]
        /// A wanted picture has stopped, so that the voices stay.
        public let lacksBandwidth: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            places = try fields[0].asItems().map { try Folkmoot.CallPlace($0.asItems(), calls) }
            speaking = try fields[1].asItems().map { try $0.asWhole() }
            lacksBandwidth = try fields[2].asFlag()
        }
    }

    /// The place of this device in a call. It has secrets: do not log it.
    public struct CallSeat: Equatable, Sendable {
        public let id: UInt64
        /// The remote description, in SDP.
        public let answer: String
        /// A TURN server that leads only to this call, for networks without UDP.
        public let relayUrl: String
        public let relayUser: String
        public let relayPassword: String
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asWhole()
            answer = try fields[1].asText()
            relayUrl = try fields[2].asText()
            relayUser = try fields[3].asText()
            relayPassword = try fields[4].asText()
            origin = fields.dropFirst(5).first.map { Origin(calls: calls, datum: $0) }
        }

        /// Read this stream during the whole call. It keeps the session in the background, and renews the seat now
        /// and for each new session. Its values count the renewals. It fails if a renewal finds no seat.
        public func keepAlive() -> AsyncThrowingStream<Int, Error> {
            let calls = try Origin.required(origin).calls
            return calls.stream("CallSeat.keep_alive", [
                Datum(origin: origin)
            ]) { result, calls in try Int(clamping: result.asWhole()) }
        }

        /// The message for the data channel that says what this device sends. Send it when the channel opens, and
        /// after each change.
        @discardableResult
        public func encodeSignals(
            microphone: Bool = false,
            camera: Bool = false,
            screen: Bool = false,
            hand: Bool = false
        ) async throws -> Data {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("CallSeat.encode_signals", [
                Datum(origin: origin),
                Datum.flag(value: microphone),
                Datum.flag(value: camera),
                Datum.flag(value: screen),
                Datum.flag(value: hand)
            ])
            return try result.asData()
        }

        /// The message that says whose pictures the app shows, the most important first. Each of the `seats` has
        /// one of the `heights`, in pixels. `screens` says for each whether its screen is meant instead of its
        /// camera.
        @discardableResult
        public func encodePictures(seats: [UInt64], heights: [Int], screens: [Bool] = []) async throws -> Data {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("CallSeat.encode_pictures", [
                Datum(origin: origin),
                Datum(list: seats) { Datum.whole(value: $0) },
                Datum(list: heights) { Datum.whole(value: UInt64(truncatingIfNeeded: $0)) },
                Datum(list: screens) { Datum.flag(value: $0) }
            ])
            return try result.asData()
        }

        /// The message that leaves the call. Admins can also mute or remove a `seat`, and end the call. `action` is
        /// one of `leave`, `mute`, `remove`, `end`.
        @discardableResult
        public func encodeAction(_ action: String, seat: UInt64 = 0) async throws -> Data {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("CallSeat.encode_action", [
                Datum(origin: origin),
                Datum.text(value: action),
                Datum.whole(value: seat)
            ])
            return try result.asData()
        }

        /// Reads a message of the data channel. Nil: it is of a newer kind.
        @discardableResult
        public func decode(_ message: Data) async throws -> Folkmoot.CallNews? {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("CallSeat.decode", [Datum(origin: origin), Datum.binary(value: message)])
            return try result.asOptional { try Folkmoot.CallNews($0.asItems(), calls) }
        }
    }

    /// What the message of a call says about it.
    public struct CallSummary: Equatable, Sendable {
        public let isVideo: Bool
        /// When the first other member accepted.
        public let answeredAt: Date?
        public let endedAt: Date?
        /// The caller, and all who have accepted. 0: the state of this call is not known yet.
        public let people: Int
        /// A direct call that the other person has declined.
        public let isDeclined: Bool
        /// `ownAnswer` is one of `none`, `accepted`, `declined`. What this user has done, on any device. The caller
        /// has accepted.
        public let ownAnswer: String

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 6 else { throw FolkmootError.wrongAnswer }
            isVideo = try fields[0].asFlag()
            answeredAt = try fields[1].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            endedAt = try fields[2].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            people = try Int(clamping: fields[3].asWhole())
            isDeclined = try fields[4].asFlag()
            ownAnswer = try fields[5].asText()
        }
    }

    /// The people in a call, and the rights of this seat.
    public struct CallView: Equatable, Sendable {
        /// At most 100: this seat, all who send, those with a raised hand, and then others.
        public let people: [Folkmoot.CallPerson]
        public let seats: Int
        /// If not, this seat only listens.
        public let maySend: Bool
        public let isAdmin: Bool
        /// When it rises, an admin has turned the microphone off: signal that before you turn it on.
        public let timesMuted: Int

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            people = try fields[0].asItems().map { try Folkmoot.CallPerson($0.asItems(), calls) }
            seats = try Int(clamping: fields[1].asWhole())
            maySend = try fields[2].asFlag()
            isAdmin = try fields[3].asFlag()
            timesMuted = try Int(clamping: fields[4].asWhole())
        }
    }

    public struct Colleague: Equatable, Sendable {
        public let user: String
        public let name: String
        public let status: String
        public let picture: String?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            name = try fields[1].asText()
            status = try fields[2].asText()
            picture = try fields[3].asOptional { try $0.asText() }
        }
    }

    /// A friend, a blocked user, or one with an open request or invitation.
    public struct Contact: Equatable, Sendable {
        public let user: String
        /// `relation` is one of `none`, `friend`, `asked`, `asks`. `asked`: this user sent a request; `asks`: the
        /// other one did.
        public let relation: String
        public let name: String
        /// The name that this user has given the other one.
        public let remark: String
        public let greeting: String
        public let askedAt: Date?
        public let isBlocked: Bool
        public let invitations: [Folkmoot.GroupInvitation]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 8 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            relation = try fields[1].asText()
            name = try fields[2].asText()
            remark = try fields[3].asText()
            greeting = try fields[4].asText()
            askedAt = try fields[5].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            isBlocked = try fields[6].asFlag()
            invitations = try fields[7].asItems().map { try Folkmoot.GroupInvitation($0.asItems(), calls) }
        }
    }

    public struct Conversation: Equatable, Sendable {
        public let group: String
        public let name: String
        /// The other user of a direct conversation.
        public let peer: String?
        public let picture: String?
        public let data: String?
        public let unread: Int
        public let mentions: Int
        public let lastNick: String?
        public let lastText: String?
        public let lastTime: Date?
        public let isMuted: Bool
        public let mutedUntil: Date?
        public let isPinned: Bool
        public let draft: String
        /// `notify` is one of `default`, `all`, `mentions`, `nothing`.
        public let notify: String
        public let unreadThreads: Int
        public let threadMentions: Int
        /// How many users wait for an answer of the admins.
        public let applicants: Int
        public let isEncrypted: Bool
        /// Whether this user waits for a member to let them in.
        public let isWaiting: Bool
        public let isHidden: Bool
        /// The key that your server has given to the group.
        public let key: String?
        /// In a group of at most 10 members: all members but this user. Empty in a larger group.
        public let others: [Folkmoot.OtherMember]
        /// The seqs of the messages and replies with an unread mention, also of all members.
        public let unreadMentions: [UInt64]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 24 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            name = try fields[1].asText()
            peer = try fields[2].asOptional { try $0.asText() }
            picture = try fields[3].asOptional { try $0.asText() }
            data = try fields[4].asOptional { try $0.asText() }
            unread = try Int(clamping: fields[5].asWhole())
            mentions = try Int(clamping: fields[6].asWhole())
            lastNick = try fields[7].asOptional { try $0.asText() }
            lastText = try fields[8].asOptional { try $0.asText() }
            lastTime = try fields[9].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            isMuted = try fields[10].asFlag()
            mutedUntil = try fields[11].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            isPinned = try fields[12].asFlag()
            draft = try fields[13].asText()
            notify = try fields[14].asText()
            unreadThreads = try Int(clamping: fields[15].asWhole())
            threadMentions = try Int(clamping: fields[16].asWhole())
            applicants = try Int(clamping: fields[17].asWhole())
            isEncrypted = try fields[18].asFlag()
            isWaiting = try fields[19].asFlag()
            isHidden = try fields[20].asFlag()
            key = try fields[21].asOptional { try $0.asText() }
            others = try fields[22].asItems().map { try Folkmoot.OtherMember($0.asItems(), calls) }
            unreadMentions = try fields[23].asItems().map { try $0.asWhole() }
        }
    }

    public struct ConversationPage: Equatable, Sendable {
        /// The one with the newest message comes first, pinned or not.
        public let conversations: [Folkmoot.Conversation]
        /// Pass it as `page`, with the same filter. Nil after the last page.
        public let next: Data?
        /// Nil if nothing is missing.
        public let missing: Folkmoot.MissingConversations?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            conversations = try fields[0].asItems().map { try Folkmoot.Conversation($0.asItems(), calls) }
            next = try fields[1].asOptional { try $0.asData() }
            missing = try fields[2].asOptional { try Folkmoot.MissingConversations($0.asItems(), calls) }
        }
    }

    /// Internal: the ids of all conversations in their order, and those that this reader lacks.
    struct ConversationsChange: Equatable, Sendable {
        let groups: [String]
        let changed: [Folkmoot.Conversation]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            groups = try fields[0].asItems().map { try $0.asText() }
            changed = try fields[1].asItems().map { try Folkmoot.Conversation($0.asItems(), calls) }
        }
    }

    /// Internal: has one of the two.
    struct Delivery: Equatable, Sendable {
        let message: Folkmoot.Message?
        let gap: Folkmoot.Gap?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            message = try fields[0].asOptional { try Folkmoot.Message($0.asItems(), calls) }
            gap = try fields[1].asOptional { try Folkmoot.Gap($0.asItems(), calls) }
        }
    }

    public struct FollowedThread: Equatable, Sendable {
        public let root: UInt64
        public let isFollowed: Bool
        /// At most 100.
        public let unread: Int
        public let hasUnreadMention: Bool
        public let lastReply: UInt64?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            root = try fields[0].asWhole()
            isFollowed = try fields[1].asFlag()
            unread = try Int(clamping: fields[2].asWhole())
            hasUnreadMention = try fields[3].asFlag()
            lastReply = try fields[4].asOptional { try $0.asWhole() }
        }
    }

    /// `incoming` could not continue at its position in a group: messages have expired before it read them, or
    /// an operator has restored a backup.
    public struct Gap: Equatable, Sendable {
        public let group: String
        /// `reason` is one of `expired`, `restored`.
        public let reason: String

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            reason = try fields[1].asText()
        }
    }

    public struct GroupInbox: Equatable, Sendable {
        public let group: String
        /// The seqs of the last 100 messages that mention or answer this user.
        public let mentions: [UInt64]
        public let unreadMentions: [UInt64]
        public let threads: [Folkmoot.FollowedThread]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            mentions = try fields[1].asItems().map { try $0.asWhole() }
            unreadMentions = try fields[2].asItems().map { try $0.asWhole() }
            threads = try fields[3].asItems().map { try Folkmoot.FollowedThread($0.asItems(), calls) }
        }
    }

    /// An invitation of this user. To accept it, `join` the group.
    public struct GroupInvitation: Equatable, Sendable {
        public let group: String
        public let name: String
        public let until: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            name = try fields[1].asText()
            until = try Date(timeIntervalSince1970: fields[2].asSeconds())
        }
    }

    /// What a user sees of a group before joining it.
    public struct GroupPreview: Equatable, Sendable {
        public let name: String
        public let picture: String?
        public let members: Int
        public let needsApproval: Bool
        public let isMember: Bool
        public let hasAsked: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 6 else { throw FolkmootError.wrongAnswer }
            name = try fields[0].asText()
            picture = try fields[1].asOptional { try $0.asText() }
            members = try Int(clamping: fields[2].asWhole())
            needsApproval = try fields[3].asFlag()
            isMember = try fields[4].asFlag()
            hasAsked = try fields[5].asFlag()
        }
    }

    public struct GroupSettings: Equatable, Sendable {
        public let name: String
        public let topic: String
        public let announcement: String
        /// The seqs of the pinned messages.
        public let pins: [UInt64]
        public let picture: String?
        public let data: String?
        public let isOpen: Bool
        public let isDirect: Bool
        public let isDissolved: Bool
        public let members: Int
        public let memberCap: Int
        public let applicants: Int
        public let adminsPost: Bool
        public let membersAdd: Bool
        public let membersPin: Bool
        public let editWithin: TimeInterval?
        public let recallWithin: TimeInterval?
        public let keepFor: TimeInterval?
        public let keepMessages: UInt64?
        public let threadsApart: Bool
        /// What members cannot use, such as `polls`.
        public let off: [String]
        /// A moderator has frozen the group: nobody can write or join.
        public let isFrozen: Bool
        /// `callers` is one of `everybody`, `admins`, `nobody`. Who may start a call, among those who may post.
        public let callers: String
        /// Whether others can read the group without joining it, while it is open.
        public let isWatchable: Bool
        /// Whether members can `sendValue` also if there are more than 200 of them.
        public let membersSendValues: Bool
        /// The key that your server has given to the group.
        public let key: String?
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 26 else { throw FolkmootError.wrongAnswer }
            name = try fields[0].asText()
            topic = try fields[1].asText()
            announcement = try fields[2].asText()
            pins = try fields[3].asItems().map { try $0.asWhole() }
            picture = try fields[4].asOptional { try $0.asText() }
            data = try fields[5].asOptional { try $0.asText() }
            isOpen = try fields[6].asFlag()
            isDirect = try fields[7].asFlag()
            isDissolved = try fields[8].asFlag()
            members = try Int(clamping: fields[9].asWhole())
            memberCap = try Int(clamping: fields[10].asWhole())
            applicants = try Int(clamping: fields[11].asWhole())
            adminsPost = try fields[12].asFlag()
            membersAdd = try fields[13].asFlag()
            membersPin = try fields[14].asFlag()
            editWithin = try fields[15].asOptional { try $0.asSeconds() }
            recallWithin = try fields[16].asOptional { try $0.asSeconds() }
            keepFor = try fields[17].asOptional { try $0.asSeconds() }
            keepMessages = try fields[18].asOptional { try $0.asWhole() }
            threadsApart = try fields[19].asFlag()
            off = try fields[20].asItems().map { try $0.asText() }
            isFrozen = try fields[21].asFlag()
            callers = try fields[22].asText()
            isWatchable = try fields[23].asFlag()
            membersSendValues = try fields[24].asFlag()
            key = try fields[25].asOptional { try $0.asText() }
            origin = fields.dropFirst(26).first.map { Origin(calls: calls, datum: $0) }
        }
    }

    public struct Inbox: Equatable, Sendable {
        public let groups: [Folkmoot.GroupInbox]
        /// The groups that did not answer, or did not fit into the answer.
        public let unknown: [String]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            groups = try fields[0].asItems().map { try Folkmoot.GroupInbox($0.asItems(), calls) }
            unknown = try fields[1].asItems().map { try $0.asText() }
        }
    }

    /// A link into a group, or the invitation of one `user`.
    public struct Invitation: Equatable, Sendable {
        public let link: String
        public let user: String?
        public let createdBy: String
        public let until: Date
        /// 0: any number.
        public let uses: Int
        public let used: Int
        public let needsApproval: Bool
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 7 else { throw FolkmootError.wrongAnswer }
            link = try fields[0].asText()
            user = try fields[1].asOptional { try $0.asText() }
            createdBy = try fields[2].asText()
            until = try Date(timeIntervalSince1970: fields[3].asSeconds())
            uses = try Int(clamping: fields[4].asWhole())
            used = try Int(clamping: fields[5].asWhole())
            needsApproval = try fields[6].asFlag()
            origin = fields.dropFirst(7).first.map { Origin(calls: calls, datum: $0) }
        }
    }

    /// The admins of a group have turned down this user's request to join.
    public struct JoinRefusal: Equatable, Sendable {
        public let group: String
        public let name: String
        public let time: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            name = try fields[1].asText()
            time = try Date(timeIntervalSince1970: fields[2].asSeconds())
        }
    }

    /// A change of who can read a conversation.
    public struct KeyChange: Equatable, Sendable {
        /// `kind` is one of `joined`, `left`, `new_device`, `newKeys`, `intruder`.
        public let kind: String
        public let user: String
        /// The seq after which it appears.
        public let behind: UInt64

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            kind = try fields[0].asText()
            user = try fields[1].asText()
            behind = try fields[2].asWhole()
        }
    }

    /// A device of this user that has the keys.
    public struct KeyDevice: Equatable, Sendable {
        public let id: String
        public let name: String
        public let isThis: Bool
        /// The user has not seen it here yet. Tell them.
        public let isNew: Bool
        /// A device in use renews this every 30 days.
        public let renewedAt: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asText()
            name = try fields[1].asText()
            isThis = try fields[2].asFlag()
            isNew = try fields[3].asFlag()
            renewedAt = try Date(timeIntervalSince1970: fields[4].asSeconds())
        }
    }

    public struct KeyStatus: Equatable, Sendable {
        /// `access` is one of `ready`, `no_keys`, `waiting`, `unconfirmed`, `stuck`, `alone`.
        public let access: String
        /// The users for whom this device encrypts. Show them: the list of members comes from a node.
        public let readers: [String]
        /// The members who read nothing until somebody lets them in.
        public let waiting: [String]
        /// The contacts whose new keys this user must confirm.
        public let unconfirmed: [String]
        /// Show them as lines: no node can hide them.
        public let changes: [Folkmoot.KeyChange]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            access = try fields[0].asText()
            readers = try fields[1].asItems().map { try $0.asText() }
            waiting = try fields[2].asItems().map { try $0.asText() }
            unconfirmed = try fields[3].asItems().map { try $0.asText() }
            changes = try fields[4].asItems().map { try Folkmoot.KeyChange($0.asItems(), calls) }
        }
    }

    /// The sender can write anything into a preview: show the host of its address too.
    public struct LinkPreview: Equatable, Sendable {
        public let url: String
        public let title: String
        public let description: String
        /// A small JPEG.
        public let picture: Data?
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            url = try fields[0].asText()
            title = try fields[1].asText()
            description = try fields[2].asText()
            picture = try fields[3].asOptional { try $0.asData() }
            origin = fields.dropFirst(4).first.map { Origin(calls: calls, datum: $0) }
        }
    }

    public struct Meeting: Equatable, Sendable {
        /// The other people, up to 100.
        public let people: [Folkmoot.Attendee]
        /// The number of people, with this user.
        public let count: Int

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            people = try fields[0].asItems().map { try Folkmoot.Attendee($0.asItems(), calls) }
            count = try Int(clamping: fields[1].asWhole())
        }
    }

    public struct Member: Equatable, Sendable {
        public let user: String
        public let nick: String
        /// `role` is one of `owner`, `admin`, `member`, `read_only`.
        public let role: String
        /// The member cannot post before this time.
        public let mutedUntil: Date?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            nick = try fields[1].asText()
            role = try fields[2].asText()
            mutedUntil = try fields[3].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
        }
    }

    /// Internal: `next` is empty after the last page.
    struct MemberPage: Equatable, Sendable {
        let members: [Folkmoot.Member]
        let next: Data

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            members = try fields[0].asItems().map { try Folkmoot.Member($0.asItems(), calls) }
            next = try fields[1].asData()
        }
    }

    /// A message, or another event of the group.
    public struct Message: Equatable, Sendable {
        public let group: String
        public let seq: UInt64
        /// `message`, or what else happened in the group, such as `join`.
        public let event: String
        public let sender: String?
        public let nick: String
        /// The user whom the event is about.
        public let subject: String?
        public let isOwn: Bool
        public let time: Date
        /// Also has a poll or a red packet in words.
        public let text: String
        /// What the message is in your app, such as `shop.order`. Show `text` if you do not know it.
        public let kind: String?
        /// Every member can send any data: check it before you use it.
        public let data: String?
        public let files: [Folkmoot.Attachment]
        public let mentions: [String]
        public let replyTo: UInt64?
        public let thread: UInt64?
        public let replies: Int
        public let reactions: [Folkmoot.Reaction]
        public let isEdited: Bool
        public let isRecalled: Bool
        public let poll: Folkmoot.Poll?
        public let packet: Folkmoot.RedPacket?
        public let preview: Folkmoot.LinkPreview?
        public let mentionsAll: Bool
        /// How many times the message was forwarded.
        public let forwarded: Int
        /// The name of its first author, as the sender claims it.
        public let forwardedFrom: String?
        /// When its own timer ends. The group may delete it earlier.
        public let disappearsAt: Date?
        /// `unreadable` is one of `no_keys`, `key_pending`, `before_keys`, `bad_key`, `forged`, `damaged`,
        /// `not_encrypted`. In an encrypted conversation: why this device cannot read the message.
        public let unreadable: String?
        /// The same in English, with what happens next.
        public let unreadableText: String?
        /// `signedWith` is one of `current`, `former`, `unconfirmed`, `non_reader`. The keys of its sender that
        /// have signed it. Mark the message unless they are the current ones.
        public let signedWith: String?
        /// The call that this message has begun. Only timelines have its state.
        public let call: Folkmoot.CallSummary?
        /// `streaming` is one of `writing`, `finished`, `stopped`, `interrupted`. The state of a streamed message.
        /// While it is being written, timelines have its text so far.
        public let streaming: String?
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 31 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            seq = try fields[1].asWhole()
            event = try fields[2].asText()
            sender = try fields[3].asOptional { try $0.asText() }
            nick = try fields[4].asText()
            subject = try fields[5].asOptional { try $0.asText() }
            isOwn = try fields[6].asFlag()
            time = try Date(timeIntervalSince1970: fields[7].asSeconds())
            text = try fields[8].asText()
            kind = try fields[9].asOptional { try $0.asText() }
            data = try fields[10].asOptional { try $0.asText() }
            files = try fields[11].asItems().map { try Folkmoot.Attachment($0.asItems(), calls) }
            mentions = try fields[12].asItems().map { try $0.asText() }
            replyTo = try fields[13].asOptional { try $0.asWhole() }
            thread = try fields[14].asOptional { try $0.asWhole() }
            replies = try Int(clamping: fields[15].asWhole())
            reactions = try fields[16].asItems().map { try Folkmoot.Reaction($0.asItems(), calls) }
            isEdited = try fields[17].asFlag()
            isRecalled = try fields[18].asFlag()
            poll = try fields[19].asOptional { try Folkmoot.Poll($0.asItems(), calls) }
            packet = try fields[20].asOptional { try Folkmoot.RedPacket($0.asItems(), calls) }
            preview = try fields[21].asOptional { try Folkmoot.LinkPreview($0.asItems(), calls) }
            mentionsAll = try fields[22].asFlag()
            forwarded = try Int(clamping: fields[23].asWhole())
            forwardedFrom = try fields[24].asOptional { try $0.asText() }
            disappearsAt = try fields[25].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            unreadable = try fields[26].asOptional { try $0.asText() }
            unreadableText = try fields[27].asOptional { try $0.asText() }
            signedWith = try fields[28].asOptional { try $0.asText() }
            call = try fields[29].asOptional { try Folkmoot.CallSummary($0.asItems(), calls) }
            streaming = try fields[30].asOptional { try $0.asText() }
            origin = fields.dropFirst(31).first.map { Origin(calls: calls, datum: $0) }
        }

        /// Answers a message from `incoming`, in its thread if it has one, and waits for the cluster. If the
        /// message comes again after a crash, the same answer is not sent again: the result is then `repeated`, and
        /// has the first seq. To send several answers to one message, give each its own `key`, or always send them
        /// in the same order. The seq is 0 if the cluster has accepted the answer while the home of the group is
        /// unreachable. It is also 0 if no node takes it for 15 seconds while `incoming` of all groups waits: the
        /// message then comes again later, and the same answer returns its seq.
        @discardableResult
        public func answer(
            _ text: String = "",
            kind: String? = nil,
            data: String? = nil,
            replyTo: UInt64? = nil,
            mentions: [String] = [],
            files: [URL] = [],
            key: String? = nil
        ) async throws -> Folkmoot.BotAnswer {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("Message.answer", [
                Datum(origin: origin),
                Datum.text(value: text),
                Datum(optional: kind) { Datum.text(value: $0) },
                Datum(optional: data) { Datum.text(value: $0) },
                Datum(optional: replyTo) { Datum.whole(value: $0) },
                Datum(list: mentions) { Datum.text(value: $0) },
                Datum(list: files) { Datum.text(value: $0.path) },
                Datum(optional: key) { Datum.text(value: $0) }
            ])
            return try Folkmoot.BotAnswer(result.asItems(), calls)
        }

        /// Like `answer`, with a text that you write piece by piece. The sender of this message can stop it. If
        /// this message comes again after a crash, the writer is that of the same answer.
        @discardableResult
        public func stream(
            placeholder: String = "",
            kind: String? = nil,
            data: String? = nil,
            mentions: [String] = [],
            key: String? = nil
        ) async throws -> Folkmoot.StreamWriter {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("Message.stream", [
                Datum(origin: origin),
                Datum.text(value: placeholder),
                Datum(optional: kind) { Datum.text(value: $0) },
                Datum(optional: data) { Datum.text(value: $0) },
                Datum(list: mentions) { Datum.text(value: $0) },
                Datum(optional: key) { Datum.text(value: $0) }
            ])
            return try Folkmoot.StreamWriter(result.asItems(), calls)
        }
    }

    /// A part of the history, the oldest message first.
    public struct MessagePage: Equatable, Sendable {
        public let messages: [Folkmoot.Message]
        /// Pass it to `history` for older messages. Nil if there are none.
        public let before: UInt64?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            messages = try fields[0].asItems().map { try Folkmoot.Message($0.asItems(), calls) }
            before = try fields[1].asOptional { try $0.asWhole() }
        }
    }

    /// The conversations that the node could not examine, because their home regions are unreachable.
    public struct MissingConversations: Equatable, Sendable {
        public let count: Int
        public let regions: [String]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            count = try Int(clamping: fields[0].asWhole())
            regions = try fields[1].asItems().map { try $0.asText() }
        }
    }

    /// A decision about a message (`group` and `seq`), a `group` or a `user`.
    public struct ModeratorNotice: Equatable, Sendable {
        /// The words of the moderator. May be empty.
        public let text: String
        public let time: Date
        public let group: String?
        public let seq: UInt64?
        public let user: String?
        /// Of the group or the user. Empty for a direct chat.
        public let name: String
        /// This user was reported, or their message or group. Otherwise this user is a reporter.
        public let isAuthor: Bool
        /// `decision` is one of `dismiss`, `remove`, `mute`, `ban`, `disable`, `remove_all`, `freeze`, `dissolve`,
        /// `lift`, `acted`. Reporters learn only `dismiss` or `acted`. For an author, `dismiss` rejects the answer.
        public let decision: String
        /// Only for the author: the reason of a report, or `rule` for a word list or the check.
        public let reason: String?
        /// The end of a mute or a ban.
        public let endsAt: Date?
        public let mayAnswer: Bool
        public let isSeen: Bool
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 12 else { throw FolkmootError.wrongAnswer }
            text = try fields[0].asText()
            time = try Date(timeIntervalSince1970: fields[1].asSeconds())
            group = try fields[2].asOptional { try $0.asText() }
            seq = try fields[3].asOptional { try $0.asWhole() }
            user = try fields[4].asOptional { try $0.asText() }
            name = try fields[5].asText()
            isAuthor = try fields[6].asFlag()
            decision = try fields[7].asText()
            reason = try fields[8].asOptional { try $0.asText() }
            endsAt = try fields[9].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            mayAnswer = try fields[10].asFlag()
            isSeen = try fields[11].asFlag()
            origin = fields.dropFirst(12).first.map { Origin(calls: calls, datum: $0) }
        }
    }

    /// An open note. Edits of others enter it only with `sync`.
    public struct Note: Equatable, Sendable {
        public let id: UInt64
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 1 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asWhole()
            origin = fields.dropFirst(1).first.map { Origin(calls: calls, datum: $0) }
        }

        /// The text, with the edits that are not sent yet. Its first line is the title.
        @discardableResult
        public func text() async throws -> String {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("Note.text", [Datum(origin: origin)])
            return try result.asText()
        }

        /// Changes the text to this one with the fewest edits. They stay in memory until `sync`. An edit during a
        /// `sync` that changes the text fails with `conflict`.
        public func setText(_ text: String) async throws {
            let calls = try Origin.required(origin).calls
            _ = try await calls.call("Note.set_text", [Datum(origin: origin), Datum.text(value: text)])
        }

        /// Replaces `deleted` characters at a position. Both count Unicode code points.
        public func splice(at: Int, deleted: Int, inserted: String) async throws {
            let calls = try Origin.required(origin).calls
            _ = try await calls.call("Note.splice", [
                Datum(origin: origin),
                Datum.whole(value: UInt64(truncatingIfNeeded: at)),
                Datum.whole(value: UInt64(truncatingIfNeeded: deleted)),
                Datum.text(value: inserted)
            ])
        }

        /// Sends the edits, merges those of others, and returns the text: make further edits on that one. After an
        /// error the edits stay, so call it again.
        @discardableResult
        public func sync() async throws -> String {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("Note.sync", [Datum(origin: origin)])
            return try result.asText()
        }

        /// The earlier texts, the newest first.
        @discardableResult
        public func versions() async throws -> [Folkmoot.NoteVersion] {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("Note.versions", [Datum(origin: origin)])
            return try result.asItems().map { try Folkmoot.NoteVersion($0.asItems(), calls) }
        }
    }

    public struct NoteSummary: Equatable, Sendable {
        public let id: UInt64
        public let title: String
        public let preview: String
        public let changedAt: Date
        public let writers: [String]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asWhole()
            title = try fields[1].asText()
            preview = try fields[2].asText()
            changedAt = try Date(timeIntervalSince1970: fields[3].asSeconds())
            writers = try fields[4].asItems().map { try $0.asText() }
        }
    }

    public struct NoteVersion: Equatable, Sendable {
        public let text: String
        public let replacedAt: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            text = try fields[0].asText()
            replacedAt = try Date(timeIntervalSince1970: fields[1].asSeconds())
        }
    }

    /// A line in a group that only this user sees.
    public struct Notice: Equatable, Sendable {
        public let text: String
        public let sender: String?
        public let bot: String?
        /// The seq after which it appears.
        public let behind: UInt64
        public let time: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            text = try fields[0].asText()
            sender = try fields[1].asOptional { try $0.asText() }
            bot = try fields[2].asOptional { try $0.asText() }
            behind = try fields[3].asWhole()
            time = try Date(timeIntervalSince1970: fields[4].asSeconds())
        }
    }

    public struct OpenGroup: Equatable, Sendable {
        public let group: String
        public let name: String
        public let topic: String
        public let picture: String?
        public let members: Int

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            name = try fields[1].asText()
            topic = try fields[2].asText()
            picture = try fields[3].asOptional { try $0.asText() }
            members = try Int(clamping: fields[4].asWhole())
        }
    }

    /// Another member of a small group.
    public struct OtherMember: Equatable, Sendable {
        public let user: String
        public let name: String

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            name = try fields[1].asText()
        }
    }

    public struct OwnBan: Equatable, Sendable {
        public let groupName: String
        public let reason: String
        public let until: Date?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            groupName = try fields[0].asText()
            reason = try fields[1].asText()
            until = try fields[2].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
        }
    }

    public struct Person: Equatable, Sendable {
        public let user: String
        public let name: String
        public let status: String
        public let picture: String?
        public let data: String?
        /// The kind of user, such as `guest`.
        public let kind: String?
        /// When the account ends.
        public let until: Date?
        public let isDisabled: Bool
        /// Users learn this and `quietTime` only of themselves.
        public let hidesReceipts: Bool
        public let quietTime: Folkmoot.QuietTime?
        /// The account was deleted, and has no name.
        public let isErased: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 11 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            name = try fields[1].asText()
            status = try fields[2].asText()
            picture = try fields[3].asOptional { try $0.asText() }
            data = try fields[4].asOptional { try $0.asText() }
            kind = try fields[5].asOptional { try $0.asText() }
            until = try fields[6].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            isDisabled = try fields[7].asFlag()
            hidesReceipts = try fields[8].asFlag()
            quietTime = try fields[9].asOptional { try Folkmoot.QuietTime($0.asItems(), calls) }
            isErased = try fields[10].asFlag()
        }
    }

    public struct Poll: Equatable, Sendable {
        public let question: String
        public let options: [Folkmoot.PollOption]
        public let allowsSeveral: Bool
        public let isAnonymous: Bool
        public let closesAt: Date?
        public let voters: Int
        /// Whether somebody has closed it. It also closes at its time.
        public let isClosed: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 7 else { throw FolkmootError.wrongAnswer }
            question = try fields[0].asText()
            options = try fields[1].asItems().map { try Folkmoot.PollOption($0.asItems(), calls) }
            allowsSeveral = try fields[2].asFlag()
            isAnonymous = try fields[3].asFlag()
            closesAt = try fields[4].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
            voters = try Int(clamping: fields[5].asWhole())
            isClosed = try fields[6].asFlag()
        }
    }

    public struct PollOption: Equatable, Sendable {
        public let text: String
        public let votes: Int
        public let isOwn: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            text = try fields[0].asText()
            votes = try Int(clamping: fields[1].asWhole())
            isOwn = try fields[2].asFlag()
        }
    }

    public struct Presence: Equatable, Sendable {
        public let user: String
        public let isOnline: Bool
        public let isTyping: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            isOnline = try fields[1].asFlag()
            isTyping = try fields[2].asFlag()
        }
    }

    /// The services through which the cluster can send push notifications.
    public struct PushServices: Equatable, Sendable {
        public let apns: Bool
        public let fcm: Bool
        public let other: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            apns = try fields[0].asFlag()
            fcm = try fields[1].asFlag()
            other = try fields[2].asFlag()
        }
    }

    /// When a user gets no push notifications: each day between two minutes, and until a time.
    public struct QuietTime: Equatable, Sendable {
        public let fromMinute: Int
        public let toMinute: Int
        public let zone: String
        public let until: Date?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            fromMinute = try Int(clamping: fields[0].asWhole())
            toMinute = try Int(clamping: fields[1].asWhole())
            zone = try fields[2].asText()
            until = try fields[3].asOptional { try Date(timeIntervalSince1970: $0.asSeconds()) }
        }
    }

    public struct Reaction: Equatable, Sendable {
        public let emoji: String
        public let count: Int
        public let isOwn: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            emoji = try fields[0].asText()
            count = try Int(clamping: fields[1].asWhole())
            isOwn = try fields[2].asFlag()
        }
    }

    /// What one member did with a message.
    public struct Reactor: Equatable, Sendable {
        public let user: String
        public let emoji: [String]
        /// The options that the member chose. Empty in an anonymous poll.
        public let choices: [Int]
        /// The member's share of a red packet.
        public let cents: UInt64?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            user = try fields[0].asText()
            emoji = try fields[1].asItems().map { try $0.asText() }
            choices = try fields[2].asItems().map { try Int(clamping: $0.asWhole()) }
            cents = try fields[3].asOptional { try $0.asWhole() }
        }
    }

    public struct ReadPosition: Equatable, Sendable {
        /// The member has read all messages up to this seq.
        public let read: UInt64
        /// The last seq that has reached the member. With more than 20 members, only reading counts.
        public let delivered: UInt64

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            read = try fields[0].asWhole()
            delivered = try fields[1].asWhole()
        }
    }

    public struct Receipts: Equatable, Sendable {
        /// For each seq, the members who have read it, with its sender.
        public let readers: [Int]
        public let members: Int

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            readers = try fields[0].asItems().map { try Int(clamping: $0.asWhole()) }
            members = try Int(clamping: fields[1].asWhole())
        }
    }

    public struct RedPacket: Equatable, Sendable {
        public let greeting: String
        public let cents: UInt64
        public let shares: Int
        public let hasEqualShares: Bool
        /// `state` is one of `waiting`, `open`, `ended`, `unpaid`.
        public let state: String
        public let taken: Int
        public let takenCents: UInt64
        public let endsAt: Date
        public let ownCents: UInt64?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 9 else { throw FolkmootError.wrongAnswer }
            greeting = try fields[0].asText()
            cents = try fields[1].asWhole()
            shares = try Int(clamping: fields[2].asWhole())
            hasEqualShares = try fields[3].asFlag()
            state = try fields[4].asText()
            taken = try Int(clamping: fields[5].asWhole())
            takenCents = try fields[6].asWhole()
            endsAt = try Date(timeIntervalSince1970: fields[7].asSeconds())
            ownCents = try fields[8].asOptional { try $0.asWhole() }
        }
    }

    /// A part of a thread, the oldest reply first.
    public struct Replies: Equatable, Sendable {
        public let messages: [Folkmoot.Message]
        public let hasOlder: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            messages = try fields[0].asItems().map { try Folkmoot.Message($0.asItems(), calls) }
            hasOlder = try fields[1].asFlag()
        }
    }

    /// A call that rings for this user.
    public struct Ring: Equatable, Sendable {
        public let group: String
        /// That of its message, which names the call.
        public let seq: UInt64
        public let isVideo: Bool
        public let caller: String
        public let callerName: String
        /// The latest end, by the clock of this device.
        public let until: Date

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 6 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            seq = try fields[1].asWhole()
            isVideo = try fields[2].asFlag()
            caller = try fields[3].asText()
            callerName = try fields[4].asText()
            until = try Date(timeIntervalSince1970: fields[5].asSeconds())
        }
    }

    public struct RunningCall: Equatable, Sendable {
        /// That of its message, which names the call.
        public let seq: UInt64
        public let isVideo: Bool
        public let startedAt: Date
        /// Whether it still rings for this user.
        public let isRinging: Bool
        /// The first 50.
        public let people: [Folkmoot.CallPerson]
        /// How many devices are in it.
        public let seats: Int

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 6 else { throw FolkmootError.wrongAnswer }
            seq = try fields[0].asWhole()
            isVideo = try fields[1].asFlag()
            startedAt = try Date(timeIntervalSince1970: fields[2].asSeconds())
            isRinging = try fields[3].asFlag()
            people = try fields[4].asItems().map { try Folkmoot.CallPerson($0.asItems(), calls) }
            seats = try Int(clamping: fields[5].asWhole())
        }
    }

    public struct SafetyNumber: Equatable, Sendable {
        public let digits: String
        public let isCompared: Bool
        /// The compared contact has other keys. Nothing is sent until `setCompared`.
        public let hasChanged: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            digits = try fields[0].asText()
            isCompared = try fields[1].asFlag()
            hasChanged = try fields[2].asFlag()
        }
    }

    /// A message of this user that waits for its time.
    public struct ScheduledMessage: Equatable, Sendable {
        public let id: UInt64
        public let time: Date
        public let text: String
        public let kind: String?
        public let data: String?
        public let files: [Folkmoot.Attachment]
        /// The error code with which the group refused it at its time.
        public let refused: String?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 7 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asWhole()
            time = try Date(timeIntervalSince1970: fields[1].asSeconds())
            text = try fields[2].asText()
            kind = try fields[3].asOptional { try $0.asText() }
            data = try fields[4].asOptional { try $0.asText() }
            files = try fields[5].asItems().map { try Folkmoot.Attachment($0.asItems(), calls) }
            refused = try fields[6].asOptional { try $0.asText() }
        }
    }

    public struct SearchHit: Equatable, Sendable {
        public let message: Folkmoot.Message
        public let isSimilar: Bool
        /// The words to highlight.
        public let words: [String]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            message = try Folkmoot.Message(fields[0].asItems(), calls)
            isSimilar = try fields[1].asFlag()
            words = try fields[2].asItems().map { try $0.asText() }
        }
    }

    /// Some hits: exact ones first, and of equal ones the newest.
    public struct SearchPage: Equatable, Sendable {
        public let hits: [Folkmoot.SearchHit]
        /// Pass it as `page` for further hits. Nil after the last page.
        public let nextPage: Data?
        /// The regions that did not answer.
        public let incompleteRegions: [String]
        /// Old messages of these groups are in the archive, which no search covers.
        public let archived: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            hits = try fields[0].asItems().map { try Folkmoot.SearchHit($0.asItems(), calls) }
            nextPage = try fields[1].asOptional { try $0.asData() }
            incompleteRegions = try fields[2].asItems().map { try $0.asText() }
            archived = try fields[3].asFlag()
        }
    }

    /// The signals of a group since the last batch, with those of this client.
    public struct SignalBatch: Equatable, Sendable {
        /// The sum for each name.
        public let counts: [String: Int]
        /// The newest value for each sender and name.
        public let values: [Folkmoot.SignalValue]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            counts = try fields[0].asMap { try Int(clamping: $0.asWhole()) }
            values = try fields[1].asItems().map { try Folkmoot.SignalValue($0.asItems(), calls) }
        }
    }

    /// Members can send any text: check it before you use it.
    public struct SignalValue: Equatable, Sendable {
        /// Nil: your application.
        public let sender: String?
        public let name: String
        public let value: String

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            sender = try fields[0].asOptional { try $0.asText() }
            name = try fields[1].asText()
            value = try fields[2].asText()
        }
    }

    /// To run it, send a slash, its name and more text, such as `/dice 2`.
    public struct SlashCommand: Equatable, Sendable {
        public let name: String
        public let hint: String
        public let bot: String

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            name = try fields[0].asText()
            hint = try fields[1].asText()
            bot = try fields[2].asText()
        }
    }

    public struct Sticker: Equatable, Sendable {
        public let name: String
        /// Whether `:name:` stands for it in texts and reactions.
        public let isEmoji: Bool
        public let addedBy: String?
        public let picture: Folkmoot.Attachment
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            name = try fields[0].asText()
            isEmoji = try fields[1].asFlag()
            addedBy = try fields[2].asOptional { try $0.asText() }
            picture = try Folkmoot.Attachment(fields[3].asItems(), calls)
            origin = fields.dropFirst(4).first.map { Origin(calls: calls, datum: $0) }
        }
    }

    /// A message that is being written. After 60 KiB, its text continues in a next message.
    public struct StreamWriter: Equatable, Sendable {
        public let seq: UInt64
        /// Whether an earlier run has begun this message. Its `text` is then what viewers last saw.
        public let isRepeated: Bool
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            seq = try fields[0].asWhole()
            isRepeated = try fields[1].asFlag()
            origin = fields.dropFirst(2).first.map { Origin(calls: calls, datum: $0) }
        }

        /// The text so far.
        @discardableResult
        public func text() async throws -> String {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("StreamWriter.text", [Datum(origin: origin)])
            return try result.asText()
        }

        /// Adds text, up to 60 KiB a call. Await one call before the next; none waits for the network. Returns
        /// false if the message takes no more, because it was stopped, recalled or finished.
        @discardableResult
        public func append(_ text: String) async throws -> Bool {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("StreamWriter.append", [Datum(origin: origin), Datum.text(value: text)])
            return try result.asFlag()
        }

        /// Replaces the whole text, also one that the cluster has refused. Returns the same as `append`.
        @discardableResult
        public func replace(_ text: String) async throws -> Bool {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("StreamWriter.replace", [Datum(origin: origin), Datum.text(value: text)])
            return try result.asFlag()
        }

        /// Waits until `append` would add nothing. Use it to cancel the work that makes the text.
        public func waitForStop() async throws {
            let calls = try Origin.required(origin).calls
            _ = try await calls.call("StreamWriter.wait_for_stop", [Datum(origin: origin)])
        }

        /// Stores the whole text, and waits for the cluster. Returns false if somebody has stopped or recalled the
        /// message first.
        @discardableResult
        public func end() async throws -> Bool {
            let calls = try Origin.required(origin).calls
            let result = try await calls.call("StreamWriter.end", [Datum(origin: origin)])
            return try result.asFlag()
        }
    }

    /// Internal: the seqs of all messages in their order, and those that this reader lacks.
    struct TimelineChange: Equatable, Sendable {
        let seqs: [UInt64]
        let changed: [Folkmoot.Message]
        let unsent: [Folkmoot.Unsent]
        let notices: [Folkmoot.Notice]
        let hasOlder: Bool

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            seqs = try fields[0].asItems().map { try $0.asWhole() }
            changed = try fields[1].asItems().map { try Folkmoot.Message($0.asItems(), calls) }
            unsent = try fields[2].asItems().map { try Folkmoot.Unsent($0.asItems(), calls) }
            notices = try fields[3].asItems().map { try Folkmoot.Notice($0.asItems(), calls) }
            hasOlder = try fields[4].asFlag()
        }
    }

    public struct Unread: Equatable, Sendable {
        /// The groups with unread messages.
        public let groups: [Folkmoot.UnreadCount]
        /// The groups without a count, because their home is unreachable.
        public let unknown: [String]

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            groups = try fields[0].asItems().map { try Folkmoot.UnreadCount($0.asItems(), calls) }
            unknown = try fields[1].asItems().map { try $0.asText() }
        }
    }

    public struct UnreadCount: Equatable, Sendable {
        public let group: String
        public let unread: Int
        public let mentions: Int
        public let mentionsOfAll: Int

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 4 else { throw FolkmootError.wrongAnswer }
            group = try fields[0].asText()
            unread = try Int(clamping: fields[1].asWhole())
            mentions = try Int(clamping: fields[2].asWhole())
            mentionsOfAll = try Int(clamping: fields[3].asWhole())
        }
    }

    public struct UnreadTotal: Equatable, Sendable {
        public let unread: Int
        public let mentions: Int
        public let mentionsOfAll: Int
        /// The number of conversations with unread messages.
        public let conversations: Int
        /// Nil if the sums are complete.
        public let missing: Folkmoot.MissingConversations?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 5 else { throw FolkmootError.wrongAnswer }
            unread = try Int(clamping: fields[0].asWhole())
            mentions = try Int(clamping: fields[1].asWhole())
            mentionsOfAll = try Int(clamping: fields[2].asWhole())
            conversations = try Int(clamping: fields[3].asWhole())
            missing = try fields[4].asOptional { try Folkmoot.MissingConversations($0.asItems(), calls) }
        }
    }

    /// A message that waits on this device.
    public struct Unsent: Equatable, Sendable {
        public let id: UInt64
        public let text: String

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 2 else { throw FolkmootError.wrongAnswer }
            id = try fields[0].asWhole()
            text = try fields[1].asText()
        }
    }

    /// How far an upload is, in bytes.
    public struct UploadProgress: Equatable, Sendable {
        public let sent: UInt64
        public let size: UInt64
        public let file: Folkmoot.Attachment?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            sent = try fields[0].asWhole()
            size = try fields[1].asWhole()
            file = try fields[2].asOptional { try Folkmoot.Attachment($0.asItems(), calls) }
        }
    }

    /// A URL with which another system posts into a group.
    public struct Webhook: Equatable, Sendable {
        public let name: String
        public let createdBy: String?
        public let time: Date
        let origin: Origin?

        init(_ fields: [Datum], _ calls: Calls) throws {
            guard fields.count >= 3 else { throw FolkmootError.wrongAnswer }
            name = try fields[0].asText()
            createdBy = try fields[1].asOptional { try $0.asText() }
            time = try Date(timeIntervalSince1970: fields[2].asSeconds())
            origin = fields.dropFirst(3).first.map { Origin(calls: calls, datum: $0) }
        }
    }
}

extension Folkmoot.Group {

    /// Uploads `files`, and stores the message on this device. The client then sends it, once, even if the call
    /// is cancelled. `refusals` reports if the cluster refuses it later. With `wait`, this instead waits for
    /// the cluster, and returns the seq. `uploaded` has files from `upload`, and `preview` comes from
    /// `previewLink`.
    @discardableResult
    public func send(
        _ text: String = "",
        kind: String? = nil,
        data: String? = nil,
        replyTo: UInt64? = nil,
        thread: UInt64? = nil,
        mentions: [String] = [],
        files: [URL] = [],
        wait: Bool = false,
        mentionAll: Bool = false,
        uploaded: [Folkmoot.Attachment] = [],
        preview: Folkmoot.LinkPreview? = nil
    ) async throws -> UInt64? {
        let result = try await calls.call("Group.send", [
            Datum.text(value: self.id),
            Datum.text(value: text),
            Datum(optional: kind) { Datum.text(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum(optional: replyTo) { Datum.whole(value: $0) },
            Datum(optional: thread) { Datum.whole(value: $0) },
            Datum(list: mentions) { Datum.text(value: $0) },
            Datum(list: files) { Datum.text(value: $0.path) },
            Datum.flag(value: wait),
            Datum.flag(value: mentionAll),
            Datum(list: uploaded) { Datum(origin: $0.origin) },
            Datum(optional: preview) { Datum(origin: $0.origin) }
        ])
        return try result.asOptional { try $0.asWhole() }
    }

    /// Sends a message that disappears everywhere `after` this time. Returns its seq.
    @discardableResult
    public func sendDisappearing(
        _ text: String,
        after: TimeInterval,
        kind: String? = nil,
        data: String? = nil,
        replyTo: UInt64? = nil,
        thread: UInt64? = nil,
        mentions: [String] = [],
        files: [URL] = []
    ) async throws -> UInt64 {
        let result = try await calls.call("Group.send_disappearing", [
            Datum.text(value: self.id),
            Datum.text(value: text),
            Datum(seconds: after),
            Datum(optional: kind) { Datum.text(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum(optional: replyTo) { Datum.whole(value: $0) },
            Datum(optional: thread) { Datum.whole(value: $0) },
            Datum(list: mentions) { Datum.text(value: $0) },
            Datum(list: files) { Datum.text(value: $0.path) }
        ])
        return try result.asWhole()
    }

    /// Sends a reply in a thread that is also unread for all members. Returns its seq.
    @discardableResult
    public func sendInThreadAndGroup(
        _ text: String,
        thread: UInt64,
        kind: String? = nil,
        data: String? = nil,
        mentions: [String] = [],
        files: [URL] = []
    ) async throws -> UInt64 {
        let result = try await calls.call("Group.send_in_thread_and_group", [
            Datum.text(value: self.id),
            Datum.text(value: text),
            Datum.whole(value: thread),
            Datum(optional: kind) { Datum.text(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum(list: mentions) { Datum.text(value: $0) },
            Datum(list: files) { Datum.text(value: $0.path) }
        ])
        return try result.asWhole()
    }

    /// Replaces text, kind and data of this user's own message, and its files if there are new ones. `editText`
    /// changes only the text.
    public func edit(
        _ seq: UInt64,
        text: String,
        kind: String? = nil,
        data: String? = nil,
        files: [URL] = [],
        addMentions: [String] = [],
        removeMentions: [String] = [],
        removeMentionOfAll: Bool = false,
        preview: Folkmoot.LinkPreview? = nil
    ) async throws {
        _ = try await calls.call("Group.edit", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.text(value: text),
            Datum(optional: kind) { Datum.text(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum(list: files) { Datum.text(value: $0.path) },
            Datum(list: addMentions) { Datum.text(value: $0) },
            Datum(list: removeMentions) { Datum.text(value: $0) },
            Datum.flag(value: removeMentionOfAll),
            Datum(optional: preview) { Datum(origin: $0.origin) }
        ])
    }

    /// Changes the text of this user's own message. Its kind, data and files stay.
    public func editText(_ seq: UInt64, text: String) async throws {
        _ = try await calls.call("Group.edit_text", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.text(value: text)
        ])
    }

    /// Erases a message for all members.
    public func recall(_ seq: UInt64) async throws {
        _ = try await calls.call("Group.recall", [Datum.text(value: self.id), Datum.whole(value: seq)])
    }

    /// Adds a reaction, or removes it.
    public func react(to seq: UInt64, with emoji: String, on: Bool = true) async throws {
        _ = try await calls.call("Group.react", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.text(value: emoji),
            Datum.flag(value: on)
        ])
    }

    /// Copies a message with its files into the group with the id `to`. Returns the seq there.
    @discardableResult
    public func forward(_ seq: UInt64, to: String) async throws -> UInt64 {
        let result = try await calls.call("Group.forward", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.text(value: to)
        ])
        return try result.asWhole()
    }

    /// Deletes messages for this user, on all devices. Nobody else notices.
    public func hideMessages(_ seqs: [UInt64]) async throws {
        _ = try await calls.call("Group.hide_messages", [
            Datum.text(value: self.id),
            Datum(list: seqs) { Datum.whole(value: $0) }
        ])
    }

    /// Deletes all current messages for this user, on all devices. Nobody else notices.
    public func clearHistory() async throws {
        _ = try await calls.call("Group.clear_history", [Datum.text(value: self.id)])
    }

    /// Lets the cluster post a message at a time within a year. Returns an id for `reschedule`.
    @discardableResult
    public func schedule(
        _ text: String,
        at: Date,
        kind: String? = nil,
        data: String? = nil,
        replyTo: UInt64? = nil,
        thread: UInt64? = nil,
        mentions: [String] = [],
        files: [URL] = []
    ) async throws -> UInt64 {
        let result = try await calls.call("Group.schedule", [
            Datum.text(value: self.id),
            Datum.text(value: text),
            Datum(seconds: at.timeIntervalSince1970),
            Datum(optional: kind) { Datum.text(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum(optional: replyTo) { Datum.whole(value: $0) },
            Datum(optional: thread) { Datum.whole(value: $0) },
            Datum(list: mentions) { Datum.text(value: $0) },
            Datum(list: files) { Datum.text(value: $0.path) }
        ])
        return try result.asWhole()
    }

    /// The scheduled messages of this user, the earliest first.
    @discardableResult
    public func scheduled() async throws -> [Folkmoot.ScheduledMessage] {
        let result = try await calls.call("Group.scheduled", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.ScheduledMessage($0.asItems(), calls) }
    }

    /// Gives a scheduled message another time. A past one means now.
    public func reschedule(_ id: UInt64, at: Date) async throws {
        _ = try await calls.call("Group.reschedule", [
            Datum.text(value: self.id),
            Datum.whole(value: id),
            Datum(seconds: at.timeIntervalSince1970)
        ])
    }

    /// Cancels a scheduled message.
    public func cancelScheduled(_ id: UInt64) async throws {
        _ = try await calls.call("Group.cancel_scheduled", [Datum.text(value: self.id), Datum.whole(value: id)])
    }

    /// Removes a message or red packet in the timeline's `unsent`, so that later ones no longer wait for it.
    /// Returns true if it was never sent, and false if a node has confirmed it or it no longer waits. Fails
    /// with `outcome_unknown` if it is removed but an earlier attempt may have arrived: the message may then
    /// still appear, and the packet may be paid.
    @discardableResult
    public func cancel(_ id: UInt64) async throws -> Bool {
        let result = try await calls.call("Group.cancel", [Datum.text(value: self.id), Datum.whole(value: id)])
        return try result.asFlag()
    }

    /// Keeps what the user is writing, for all devices.
    public func setDraft(_ text: String) async throws {
        _ = try await calls.call("Group.set_draft", [Datum.text(value: self.id), Datum.text(value: text)])
    }

    /// What the user has written here and not sent, on any device.
    @discardableResult
    public func draft() async throws -> String {
        let result = try await calls.call("Group.draft", [Datum.text(value: self.id)])
        return try result.asText()
    }

    /// Shows others for six seconds that this user is typing: repeat it every four. Sending a message ends it.
    /// Only in groups of up to 200 members. While the client waits for a connection, this does nothing.
    public func typing(_ on: Bool = true) async throws {
        _ = try await calls.call("Group.typing", [Datum.text(value: self.id), Datum.flag(value: on)])
    }

    /// Internal: for `timeline`.
    func timelineChanges() -> AsyncThrowingStream<Folkmoot.TimelineChange, Error> {
        return calls.stream("Group.timeline_changes", [
            Datum.text(value: self.id)
        ]) { result, calls in try Folkmoot.TimelineChange(result.asItems(), calls) }
    }

    /// Adds older messages to the timeline.
    public func loadOlder() async throws {
        _ = try await calls.call("Group.load_older", [Datum.text(value: self.id)])
    }

    /// Internal: for `incoming`. `start` is one of `joined`, `now`, `history`.
    func deliveries(_ start: String) -> AsyncThrowingStream<Folkmoot.Delivery, Error> {
        return calls.stream("Group.deliveries", [
            Datum.text(value: self.id),
            Datum.text(value: start)
        ]) { result, calls in try Folkmoot.Delivery(result.asItems(), calls) }
    }

    /// The messages of this group with these words, exact hits first: from this device and, with a connection,
    /// from the server.
    @discardableResult
    public func search(_ text: String, limit: Int = 50) async throws -> [Folkmoot.Message] {
        let result = try await calls.call("Group.search", [
            Datum.text(value: self.id),
            Datum.text(value: text),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Message($0.asItems(), calls) }
    }

    /// The lines that only this user sees, the oldest one first. Timelines have them too.
    @discardableResult
    public func notices() async throws -> [Folkmoot.Notice] {
        let result = try await calls.call("Group.notices", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.Notice($0.asItems(), calls) }
    }

    /// How far each member is, by user, and then each later state. Only in groups of up to 200 members.
    public func watchReceipts() -> AsyncThrowingStream<[String: Folkmoot.ReadPosition], Error> {
        return calls.stream("Group.watch_receipts", [
            Datum.text(value: self.id)
        ]) { result, calls in try result.asMap { try Folkmoot.ReadPosition($0.asItems(), calls) } }
    }

    /// One message with its current text, from the cluster.
    @discardableResult
    public func message(_ seq: UInt64) async throws -> Folkmoot.Message? {
        let result = try await calls.call("Group.message", [Datum.text(value: self.id), Datum.whole(value: seq)])
        return try result.asOptional { try Folkmoot.Message($0.asItems(), calls) }
    }

    /// Up to 100 of the newest messages, or of those `before` a seq, from the cluster. Joins, recalled messages
    /// and replies in threads are left out.
    @discardableResult
    public func history(before: UInt64? = nil, limit: Int = 50) async throws -> Folkmoot.MessagePage {
        let result = try await calls.call("Group.history", [
            Datum.text(value: self.id),
            Datum(optional: before) { Datum.whole(value: $0) },
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try Folkmoot.MessagePage(result.asItems(), calls)
    }

    /// The seq of the first entry at or after a time, or else of the newest one.
    @discardableResult
    public func seqAt(_ time: Date) async throws -> UInt64? {
        let result = try await calls.call("Group.seq_at", [
            Datum.text(value: self.id),
            Datum(seconds: time.timeIntervalSince1970)
        ])
        return try result.asOptional { try $0.asWhole() }
    }

    /// The latest replies to the message `root`, or those `before` a reply.
    @discardableResult
    public func thread(_ root: UInt64, before: UInt64? = nil) async throws -> Folkmoot.Replies {
        let result = try await calls.call("Group.thread", [
            Datum.text(value: self.id),
            Datum.whole(value: root),
            Datum(optional: before) { Datum.whole(value: $0) }
        ])
        return try Folkmoot.Replies(result.asItems(), calls)
    }

    /// Follows a thread, or stops following it.
    public func followThread(_ root: UInt64, on: Bool = true) async throws {
        _ = try await calls.call("Group.follow_thread", [
            Datum.text(value: self.id),
            Datum.whole(value: root),
            Datum.flag(value: on)
        ])
    }

    /// Marks a thread as read up to a reply. `root` 0: all threads.
    public func markThreadRead(_ root: UInt64, seq: UInt64) async throws {
        _ = try await calls.call("Group.mark_thread_read", [
            Datum.text(value: self.id),
            Datum.whole(value: root),
            Datum.whole(value: seq)
        ])
    }

    /// Marks all messages up to this one as read. Without a connection, the list of conversations shows that at
    /// once, and the client sends it later.
    public func markRead(_ seq: UInt64) async throws {
        _ = try await calls.call("Group.mark_read", [Datum.text(value: self.id), Datum.whole(value: seq)])
    }

    /// Marks all messages up to this one as read, but not their mentions. It needs a connection.
    public func markReadKeepingMentions(_ seq: UInt64) async throws {
        _ = try await calls.call("Group.mark_read_keeping_mentions", [
            Datum.text(value: self.id),
            Datum.whole(value: seq)
        ])
    }

    /// Marks the mentions in up to 100 messages or replies as read, because they are on the screen.
    public func markMentionsSeen(_ seqs: [UInt64]) async throws {
        _ = try await calls.call("Group.mark_mentions_seen", [
            Datum.text(value: self.id),
            Datum(list: seqs) { Datum.whole(value: $0) }
        ])
    }

    /// How many members have read each of up to 100 messages.
    @discardableResult
    public func receipts(_ seqs: [UInt64]) async throws -> Folkmoot.Receipts {
        let result = try await calls.call("Group.receipts", [
            Datum.text(value: self.id),
            Datum(list: seqs) { Datum.whole(value: $0) }
        ])
        return try Folkmoot.Receipts(result.asItems(), calls)
    }

    /// The members who have read a message. Only in groups of up to 200 members.
    @discardableResult
    public func readBy(_ seq: UInt64, limit: Int = 500) async throws -> [Folkmoot.Member] {
        let result = try await calls.call("Group.read_by", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Member($0.asItems(), calls) }
    }

    /// The members who have not read a message. Only in groups of up to 10,000 members.
    @discardableResult
    public func notReadBy(_ seq: UInt64, limit: Int = 500) async throws -> [Folkmoot.Member] {
        let result = try await calls.call("Group.not_read_by", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Member($0.asItems(), calls) }
    }

    /// The members who reacted to a message, voted in its poll or took from its red packet.
    @discardableResult
    public func reactors(_ seq: UInt64, limit: Int = 500) async throws -> [Folkmoot.Reactor] {
        let result = try await calls.call("Group.reactors", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Reactor($0.asItems(), calls) }
    }

    /// Uploads a file while you read the progress. The last value has the `file`, for `send`.
    public func upload(
        _ path: URL,
        mediaType: String? = nil
    ) -> AsyncThrowingStream<Folkmoot.UploadProgress, Error> {
        return calls.stream("Group.upload", [
            Datum.text(value: self.id),
            Datum.text(value: path.path),
            Datum(optional: mediaType) { Datum.text(value: $0) }
        ]) { result, calls in try Folkmoot.UploadProgress(result.asItems(), calls) }
    }

    /// Internal: for `download`.
    func saveFile(_ file: String, path: URL) async throws {
        _ = try await calls.call("Group.save_file", [
            Datum.text(value: self.id),
            Datum.text(value: file),
            Datum.text(value: path.path)
        ])
    }

    /// Sets the picture of the group.
    public func setPicture(_ path: URL) async throws {
        _ = try await calls.call("Group.set_picture", [Datum.text(value: self.id), Datum.text(value: path.path)])
    }

    /// Removes the picture of the group.
    public func removePicture() async throws {
        _ = try await calls.call("Group.remove_picture", [Datum.text(value: self.id)])
    }

    /// Sends a poll with 2 to 12 options. Returns its seq.
    @discardableResult
    public func sendPoll(
        _ question: String,
        options: [String],
        several: Bool = false,
        anonymous: Bool = false,
        closesAt: Date? = nil,
        thread: UInt64? = nil
    ) async throws -> UInt64 {
        let result = try await calls.call("Group.send_poll", [
            Datum.text(value: self.id),
            Datum.text(value: question),
            Datum(list: options) { Datum.text(value: $0) },
            Datum.flag(value: several),
            Datum.flag(value: anonymous),
            Datum(optional: closesAt) { Datum(seconds: $0.timeIntervalSince1970) },
            Datum(optional: thread) { Datum.whole(value: $0) }
        ])
        return try result.asWhole()
    }

    /// Replaces this user's vote. `choices` are positions of options, from 0 on; none withdraws it.
    public func vote(_ seq: UInt64, choices: [Int]) async throws {
        _ = try await calls.call("Group.vote", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum(list: choices) { Datum.whole(value: UInt64(truncatingIfNeeded: $0)) }
        ])
    }

    /// Closes a poll. Its author and admins can do this.
    public func closePoll(_ seq: UInt64) async throws {
        _ = try await calls.call("Group.close_poll", [Datum.text(value: self.id), Datum.whole(value: seq)])
    }

    /// Sends a red packet with up to 100 random or `equal` shares. Returns its seq. The rest returns after 24
    /// hours, or after `endsAfter`.
    @discardableResult
    public func sendPacket(
        cents: UInt64,
        shares: Int,
        greeting: String = "",
        equal: Bool = false,
        endsAfter: TimeInterval? = nil
    ) async throws -> UInt64 {
        let result = try await calls.call("Group.send_packet", [
            Datum.text(value: self.id),
            Datum.whole(value: cents),
            Datum.whole(value: UInt64(truncatingIfNeeded: shares)),
            Datum.text(value: greeting),
            Datum.flag(value: equal),
            Datum(optional: endsAfter) { Datum(seconds: $0) }
        ])
        return try result.asWhole()
    }

    /// Takes this user's share of a red packet, in cents. Nil: the user came too late.
    @discardableResult
    public func takeShare(_ seq: UInt64) async throws -> UInt64? {
        let result = try await calls.call("Group.take_share", [Datum.text(value: self.id), Datum.whole(value: seq)])
        return try result.asOptional { try $0.asWhole() }
    }

    /// The emoji and stickers of this group.
    @discardableResult
    public func stickers() async throws -> [Folkmoot.Sticker] {
        let result = try await calls.call("Group.stickers", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.Sticker($0.asItems(), calls) }
    }

    /// Sends one of the `stickers`. Returns its seq.
    @discardableResult
    public func sendSticker(_ sticker: Folkmoot.Sticker, thread: UInt64? = nil) async throws -> UInt64 {
        let result = try await calls.call("Group.send_sticker", [
            Datum.text(value: self.id),
            Datum(origin: sticker.origin),
            Datum(optional: thread) { Datum.whole(value: $0) }
        ])
        return try result.asWhole()
    }

    /// Makes a sticker of a picture with at most 1 MiB, and 1,024 pixels on a side.
    public func addSticker(_ name: String, picture: URL) async throws {
        _ = try await calls.call("Group.add_sticker", [
            Datum.text(value: self.id),
            Datum.text(value: name),
            Datum.text(value: picture.path)
        ])
    }

    /// Makes an emoji of a picture. `:name:` then stands for it in texts and reactions.
    public func addEmoji(_ name: String, picture: URL) async throws {
        _ = try await calls.call("Group.add_emoji", [
            Datum.text(value: self.id),
            Datum.text(value: name),
            Datum.text(value: picture.path)
        ])
    }

    /// Removes a sticker or an emoji. Messages keep it.
    public func removeSticker(_ name: String) async throws {
        _ = try await calls.call("Group.remove_sticker", [Datum.text(value: self.id), Datum.text(value: name)])
    }

    /// The settings of the group, with its pins.
    @discardableResult
    public func settings() async throws -> Folkmoot.GroupSettings {
        let result = try await calls.call("Group.settings", [Datum.text(value: self.id)])
        return try Folkmoot.GroupSettings(result.asItems(), calls)
    }

    /// The settings, and then each later state.
    public func watchSettings() -> AsyncThrowingStream<Folkmoot.GroupSettings, Error> {
        return calls.stream("Group.watch_settings", [
            Datum.text(value: self.id)
        ]) { result, calls in try Folkmoot.GroupSettings(result.asItems(), calls) }
    }

    /// Sets the name of the group.
    public func rename(_ name: String) async throws {
        _ = try await calls.call("Group.rename", [Datum.text(value: self.id), Datum.text(value: name)])
    }

    /// Changes the settings that you pass. `callers` is one of `everybody`, `admins`, `nobody`.
    public func configure(
        topic: String? = nil,
        isOpen open: Bool? = nil,
        memberCap: Int? = nil,
        membersPin: Bool? = nil,
        callers: String? = nil,
        isWatchable watchable: Bool? = nil,
        membersSendValues: Bool? = nil
    ) async throws {
        _ = try await calls.call("Group.configure", [
            Datum.text(value: self.id),
            Datum(optional: topic) { Datum.text(value: $0) },
            Datum(optional: open) { Datum.flag(value: $0) },
            Datum(optional: memberCap) { Datum.whole(value: UInt64(truncatingIfNeeded: $0)) },
            Datum(optional: membersPin) { Datum.flag(value: $0) },
            Datum(optional: callers) { Datum.text(value: $0) },
            Datum(optional: watchable) { Datum.flag(value: $0) },
            Datum(optional: membersSendValues) { Datum.flag(value: $0) }
        ])
    }

    /// Sets the announcement. What others have changed `since` these settings remains.
    public func setAnnouncement(_ text: String, since: Folkmoot.GroupSettings? = nil) async throws {
        _ = try await calls.call("Group.set_announcement", [
            Datum.text(value: self.id),
            Datum.text(value: text),
            Datum(optional: since) { Datum(origin: $0.origin) }
        ])
    }

    /// Replaces all four rules for members. The defaults are those of a new group.
    public func setRules(
        adminsPost: Bool = false,
        membersAdd: Bool = false,
        editWithin: TimeInterval? = nil,
        recallWithin: TimeInterval? = nil
    ) async throws {
        _ = try await calls.call("Group.set_rules", [
            Datum.text(value: self.id),
            Datum.flag(value: adminsPost),
            Datum.flag(value: membersAdd),
            Datum(optional: editWithin) { Datum(seconds: $0) },
            Datum(optional: recallWithin) { Datum(seconds: $0) }
        ])
    }

    /// Replaces your application's data of the group, at most 1 KiB, or removes it.
    public func setData(_ data: String?) async throws {
        _ = try await calls.call("Group.set_data", [
            Datum.text(value: self.id),
            Datum(optional: data) { Datum.text(value: $0) }
        ])
    }

    /// Pins a message, or removes its pin. A group can have 50.
    public func pin(_ seq: UInt64, on: Bool = true) async throws {
        _ = try await calls.call("Group.pin", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.flag(value: on)
        ])
    }

    /// Deletes messages of this age, also those that the group has now. Nil: keeps them.
    public func keepFor(_ time: TimeInterval?) async throws {
        _ = try await calls.call("Group.keep_for", [
            Datum.text(value: self.id),
            Datum(optional: time) { Datum(seconds: $0) }
        ])
    }

    /// Keeps only this many of the newest messages. Nil: any number.
    public func keepMessages(_ count: UInt64?) async throws {
        _ = try await calls.call("Group.keep_messages", [
            Datum.text(value: self.id),
            Datum(optional: count) { Datum.whole(value: $0) }
        ])
    }

    /// From now on, replies are unread only for the followers of their thread. This cannot be undone.
    public func keepThreadsApart() async throws {
        _ = try await calls.call("Group.keep_threads_apart", [Datum.text(value: self.id)])
    }

    /// Closes the group for good. Members can still read it.
    public func dissolve() async throws {
        _ = try await calls.call("Group.dissolve", [Datum.text(value: self.id)])
    }

    /// Internal: for `mute`.
    func muteFor(_ time: TimeInterval) async throws {
        _ = try await calls.call("Group.mute_for", [Datum.text(value: self.id), Datum(seconds: time)])
    }

    /// Changes those of this user's own settings that you pass. `notify` cannot return to `default`. `notify`
    /// is one of `default`, `all`, `mentions`, `nothing`.
    public func setPreferences(
        pinned: Bool? = nil,
        hidden: Bool? = nil,
        muted: Bool? = nil,
        notify: String? = nil
    ) async throws {
        _ = try await calls.call("Group.set_preferences", [
            Datum.text(value: self.id),
            Datum(optional: pinned) { Datum.flag(value: $0) },
            Datum(optional: hidden) { Datum.flag(value: $0) },
            Datum(optional: muted) { Datum.flag(value: $0) },
            Datum(optional: notify) { Datum.text(value: $0) }
        ])
    }

    /// Changes the nick of this user in this group.
    public func setNick(_ nick: String) async throws {
        _ = try await calls.call("Group.set_nick", [Datum.text(value: self.id), Datum.text(value: nick)])
    }

    /// Creates a URL with which another system posts here. Nobody can read it again. For admins.
    @discardableResult
    public func createWebhook(_ name: String) async throws -> String {
        let result = try await calls.call("Group.create_webhook", [Datum.text(value: self.id), Datum.text(value: name)])
        return try result.asText()
    }

    /// The webhooks of this group. Empty if this user is no admin.
    @discardableResult
    public func webhooks() async throws -> [Folkmoot.Webhook] {
        let result = try await calls.call("Group.webhooks", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.Webhook($0.asItems(), calls) }
    }

    /// Ends one of the `webhooks`.
    public func revokeWebhook(_ webhook: Folkmoot.Webhook) async throws {
        _ = try await calls.call("Group.revoke_webhook", [Datum.text(value: self.id), Datum(origin: webhook.origin)])
    }

    /// The commands of the bots that serve this group.
    @discardableResult
    public func commands() async throws -> [Folkmoot.SlashCommand] {
        let result = try await calls.call("Group.commands", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.SlashCommand($0.asItems(), calls) }
    }

    /// Internal: for `members`.
    @discardableResult
    func memberPage(_ after: Data) async throws -> Folkmoot.MemberPage {
        let result = try await calls.call("Group.member_page", [Datum.text(value: self.id), Datum.binary(value: after)])
        return try Folkmoot.MemberPage(result.asItems(), calls)
    }

    /// The members whose nick, or a word in it, begins with `prefix`.
    @discardableResult
    public func findMembers(_ prefix: String, limit: Int = 20) async throws -> [Folkmoot.Member] {
        let result = try await calls.call("Group.find_members", [
            Datum.text(value: self.id),
            Datum.text(value: prefix),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Member($0.asItems(), calls) }
    }

    /// The members with a role. `role` is one of `owner`, `admin`, `member`, `read_only`.
    @discardableResult
    public func membersOfRole(_ role: String, limit: Int = 500) async throws -> [Folkmoot.Member] {
        let result = try await calls.call("Group.members_of_role", [
            Datum.text(value: self.id),
            Datum.text(value: role),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.Member($0.asItems(), calls) }
    }

    /// The nick and the role of this user here.
    @discardableResult
    public func ownMembership() async throws -> Folkmoot.Member? {
        let result = try await calls.call("Group.own_membership", [Datum.text(value: self.id)])
        return try result.asOptional { try Folkmoot.Member($0.asItems(), calls) }
    }

    /// Who is online or typing, and then each later state. Without `users`, this watches all other members of a
    /// group of up to 200. The list is empty while there is no connection. A client can watch 500 users at
    /// once.
    public func watchPresence(users: [String]? = nil) -> AsyncThrowingStream<[Folkmoot.Presence], Error> {
        return calls.stream("Group.watch_presence", [
            Datum.text(value: self.id),
            Datum(optional: users) { Datum(list: $0) { Datum.text(value: $0) } }
        ]) { result, calls in try result.asItems().map { try Folkmoot.Presence($0.asItems(), calls) } }
    }

    /// Leaves the group.
    public func leave() async throws {
        _ = try await calls.call("Group.leave", [Datum.text(value: self.id)])
    }

    /// Adds a user. Without a `nick`, the member has the name of that user.
    public func add(_ user: String, nick: String = "") async throws {
        _ = try await calls.call("Group.add", [
            Datum.text(value: self.id),
            Datum.text(value: user),
            Datum.text(value: nick)
        ])
    }

    /// Removes a member, who can join again if the group is open.
    public func remove(_ user: String) async throws {
        _ = try await calls.call("Group.remove", [Datum.text(value: self.id), Datum.text(value: user)])
    }

    /// Gives a member a role below that of this user. An owner can also hand the group over. `role` is one of
    /// `owner`, `admin`, `member`, `read_only`.
    public func setRole(of user: String, to role: String) async throws {
        _ = try await calls.call("Group.set_role", [
            Datum.text(value: self.id),
            Datum.text(value: user),
            Datum.text(value: role)
        ])
    }

    /// Keeps a member from posting `until` a time. Nil: lets the member post again.
    public func muteMember(_ user: String, until: Date?) async throws {
        _ = try await calls.call("Group.mute_member", [
            Datum.text(value: self.id),
            Datum.text(value: user),
            Datum(optional: until) { Datum(seconds: $0.timeIntervalSince1970) }
        ])
    }

    /// Removes a member, who cannot join again.
    public func ban(_ user: String) async throws {
        _ = try await calls.call("Group.ban", [Datum.text(value: self.id), Datum.text(value: user)])
    }

    /// Lifts a ban.
    public func unban(_ user: String) async throws {
        _ = try await calls.call("Group.unban", [Datum.text(value: self.id), Datum.text(value: user)])
    }

    /// The banned users. For admins.
    @discardableResult
    public func bans(limit: Int = 500) async throws -> [Folkmoot.BannedUser] {
        let result = try await calls.call("Group.bans", [
            Datum.text(value: self.id),
            Datum.whole(value: UInt64(truncatingIfNeeded: limit))
        ])
        return try result.asItems().map { try Folkmoot.BannedUser($0.asItems(), calls) }
    }

    /// Why this user is banned here. Nil: the user is not.
    @discardableResult
    public func ownBan() async throws -> Folkmoot.OwnBan? {
        let result = try await calls.call("Group.own_ban", [Datum.text(value: self.id)])
        return try result.asOptional { try Folkmoot.OwnBan($0.asItems(), calls) }
    }

    /// Sets the least time between two messages of a member, up to six hours. Zero ends it.
    public func setSlowMode(_ between: TimeInterval) async throws {
        _ = try await calls.call("Group.set_slow_mode", [Datum.text(value: self.id), Datum(seconds: between)])
    }

    /// Shows up to 300 characters to one member, and to nobody else. For admins.
    public func tell(_ user: String, text: String) async throws {
        _ = try await calls.call("Group.tell", [
            Datum.text(value: self.id),
            Datum.text(value: user),
            Datum.text(value: text)
        ])
    }

    /// A link with which others can `join`, by default for 7 days. With `approval`, admins decide about each
    /// user. With `accounts` or `guests`, people without an account can create one.
    @discardableResult
    public func createLink(
        uses: Int? = nil,
        validFor: TimeInterval? = nil,
        approval: Bool = false,
        accounts: Bool = false,
        guests: Bool = false,
        guestsUntil: Date? = nil
    ) async throws -> String {
        let result = try await calls.call("Group.create_link", [
            Datum.text(value: self.id),
            Datum(optional: uses) { Datum.whole(value: UInt64(truncatingIfNeeded: $0)) },
            Datum(optional: validFor) { Datum(seconds: $0) },
            Datum.flag(value: approval),
            Datum.flag(value: accounts),
            Datum.flag(value: guests),
            Datum(optional: guestsUntil) { Datum(seconds: $0.timeIntervalSince1970) }
        ])
        return try result.asText()
    }

    /// Invites a user, who finds the invitation among the contacts and has 7 days to join.
    public func invite(_ user: String) async throws {
        _ = try await calls.call("Group.invite", [Datum.text(value: self.id), Datum.text(value: user)])
    }

    /// The valid links and invitations of this user; for an admin, those of all members.
    @discardableResult
    public func invitations() async throws -> [Folkmoot.Invitation] {
        let result = try await calls.call("Group.invitations", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.Invitation($0.asItems(), calls) }
    }

    /// Ends one of the `invitations`.
    public func withdraw(_ invitation: Folkmoot.Invitation) async throws {
        _ = try await calls.call("Group.withdraw", [Datum.text(value: self.id), Datum(origin: invitation.origin)])
    }

    /// The users who have asked to join. Empty if this user is no admin.
    @discardableResult
    public func applicants() async throws -> [Folkmoot.Applicant] {
        let result = try await calls.call("Group.applicants", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.Applicant($0.asItems(), calls) }
    }

    /// Lets one of the `applicants` join, or turns the user down.
    public func answerApplicant(_ user: String, accept: Bool) async throws {
        _ = try await calls.call("Group.answer_applicant", [
            Datum.text(value: self.id),
            Datum.text(value: user),
            Datum.flag(value: accept)
        ])
    }

    /// Reports a message to the moderators, with a `text` of at most 300 characters. Pass what the user saw as
    /// `quote`, in case that the author has just recalled it. In a direct chat, moderators get the messages
    /// around it only with `withContext`. `reason` is one of `spam`, `harassment`, `hate`, `violence`,
    /// `sexual`, `illegal`, `other`.
    public func reportMessage(
        _ seq: UInt64,
        reason: String,
        text: String = "",
        quote: String = "",
        withContext: Bool = false
    ) async throws {
        _ = try await calls.call("Group.report_message", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.text(value: reason),
            Datum.text(value: text),
            Datum.text(value: quote),
            Datum.flag(value: withContext)
        ])
    }

    /// Reports this group to the moderators. `reason` is one of `spam`, `harassment`, `hate`, `violence`,
    /// `sexual`, `illegal`, `other`.
    public func report(reason: String, text: String = "") async throws {
        _ = try await calls.call("Group.report", [
            Datum.text(value: self.id),
            Datum.text(value: reason),
            Datum.text(value: text)
        ])
    }

    /// The notes of this group, the last changed one first.
    @discardableResult
    public func notes() async throws -> [Folkmoot.NoteSummary] {
        let result = try await calls.call("Group.notes", [Datum.text(value: self.id)])
        return try result.asItems().map { try Folkmoot.NoteSummary($0.asItems(), calls) }
    }

    /// An empty note. The group has it after the first edit and `sync`.
    @discardableResult
    public func newNote() async throws -> Folkmoot.Note {
        let result = try await calls.call("Group.new_note", [Datum.text(value: self.id)])
        return try Folkmoot.Note(result.asItems(), calls)
    }

    /// Opens a note.
    @discardableResult
    public func note(_ id: UInt64) async throws -> Folkmoot.Note {
        let result = try await calls.call("Group.note", [Datum.text(value: self.id), Datum.whole(value: id)])
        return try Folkmoot.Note(result.asItems(), calls)
    }

    /// The text of a note in the cluster, and then each later one. An editor calls `sync` then.
    public func watchNote(_ id: UInt64) -> AsyncThrowingStream<String, Error> {
        return calls.stream("Group.watch_note", [
            Datum.text(value: self.id),
            Datum.whole(value: id)
        ]) { result, calls in try result.asText() }
    }

    /// Deletes a note. Its creator and admins can do this.
    public func deleteNote(_ id: UInt64) async throws {
        _ = try await calls.call("Group.delete_note", [Datum.text(value: self.id), Datum.whole(value: id)])
    }

    /// In an encrypted conversation: whether this device can write, who waits, and what has changed.
    @discardableResult
    public func keyStatus() async throws -> Folkmoot.KeyStatus {
        let result = try await calls.call("Group.key_status", [Datum.text(value: self.id)])
        return try Folkmoot.KeyStatus(result.asItems(), calls)
    }

    /// The same, and then each later state.
    public func watchKeyStatus() -> AsyncThrowingStream<Folkmoot.KeyStatus, Error> {
        return calls.stream("Group.watch_key_status", [
            Datum.text(value: self.id)
        ]) { result, calls in try Folkmoot.KeyStatus(result.asItems(), calls) }
    }

    /// Lets waiting members read from now on. Ask the user first.
    public func letIn(_ users: [String]) async throws {
        _ = try await calls.call("Group.let_in", [
            Datum.text(value: self.id),
            Datum(list: users) { Datum.text(value: $0) }
        ])
    }

    /// For admins: makes wholly new keys if the conversation is `stuck`. Nobody loses a message.
    public func restartKeys() async throws {
        _ = try await calls.call("Group.restart_keys", [Datum.text(value: self.id)])
    }

    /// Begins a call, and returns its seq. Then join it at once. It rings up to 50 members, or the other one of
    /// a direct conversation. `already_exists`: join the `runningCall`.
    @discardableResult
    public func startCall(video: Bool = false, ring: [String] = []) async throws -> UInt64 {
        let result = try await calls.call("Group.start_call", [
            Datum.text(value: self.id),
            Datum.flag(value: video),
            Datum(list: ring) { Datum.text(value: $0) }
        ])
        return try result.asWhole()
    }

    /// The call of this group, with the people in it.
    @discardableResult
    public func runningCall() async throws -> Folkmoot.RunningCall? {
        let result = try await calls.call("Group.running_call", [Datum.text(value: self.id)])
        return try result.asOptional { try Folkmoot.RunningCall($0.asItems(), calls) }
    }

    /// Ends the ring on all devices of this user. Declining ends a direct call. `already_exists`: another
    /// device was first. `target_not_found`: the call has ended.
    public func answerRing(_ seq: UInt64, accept: Bool) async throws {
        _ = try await calls.call("Group.answer_ring", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.flag(value: accept)
        ])
    }

    /// Takes a seat with an offer in SDP, which also accepts the ring. After a broken connection, pass a new
    /// offer and the id of the `seat`. `target_not_found`: the call has ended.
    @discardableResult
    public func joinCall(_ seq: UInt64, offer: String, seat: UInt64? = nil) async throws -> Folkmoot.CallSeat {
        let result = try await calls.call("Group.join_call", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum.text(value: offer),
            Datum(optional: seat) { Datum.whole(value: $0) }
        ])
        return try Folkmoot.CallSeat(result.asItems(), calls)
    }

    /// Hangs up. Without the id of a `seat`, gives up a call that this device has not joined yet.
    public func leaveCall(_ seq: UInt64, seat: UInt64? = nil) async throws {
        _ = try await calls.call("Group.leave_call", [
            Datum.text(value: self.id),
            Datum.whole(value: seq),
            Datum(optional: seat) { Datum.whole(value: $0) }
        ])
    }

    /// Returns when this device should stop ringing for the call of a push: the user has answered on any
    /// device, also this one, the call has ended, or 45 seconds are over.
    public func waitForRingEnd(_ seq: UInt64) async throws {
        _ = try await calls.call("Group.wait_for_ring_end", [Datum.text(value: self.id), Datum.whole(value: seq)])
    }

    /// From now on, this client can also read the group without joining it, if it is watchable. A watcher sends
    /// only counts.
    public func allowWatching() async throws {
        _ = try await calls.call("Group.allow_watching", [Datum.text(value: self.id)])
    }

    /// From now on, the timeline keeps at most this many messages, from 10 to 5,000. If it falls far behind, it
    /// continues with the newest.
    public func stayAtEnd(maxMessages: Int = 200) async throws {
        _ = try await calls.call("Group.stay_at_end", [
            Datum.text(value: self.id),
            Datum.whole(value: UInt64(truncatingIfNeeded: maxMessages))
        ])
    }

    /// Whether the open group is only watched, because this user is no member.
    @discardableResult
    public func isWatching() async throws -> Bool {
        let result = try await calls.call("Group.is_watching", [Datum.text(value: self.id)])
        return try result.asFlag()
    }

    /// The counts and values from now on, at most four times a second. Nobody stores them, and some may be
    /// lost.
    public func signals() -> AsyncThrowingStream<Folkmoot.SignalBatch, Error> {
        return calls.stream("Group.signals", [
            Datum.text(value: self.id)
        ]) { result, calls in try Folkmoot.SignalBatch(result.asItems(), calls) }
    }

    /// The number of sessions that have this group open, and then each later one.
    public func watchViewers() -> AsyncThrowingStream<Int, Error> {
        return calls.stream("Group.watch_viewers", [
            Datum.text(value: self.id)
        ]) { result, calls in try Int(clamping: result.asWhole()) }
    }

    /// Adds to a count, such as that of hearts. Call it for each tap: the client sends the sum four times a
    /// second, each at most 100. While it waits for a connection, this does nothing.
    public func sendCount(_ name: String, count: Int = 1) async throws {
        _ = try await calls.call("Group.send_count", [
            Datum.text(value: self.id),
            Datum.text(value: name),
            Datum.whole(value: UInt64(truncatingIfNeeded: count))
        ])
    }

    /// Sends a message whose text you write piece by piece. `placeholder` shows until the first piece. The
    /// sender of the message `replyTo` can stop it.
    @discardableResult
    public func stream(
        placeholder: String = "",
        kind: String? = nil,
        data: String? = nil,
        replyTo: UInt64? = nil,
        thread: UInt64? = nil,
        mentions: [String] = []
    ) async throws -> Folkmoot.StreamWriter {
        let result = try await calls.call("Group.stream", [
            Datum.text(value: self.id),
            Datum.text(value: placeholder),
            Datum(optional: kind) { Datum.text(value: $0) },
            Datum(optional: data) { Datum.text(value: $0) },
            Datum(optional: replyTo) { Datum.whole(value: $0) },
            Datum(optional: thread) { Datum.whole(value: $0) },
            Datum(list: mentions) { Datum.text(value: $0) }
        ])
        return try Folkmoot.StreamWriter(result.asItems(), calls)
    }

    /// Replaces this user's value of a name, with at most 1 KiB. Only the current viewers get it.
    public func sendValue(_ name: String, value: String) async throws {
        _ = try await calls.call("Group.send_value", [
            Datum.text(value: self.id),
            Datum.text(value: name),
            Datum.text(value: value)
        ])
    }

    /// Ends a streamed message with its text so far. For its writer, the user whom it answers, and admins.
    public func stopStream(_ seq: UInt64) async throws {
        _ = try await calls.call("Group.stop_stream", [Datum.text(value: self.id), Datum.whole(value: seq)])
    }
}
