import CryptoKit
import Foundation
import Security

/// The push key of the device's current user. Each user gets a new key.
///
/// The key is in the first keychain group of the app. The extension needs the same group.
public enum PushKeychain {
    private static let lock = NSLock()
    private static let keyBytes = 32

    private static var item: [String: Any] {
        [
            kSecClass as String: kSecClassGenericPassword,
            kSecAttrService as String: "org.folkmoot",
            kSecAttrAccount as String: "push key",
            kSecUseDataProtectionKeychain as String: true,
        ]
    }

    /// The stored push key. Nil if no user has registered, or the device was not unlocked since its start.
    public static var currentKey: Data? {
        read().map { Data($0.prefix(keyBytes)) }
    }

    /// The key of this user. A new one replaces the key of another user.
    public static func key(of owner: String) throws -> Data {
        lock.lock()
        defer { lock.unlock() }
        if belongs(to: owner), let key = currentKey { return key }
        let key = SymmetricKey(size: .bits256).withUnsafeBytes { Data($0) }
        var attributes = item
        attributes[kSecValueData as String] = key + Data(owner.utf8)
        // Pushes arrive while the device is locked.
        attributes[kSecAttrAccessible as String] = kSecAttrAccessibleAfterFirstUnlockThisDeviceOnly
        SecItemDelete(item as CFDictionary)
        let status = SecItemAdd(attributes as CFDictionary, nil)
        guard status == errSecSuccess else { throw NSError(domain: NSOSStatusErrorDomain, code: Int(status)) }
        return key
    }

    public static func forgetKey(of owner: String) {
        lock.lock()
        defer { lock.unlock() }
        if belongs(to: owner) { SecItemDelete(item as CFDictionary) }
    }

    private static func belongs(to owner: String) -> Bool {
        read()?.dropFirst(keyBytes) == Data(owner.utf8)
    }

    /// The key, followed by the name of its user.
    private static func read() -> Data? {
        var query = item
        query[kSecReturnData as String] = true
        var found: CFTypeRef?
        guard SecItemCopyMatching(query as CFDictionary, &found) == errSecSuccess else { return nil }
        return found as? Data
    }
}
