// Converts the arguments and results of the generated calls.
import FolkmootBindings
import Foundation

/// A handle to the Rust value behind a record. It does not count when records are compared.
struct Origin: Equatable, @unchecked Sendable {
    let calls: Calls
    let datum: Datum

    static func == (_: Origin, _: Origin) -> Bool { true }

    static func required(_ origin: Origin?) throws -> Origin {
        guard let origin else { throw FolkmootError(code: "invalid", reason: "this needs a message from `incoming`") }
        return origin
    }
}

/// Converts seconds to milliseconds without trapping: a negative time is 0, and an infinite one the longest.
func milliseconds(_ seconds: TimeInterval) -> UInt64 {
    seconds > 0 ? UInt64(exactly: (seconds * 1000).rounded()) ?? UInt64.max : 0
}

extension Datum {
    init(seconds: TimeInterval) {
        self = .whole(value: milliseconds(seconds))
    }

    /// The handle to a record's Rust value. The library refuses a record that has none.
    init(origin: Origin?) {
        self = origin?.datum ?? .items(value: [])
    }

    init<Value>(optional: Value?, _ write: (Value) -> Datum) {
        self = optional.map(write) ?? .absent
    }

    init<Value>(list: [Value], _ write: (Value) -> Datum) {
        self = .items(value: list.map(write))
    }

    func asFlag() throws -> Bool {
        guard case .flag(let value) = self else { throw FolkmootError.wrongAnswer }
        return value
    }

    func asWhole() throws -> UInt64 {
        guard case .whole(let value) = self else { throw FolkmootError.wrongAnswer }
        return value
    }

    func asSeconds() throws -> TimeInterval {
        try TimeInterval(asWhole()) / 1000
    }

    func asText() throws -> String {
        guard case .text(let value) = self else { throw FolkmootError.wrongAnswer }
        return value
    }

    func asData() throws -> Data {
        guard case .binary(let value) = self else { throw FolkmootError.wrongAnswer }
        return value
    }

    func asItems() throws -> [Datum] {
        guard case .items(let value) = self else { throw FolkmootError.wrongAnswer }
        return value
    }

    func asOptional<Value>(_ read: (Datum) throws -> Value) rethrows -> Value? {
        if case .absent = self { return nil }
        return try read(self)
    }

    func asMap<Value>(_ read: (Datum) throws -> Value) throws -> [String: Value] {
        var map: [String: Value] = [:]
        for item in try asItems() {
            let pair = try item.asItems()
            guard pair.count == 2 else { throw FolkmootError.wrongAnswer }
            try map[pair[0].asText()] = read(pair[1])
        }
        return map
    }
}
