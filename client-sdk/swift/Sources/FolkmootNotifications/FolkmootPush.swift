import CryptoKit
import Foundation

/// The content of a sealed notification.
public struct FolkmootPush: Decodable, Equatable, Sendable {
    /// The notification replaces the one with the same tag.
    public let tag: String
    public let title: String
    public let body: String
    /// The conversation to open. Nil: the notification is about several.
    public let group: String?
    public let seq: UInt64?
    /// The number for the icon. Nil: leave it as it is.
    public let badge: Int?
    /// The ringing call that the message has begun, if any. Nil in an encrypted conversation: this SDK cannot join its calls.
    public private(set) var call: Call?
    private let kind: String

    public struct Call: Decodable, Equatable, Sendable {
        public let seq: UInt64
        public let isVideo: Bool
        /// The ringing time that was left when the node sent the push, in milliseconds.
        public let ringMs: Int

        private enum CodingKeys: String, CodingKey {
            case seq
            case isVideo = "camera"
            case ringMs = "ring_ms"
        }
    }

    /// Opens the field `sealed` of a push. Nil: it is for another key, damaged, or not a notification.
    public init?(sealed: String, key: Data) {
        guard let bytes = Data(base64Encoded: sealed),
            let box = try? AES.GCM.SealedBox(combined: bytes),
            let json = try? AES.GCM.open(box, using: SymmetricKey(data: key), authenticating: Data("folkmoot push 1".utf8)),
            let push = try? JSONDecoder().decode(FolkmootPush.self, from: json),
            push.kind == "message"
        else { return nil }
        self = push
        // The id of an encrypted conversation begins with one of these letters.
        if let id = push.group, id.hasPrefix("e") || id.hasPrefix("x") { call = nil }
    }

    /// Opens the `userInfo` of a notification with the key of the device's current user.
    public init?(userInfo: [AnyHashable: Any]) {
        guard let sealed = userInfo["sealed"] as? String, let key = PushKeychain.currentKey else { return nil }
        self.init(sealed: sealed, key: key)
    }
}
