// Needs a node for development: scripts/with-node.sh starts one, and describes it in variables.
import Folkmoot
import XCTest

#if canImport(FoundationNetworking)
import FoundationNetworking
#endif

private func variable(_ name: String) throws -> String {
    try XCTUnwrap(ProcessInfo.processInfo.environment[name], "\(name) is not set: use scripts/with-node.sh")
}

private func token(for user: String) async throws -> String {
    struct Issued: Decodable { let token: String }
    var request = URLRequest(url: try XCTUnwrap(URL(string: "http://\(variable("LOCAL_HTTP"))/v1/app/token")))
    request.httpMethod = "POST"
    request.setValue("application/json", forHTTPHeaderField: "content-type")
    request.httpBody = try JSONEncoder().encode(["name": user])
    let (data, _) = try await URLSession.shared.data(for: request)
    return try JSONDecoder().decode(Issued.self, from: data).token
}

private func texts(_ timeline: Folkmoot.Timeline) -> [String] {
    timeline.messages.filter { $0.event == "message" }.map { $0.text }
}

final class ChatTests: XCTestCase {
    private func newUser() throws -> Folkmoot {
        let user = UUID().uuidString
        let fingerprint = try variable("FINGERPRINT")
        let options = Folkmoot.Options(trustFingerprint: fingerprint, folder: FileManager.default.temporaryDirectory)
        let chat = try Folkmoot(cluster: variable("CLUSTER"), user: user, options: options) { try await token(for: user) }
        addTeardownBlock { await chat.signOut() }
        return chat
    }

    func testTwoUsersChatAlsoFromTheBackground() async throws {
        let ann = try newUser()
        let bob = try newUser()
        let tea = try await ann.createGroup("Tea")
        let joined = try await bob.join(tea.createLink())
        let bobsTea = try XCTUnwrap(joined)

        ann.setInFront(false)
        _ = try await ann.states.first(where: { $0.phase == .paused })
        try await tea.send("Order 7 🍵", kind: "shop.order", data: "{\"order\":7}")
        let timeline = try await bobsTea.timeline.first(where: { !texts($0).isEmpty })
        XCTAssertEqual(timeline?.messages.last?.text, "Order 7 🍵")
        XCTAssertEqual(timeline?.messages.last?.data, "{\"order\":7}")
        let list = try await bob.conversations.first(where: { $0.first?.unread == 1 })
        XCTAssertEqual(list?.map { $0.name }, ["Tea"])

        do {
            try await ann.group("lounge").send("hi")
            XCTFail("a name is not an id")
        } catch let error as FolkmootError {
            XCTAssertEqual(error.code, "invalid")
        }
    }

    func testTenThousandCallsWithCancellations() async throws {
        let chat = try newUser()
        let group = try await chat.createGroup("Tea")
        _ = try await group.timeline.first(where: { _ in true })
        var tasks: [Task<Void, Error>] = []
        for number in 0..<10_000 {
            let task = Task<Void, Error> {
                if number % 200 < 2 {
                    try await group.send("\(number)")
                } else {
                    _ = try await chat.search("needle")
                }
            }
            if number % 2 == 0 { task.cancel() }
            tasks.append(task)
        }
        for (number, task) in tasks.enumerated() {
            if number % 2 == 0 { _ = await task.result } else { try await task.value }
        }
        try await group.send("end")
        let timeline = try await group.timeline.first(where: { texts($0).contains("end") })
        let sent = (0..<10_000).filter { $0 % 200 < 2 }.map { "\($0)" } + ["end"]
        XCTAssertEqual(timeline.map(texts)?.sorted(), sent.sorted())
    }
}
