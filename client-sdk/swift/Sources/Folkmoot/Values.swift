// The values that are not in the generated table. Ids are strings, and `data` is the text of a JSON object. All types
// are inside `Folkmoot`, because SwiftUI has its own `Group` and `State`.
import FolkmootBindings
import Foundation

/// An operation failed.
public struct FolkmootError: LocalizedError, Equatable, Sendable {
    /// The name of an error code, such as `forbidden`.
    public let code: String
    public let reason: String
    /// Whether the same operation may succeed later. Wait at least `retryAfter`.
    public let isTemporary: Bool
    public let retryAfter: TimeInterval

    public var errorDescription: String? { reason }

    static let closed = FolkmootError(code: "closed", reason: "the client is closed")
    static let wrongAnswer = FolkmootError(code: "internal", reason: "the SDK has a bug: an answer does not match its call")

    init(code: String, reason: String) {
        self.code = code
        self.reason = reason
        isTemporary = false
        retryAfter = 0
    }

    init(_ failure: FolkmootBindings.Failure) {
        code = failure.code
        reason = failure.reason
        isTemporary = failure.isTemporary
        retryAfter = TimeInterval(failure.retryAfterMs) / 1000
    }
}

extension Folkmoot {
    /// What the client is doing.
    public struct State: Equatable, Sendable {
        public enum Phase: Sendable {
            case connecting
            case online
            /// There is no session. The client tries again by itself.
            case waiting
            /// The app is in the background: there is no session and no open file.
            case paused
            /// The client has ended. Repair the cause, close the client, and make another one.
            case refused
        }

        public let phase: Phase
        /// Why the client is waiting or was refused.
        public let error: FolkmootError?
        /// The id of the user. Unknown until the first session on this device.
        public let user: String?
        /// Why the local store works without its file, or has lost a part of it.
        public let storeProblem: String?

        init(_ row: StatusRow) {
            switch row.phase {
            case .connecting: phase = .connecting
            case .online: phase = .online
            case .waiting: phase = .waiting
            case .paused: phase = .paused
            case .refused: phase = .refused
            }
            error = row.failure.map { FolkmootError($0) }
            user = row.user
            storeProblem = row.storeProblem
        }
    }

    /// The newest messages of a group, the oldest one first.
    public struct Timeline: Equatable, Sendable {
        public let messages: [Message]
        public let unsent: [Unsent]
        public let hasOlder: Bool
        public let notices: [Notice]
    }

    /// The cluster has refused a stored message. One from an earlier run of the app has no `text`.
    public struct Refusal: Equatable, Sendable {
        public let group: String
        public let text: String?
        public let error: FolkmootError
    }
}

extension Folkmoot.Conversation: Identifiable {
    /// The id of the group.
    public var id: String { group }
}

extension Folkmoot.Message: Identifiable {
    public var id: String { "\(group)/\(seq)" }
}

extension Folkmoot.Attachment: Identifiable {}
extension Folkmoot.NoteSummary: Identifiable {}
extension Folkmoot.ScheduledMessage: Identifiable {}
extension Folkmoot.Unsent: Identifiable {}
