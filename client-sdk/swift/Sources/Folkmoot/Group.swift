import Foundation

extension Folkmoot {
    /// A group. Get one from `Folkmoot.group`. Cancelling a call ends only the waiting: the client still carries it out.
    public struct Group: Identifiable, Sendable {
        public let id: String
        let calls: Calls

        /// The newest 50 messages as users see them, and then each later state. A slow loop skips states. Fails if the
        /// user may not read the group.
        public var timeline: AsyncThrowingStream<Timeline, Error> {
            var known: [UInt64: Message] = [:]
            return timelineChanges().converted { change -> Timeline? in
                for message in change.changed {
                    known[message.seq] = message
                }
                let messages = change.seqs.compactMap { known[$0] }
                known = Dictionary(uniqueKeysWithValues: messages.map { ($0.seq, $0) })
                return Timeline(messages: messages, unsent: change.unsent, hasOlder: change.hasOlder, notices: change.notices)
            }
        }

        /// The function `incoming` with its defaults.
        public var incoming: AsyncThrowingStream<Message, Error> { self.incoming(start: .joined) }

        /// Like `Folkmoot.incoming`, for this group alone. Fails when the user loses the group.
        public func incoming(start: Start = .joined, onGap: (@Sendable (Gap) -> Void)? = nil) -> AsyncThrowingStream<Message, Error> {
            deliveries(start.rawValue).messages(onGap: onGap)
        }

        /// Saves a file of this group: the `id` or `thumbnail` of an `Attachment`, or the group's picture.
        public func download(_ file: String, to url: URL) async throws {
            try await saveFile(file, path: url)
        }

        /// Turns this user's notifications off for a time. 0 turns them on again.
        public func mute(for seconds: TimeInterval) async throws {
            try await muteFor(seconds)
        }

        /// The first members, ordered by nick.
        public func members(limit: Int = 500) async throws -> [Member] {
            var members: [Member] = []
            var after = Data()
            repeat {
                let page = try await memberPage(after)
                members += page.members
                after = page.next
            } while !after.isEmpty && members.count < limit
            return Array(members.prefix(max(limit, 0)))
        }
    }
}
