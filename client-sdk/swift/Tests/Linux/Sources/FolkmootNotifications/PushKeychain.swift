// Stands in for Apple's keychain. Without a place for the key, `registerPush` fails.
import Foundation

public enum PushKeychain {
    struct Unavailable: LocalizedError {
        var errorDescription: String? { "push notifications need the keychain of iOS or macOS" }
    }

    public static func key(of owner: String) throws -> Data { throw Unavailable() }
    public static func forgetKey(of owner: String) {}
}
