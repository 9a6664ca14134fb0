import Folkmoot
import SwiftUI
import UserNotifications

/// Only a node for development gives out tokens at its admin port. In production, your server signs the tokens.
func fetchToken(_ name: String) async throws -> String {
    struct Issued: Decodable { let token: String }
    var request = URLRequest(url: URL(string: "http://127.0.0.1:7445/v1/client-token")!)
    request.httpMethod = "POST"
    request.setValue("application/json", forHTTPHeaderField: "content-type")
    request.httpBody = try JSONEncoder().encode(["subject": name])
    let (data, _) = try await URLSession.shared.data(for: request)
    return try JSONDecoder().decode(Issued.self, from: data).token
}

/// Has the one client of the app.
@MainActor
final class Account: NSObject, UIApplicationDelegate, ObservableObject {
    @Published var chat: Folkmoot?
    @Published var problem: String?

    func application(_ application: UIApplication, didFinishLaunchingWithOptions options: [UIApplication.LaunchOptionsKey: Any]?) -> Bool {
        let saved = UserDefaults.standard
        if let name = saved.string(forKey: "name"), let fingerprint = saved.string(forKey: "fingerprint") {
            signIn(name, fingerprint: fingerprint)
        }
        return true
    }

    func application(_ application: UIApplication, didRegisterForRemoteNotificationsWithDeviceToken token: Data) {
        // This fails until the cluster has a key for APNs. The app works without it.
        Task { try? await chat?.registerPush(.apns(token)) }
    }

    func signIn(_ name: String, fingerprint: String) {
        attempt {
            let options = Folkmoot.Options(trustFingerprint: fingerprint)
            self.chat = try Folkmoot(cluster: "127.0.0.1", user: name, options: options) { try await fetchToken(name) }
            UserDefaults.standard.set(name, forKey: "name")
            UserDefaults.standard.set(fingerprint, forKey: "fingerprint")
            _ = try await UNUserNotificationCenter.current().requestAuthorization(options: [.alert, .badge, .sound])
            UIApplication.shared.registerForRemoteNotifications()
        }
    }

    func signOut() {
        UserDefaults.standard.removeObject(forKey: "name")
        attempt {
            await self.chat?.signOut()
            self.chat = nil
        }
    }

    /// Runs what the user has asked for, and shows its error.
    func attempt(_ action: @escaping @MainActor () async throws -> Void) {
        problem = nil
        Task {
            do { try await action() } catch { problem = error.localizedDescription }
        }
    }
}

@main
struct ChatApp: App {
    @UIApplicationDelegateAdaptor(Account.self) private var account

    var body: some Scene {
        WindowGroup { RootScreen() }
    }
}
