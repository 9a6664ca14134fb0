import CryptoKit
import FolkmootNotifications
import XCTest

final class PushTests: XCTestCase {
    private struct Vectors: Decodable {
        struct Content: Decodable {
            let title: String?
            let body: String?
            let group: String?
        }

        struct Example: Decodable {
            let name: String
            let sealed: String
            let content: Content?
        }

        let key: Data
        let opens: [Example]
        let refuses: [Example]
    }

    func testOffersNoCallOfAnEncryptedConversation() throws {
        let key = Data(count: 32)
        for (letter, rings) in [("g", true), ("d", true), ("e", false), ("x", false)] {
            let json = """
                {"kind": "message", "tag": "t", "title": "Ann", "body": "Call", "group": "\(letter)000000000000000000000000",
                "call": {"seq": 7, "camera": false, "ring_ms": 45000}}
                """
            let box = try AES.GCM.seal(Data(json.utf8), using: SymmetricKey(data: key), authenticating: Data("folkmoot push 1".utf8))
            let sealed = try XCTUnwrap(box.combined).base64EncodedString()
            let push = try XCTUnwrap(FolkmootPush(sealed: sealed, key: key))
            XCTAssertEqual(push.call != nil, rings, letter)
        }
    }

    func testOpensTheExamplesThatAllSDKsShare() throws {
        let file = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
            .appendingPathComponent("../../../web/test/push_vectors.json")
        let vectors = try JSONDecoder().decode(Vectors.self, from: Data(contentsOf: file))
        XCTAssertFalse(vectors.opens.isEmpty)
        for example in vectors.opens + vectors.refuses {
            let push = FolkmootPush(sealed: example.sealed, key: vectors.key)
            XCTAssertEqual(push?.title, example.content?.title, example.name)
            XCTAssertEqual(push?.body, example.content?.body, example.name)
            XCTAssertEqual(push?.group, example.content?.group, example.name)
        }
    }
}
