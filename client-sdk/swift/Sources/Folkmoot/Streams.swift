import Foundation

extension Folkmoot {
    /// Where `incoming` begins in a group for which it has no position.
    public enum Start: String, Sendable {
        /// Where this user joined.
        case joined
        /// After the messages that exist at the very first start. Later groups begin at the join.
        case now
        /// At the first message that this user may see.
        case history
    }
}

extension AsyncThrowingStream where Failure == Error {
    /// Like `compactMap`, but gives a stream of this type. It reads only when its consumer asks.
    func converted<Value>(_ convert: @escaping (Element) -> Value?) -> AsyncThrowingStream<Value, Error> {
        AsyncThrowingStream<Value, Error>(unfolding: {
            for try await element in self {
                if let value = convert(element) { return value }
            }
            return nil
        })
    }
}

extension AsyncThrowingStream where Element == Folkmoot.Delivery, Failure == Error {
    func messages(onGap: (@Sendable (Folkmoot.Gap) -> Void)?) -> AsyncThrowingStream<Folkmoot.Message, Error> {
        converted { delivery -> Folkmoot.Message? in
            if let gap = delivery.gap, let onGap {
                onGap(gap)
            } else if let gap = delivery.gap {
                NSLog("Folkmoot: the messages of the group \(gap.group) have a gap: \(gap.reason)")
            }
            return delivery.message
        }
    }
}
