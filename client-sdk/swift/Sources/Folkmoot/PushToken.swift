import Foundation

extension Folkmoot {
    /// The address of this device at a push service.
    public struct PushToken: Sendable {
        let service: String
        let token: String
        var app: String?
        var isSandbox = false
        var callToken: String?

        /// The device token of Apple's push service. The app's bundle id must be in the cluster's `apns_app`.
        /// With the token of PushKit as `voip`, rings arrive as VoIP pushes, and the app must report each to CallKit.
        public static func apns(_ deviceToken: Data, voip: Data? = nil) -> PushToken {
            PushToken(
                service: "apns",
                token: hex(deviceToken),
                app: Bundle.main.bundleIdentifier,
                isSandbox: isDevelopmentBuild,
                callToken: voip.map(hex)
            )
        }

        /// A registration token of Firebase Cloud Messaging.
        public static func fcm(_ token: String) -> PushToken {
            PushToken(service: "fcm", token: token)
        }

        /// A device that your server notifies, through `push_url`.
        public static func other(service: String, token: String) -> PushToken {
            PushToken(service: service, token: token)
        }
    }
}

private func hex(_ token: Data) -> String {
    token.map { String(format: "%02x", $0) }.joined()
}

/// Whether the provisioning profile selects Apple's development push service, as for an app that Xcode has started.
private var isDevelopmentBuild: Bool {
    #if targetEnvironment(simulator)
    return true
    #else
    let bundle = Bundle.main.bundleURL
    return ["embedded.mobileprovision", "Contents/embedded.provisionprofile"].contains { name in
        guard let profile = try? Data(contentsOf: bundle.appendingPathComponent(name)) else { return false }
        let pattern = "aps-environment</key>\\s*<string>development"
        return String(decoding: profile, as: UTF8.self).range(of: pattern, options: .regularExpression) != nil
    }
    #endif
}
