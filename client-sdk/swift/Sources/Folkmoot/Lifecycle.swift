import FolkmootBindings
import Foundation
import Network

#if os(iOS)
import UIKit
#endif

extension Calls {
    var states: AsyncThrowingStream<Folkmoot.State, Error> {
        stream(of: .status) { answer -> Folkmoot.State? in
            guard case .statusChanged(let row) = answer else { return nil }
            return Folkmoot.State(row)
        }
    }
}

#if os(iOS)
/// Asks iOS for the time that the client needs to send what waits, and to close its file.
@MainActor
private final class BackgroundTime {
    private var task = UIBackgroundTaskIdentifier.invalid

    func last(until work: () async -> Void) async {
        task = UIApplication.shared.beginBackgroundTask(withName: "Folkmoot") { self.end() }
        await work()
        end()
    }

    private func end() {
        if task != .invalid { UIApplication.shared.endBackgroundTask(task) }
        task = .invalid
    }
}

/// Tells the client when the app comes to the front and leaves it. Returns the observers.
private func observeApp(_ calls: Calls) -> [NSObjectProtocol] {
    let center = NotificationCenter.default
    let front = [UIApplication.willEnterForegroundNotification, UIApplication.didBecomeActiveNotification].map { name in
        center.addObserver(forName: name, object: nil, queue: .main) { _ in calls.bridge.setInFront(isInFront: true) }
    }
    let back = center.addObserver(forName: UIApplication.didEnterBackgroundNotification, object: nil, queue: .main) { _ in
        calls.bridge.setInFront(isInFront: false)
        Task { @MainActor in
            await BackgroundTime().last {
                _ = try? await calls.states.first(where: { $0.phase == .paused || $0.phase == .refused })
            }
        }
    }
    Task { @MainActor in
        if UIApplication.shared.applicationState != .background { calls.bridge.setInFront(isInFront: true) }
    }
    return front + [back]
}

private let isPhone = true
#else
private func observeApp(_ calls: Calls) -> [NSObjectProtocol] { [] }

private let isPhone = false
#endif

/// Follows the life of the app and its network, as long as it exists.
final class Lifecycle: @unchecked Sendable {
    /// The keep-alive interval on phones: long enough for the radio to sleep, and short enough for most routers.
    static let keepAlive: TimeInterval? = isPhone ? 25 : nil
    /// Whether a new client assumes the foreground. It does not on iOS, which also starts apps in the background.
    static let startsInFront = !isPhone

    private let monitor = NWPathMonitor()
    private let observers: [NSObjectProtocol]

    init(calls: Calls) {
        observers = observeApp(calls)
        monitor.pathUpdateHandler = { path in
            if path.status == .satisfied { calls.bridge.networkChanged() }
        }
        monitor.start(queue: .global(qos: .utility))
    }

    deinit {
        monitor.cancel()
        for observer in observers {
            NotificationCenter.default.removeObserver(observer)
        }
    }
}
