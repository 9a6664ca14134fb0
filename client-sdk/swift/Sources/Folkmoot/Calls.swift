import FolkmootBindings
import Foundation

private func checked<Value>(_ function: () throws -> Value) throws -> Value {
    do {
        return try function()
    } catch BridgeError.Failed(let failure) {
        throw FolkmootError(failure)
    }
}

/// Turns the numbered calls of the Rust library into `async` functions and streams.
final class Calls: @unchecked Sendable {
    let bridge: Bridge
    private let getToken: @Sendable () async throws -> String
    private let running = DispatchGroup()

    // The lock protects the three values below it.
    private let lock = NSLock()
    private var lastNumber: UInt64 = 0
    private var waiting: [UInt64: CheckedContinuation<Answer, Error>] = [:]
    private var hasEnded = false

    init(settings: Settings, getToken: @escaping @Sendable () async throws -> String) throws {
        bridge = try checked { try Bridge(settings: settings) }
        self.getToken = getToken
        running.enter()
        let thread = Thread { self.collectNews() }
        thread.name = "folkmoot-news"
        thread.qualityOfService = .userInitiated
        thread.start()
    }

    func call(_ name: String, _ arguments: [Datum]) async throws -> Datum {
        let request = Request(name: name, arguments: arguments)
        let result = try await answer { try self.bridge.call(call: $0, request: request) }
        guard case .done(let datum) = result else { throw FolkmootError.wrongAnswer }
        return datum
    }

    func stream<Value>(
        _ name: String, _ arguments: [Datum], _ read: @escaping (Datum, Calls) throws -> Value
    ) -> AsyncThrowingStream<Value, Error> {
        stream(of: .line(request: Request(name: name, arguments: arguments))) { answer -> Value? in
            guard case .done(let datum) = answer else { return nil }
            return try read(datum, self)
        }
    }

    /// A stream that reads only when its consumer asks. It ends when the client is closed, or its task is cancelled.
    func stream<Value>(of topic: Topic, _ convert: @escaping (Answer) throws -> Value?) -> AsyncThrowingStream<Value, Error> {
        let opened = Result { try Reader(calls: self, topic: topic) }
        return AsyncThrowingStream(unfolding: {
            guard let answer = try await opened.get().next() else { return nil }
            guard let value = try convert(answer) else { throw FolkmootError.wrongAnswer }
            return value
        })
    }

    func close(erasesFiles: Bool) async {
        bridge.shutDown(erasesFiles: erasesFiles)
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            running.notify(queue: .global()) { continuation.resume() }
        }
    }

    fileprivate func nextNumber() -> UInt64 {
        locked {
            lastNumber += 1
            return lastNumber
        }
    }

    fileprivate func answer(_ start: (UInt64) throws -> Void) async throws -> Answer {
        let number = nextNumber()
        let answer: Answer = try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                let isClosed: Bool = locked {
                    waiting[number] = continuation
                    return hasEnded
                }
                do {
                    if isClosed { throw FolkmootError.closed }
                    try checked { try start(number) }
                    // The handler below may have run before the continuation was there.
                    try Task.checkCancellation()
                } catch {
                    resolve(number, with: .failure(error))
                }
            }
        } onCancel: {
            self.resolve(number, with: .failure(CancellationError()))
        }
        if case .failed(let failure) = answer { throw FolkmootError(failure) }
        return answer
    }

    private func resolve(_ number: UInt64, with result: Result<Answer, Error>) {
        let continuation = locked { waiting.removeValue(forKey: number) }
        continuation?.resume(with: result)
    }

    private func locked<Value>(_ work: () -> Value) -> Value {
        lock.lock()
        defer { lock.unlock() }
        return work()
    }

    private func collectNews() {
        var tokenTask: Task<Void, Never>?
        while true {
            let batch = bridge.nextNews()
            if batch.isEmpty { break }
            for news in batch {
                switch news {
                case .answered(let call, let answer):
                    resolve(call, with: .success(answer))
                case .tokenWanted:
                    // The client asks again if the last function took too long.
                    tokenTask?.cancel()
                    tokenTask = Task { await self.giveToken() }
                }
            }
        }
        tokenTask?.cancel()
        let unanswered: [UInt64] = locked {
            hasEnded = true
            return Array(waiting.keys)
        }
        for number in unanswered {
            resolve(number, with: .failure(FolkmootError.closed))
        }
        running.leave()
    }

    private func giveToken() async {
        do {
            let token = try await getToken()
            bridge.giveToken(token: token)
        } catch {
            if !Task.isCancelled { bridge.denyToken(reason: error.localizedDescription) }
        }
    }
}

/// A reader in the Rust library, which stays open as long as its stream exists.
private final class Reader: Sendable {
    private let calls: Calls
    private let number: UInt64

    init(calls: Calls, topic: Topic) throws {
        let number = calls.nextNumber()
        try checked { try calls.bridge.openReader(reader: number, topic: topic) }
        self.calls = calls
        self.number = number
    }

    deinit {
        calls.bridge.closeReader(reader: number)
    }

    func next() async throws -> Answer? {
        do {
            return try await calls.answer { try self.calls.bridge.read(call: $0, reader: self.number) }
        } catch {
            if error is CancellationError || (error as? FolkmootError) == FolkmootError.closed { return nil }
            throw error
        }
    }
}
