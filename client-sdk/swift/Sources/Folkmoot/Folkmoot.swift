import FolkmootBindings
import FolkmootNotifications
import Foundation

/// The client of one user. It connects in the background, and shows what is on the device until then. Keep one for the
/// whole app: it ends when you release it.
public final class Folkmoot: Sendable {
    /// Settings that most apps do not need.
    public struct Options: Sendable {
        /// The SHA-256 fingerprint of the only certificate to trust, in hex: for a node with a self-signed one.
        public var trustFingerprint: String?
        /// The certificate authorities to trust instead of the public ones, as PEM.
        public var trustCa: String?
        /// The keep-alive interval of an idle session in seconds, from 1 to 30. Default: 25 on iOS, else 5.
        public var keepAlive: TimeInterval?
        /// The folder for the local stores. It must not be shared with an extension. Default: in Application Support.
        public var folder: URL?
        /// Turns encrypted conversations on, and names this device for the user's other ones.
        public var encryption: String?
        /// Returns 32 random bytes that encrypt the local store with its keys. Pass the same from its first day on.
        public var storeKey: (@Sendable () -> Data)?

        public init(
            trustFingerprint: String? = nil, trustCa: String? = nil, keepAlive: TimeInterval? = nil, folder: URL? = nil,
            encryption: String? = nil, storeKey: (@Sendable () -> Data)? = nil
        ) {
            self.trustFingerprint = trustFingerprint
            self.trustCa = trustCa
            self.keepAlive = keepAlive
            self.folder = folder
            self.encryption = encryption
            self.storeKey = storeKey
        }
    }

    let calls: Calls
    private let lifecycle: Lifecycle
    private let pushOwner: String
    private let hasEncryption: Bool

    /// Starts a client. `cluster` is a name that leads to any node, with the port if it is not 7443. `user` is any text
    /// that tells the users of this device apart. The client calls `token` for each session.
    public init(cluster: String, user: String, options: Options = Options(), token: @escaping @Sendable () async throws -> String) throws {
        let folder = try options.folder ?? Folkmoot.defaultFolder()
        let keepAlive = options.keepAlive ?? Lifecycle.keepAlive
        let settings = Settings(
            cluster: cluster,
            user: user,
            folder: folder.path,
            token: nil,
            trustFingerprint: options.trustFingerprint,
            trustCa: options.trustCa,
            keepAliveMs: keepAlive.map(milliseconds),
            isInFront: Lifecycle.startsInFront,
            layer: "swift",
            encryption: options.encryption,
            storeKey: options.storeKey?()
        )
        let calls = try Calls(settings: settings, getToken: token)
        self.calls = calls
        lifecycle = Lifecycle(calls: calls)
        hasEncryption = options.encryption != nil
        pushOwner = "\(cluster)/\(user)"
    }

    deinit {
        calls.bridge.shutDown(erasesFiles: false)
    }

    /// The current state of the client, and then each later one.
    public var states: AsyncThrowingStream<State, Error> { calls.states }

    /// The user's conversations, and then each later list: pinned ones first, then by their newest message.
    public var conversations: AsyncThrowingStream<[Conversation], Error> {
        var known: [String: Conversation] = [:]
        return conversationChanges().converted { change -> [Conversation]? in
            for conversation in change.changed {
                known[conversation.id] = conversation
            }
            let list = change.groups.compactMap { known[$0] }
            known = Dictionary(uniqueKeysWithValues: list.map { ($0.id, $0) })
            return list
        }
    }

    /// The stored messages that the cluster refuses from now on.
    public var refusals: AsyncThrowingStream<Refusal, Error> {
        calls.stream(of: .refusals) { answer -> Refusal? in
            guard case .refused(let row) = answer else { return nil }
            return Refusal(group: row.group, text: row.text, error: FolkmootError(row.failure))
        }
    }

    /// For bots: each message of other senders, from all groups, in each group's order, as it was first sent. A message
    /// counts as finished when the loop asks for the next one. The next loop continues after it, also in a new process.
    /// `onGap` learns where it could not continue; the default logs that. A streamed message comes with its text whenever
    /// it is finished, stopped or interrupted.
    public func incoming(start: Start = .joined, onGap: (@Sendable (Gap) -> Void)? = nil) -> AsyncThrowingStream<Message, Error> {
        deliveries(start.rawValue).messages(onGap: onGap)
    }

    /// The group with this id. This sends no request.
    public func group(_ id: String) -> Group {
        Group(id: id, calls: calls)
    }

    /// Saves the picture of a `Person`.
    public func downloadPicture(_ picture: String, of user: String, to url: URL) async throws {
        try await savePicture(user, picture: picture, path: url)
    }

    /// Lets this device get sealed push notifications. Call it at each start, and when the token changes.
    public func registerPush(_ token: PushToken) async throws {
        let key = try PushKeychain.key(of: pushOwner)
        try await registerDevice(
            token.service,
            token: token.token,
            key: key,
            language: Locale.preferredLanguages.first ?? "en",
            app: token.app,
            isSandbox: token.isSandbox,
            callToken: token.callToken
        )
    }

    /// In the background, the client has a session only while a call needs one. On iOS the client notices this itself.
    public func setInFront(_ isInFront: Bool) {
        calls.bridge.setInFront(isInFront: isInFront)
    }

    /// Sends what waits, for up to 10 seconds, and ends the client. Unsent messages stay for the next client.
    public func close() async {
        await calls.close(erasesFiles: false)
    }

    /// Ends the push notifications of this device, closes the client, and deletes the user's files.
    /// Returns false if the files stay: with encryption, they do unless `isRecoveryKeyUnsaved` answers false. Then tell
    /// the user, who must sign in here again to save the recovery key.
    ///
    /// With PushKit, also set `registry.desiredPushTypes = []`: without a network, nodes keep the token and go on ringing.
    @discardableResult
    public func signOut() async -> Bool {
        var keepsFiles = false
        if hasEncryption {
            keepsFiles = (try? await isRecoveryKeyUnsaved()) ?? true
        }
        PushKeychain.forgetKey(of: pushOwner)
        // Without a network the pushes continue, but nobody can open them.
        let removal = Task { try await self.removePush() }
        let deadline = Task {
            try await Task.sleep(nanoseconds: 5_000_000_000)
            removal.cancel()
        }
        _ = await removal.result
        deadline.cancel()
        await calls.close(erasesFiles: !keepsFiles)
        return !keepsFiles
    }

    /// The default folder of the local stores. Backups skip it: two devices with one store would count as one.
    private static func defaultFolder() throws -> URL {
        let files = FileManager.default
        let support = try files.url(for: .applicationSupportDirectory, in: .userDomainMask, appropriateFor: nil, create: true)
        var folder = support.appendingPathComponent("\(Bundle.main.bundleIdentifier ?? "app").folkmoot", isDirectory: true)
        try files.createDirectory(at: folder, withIntermediateDirectories: true)
        var values = URLResourceValues()
        values.isExcludedFromBackup = true
        try folder.setResourceValues(values)
        return folder
    }
}
