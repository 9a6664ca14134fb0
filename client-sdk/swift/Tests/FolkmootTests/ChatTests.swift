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
    var request = URLRequest(url: try XCTUnwrap(URL(string: "http://\(variable("ADMIN"))/v1/client-token")))
    request.httpMethod = "POST"
    request.setValue("application/json", forHTTPHeaderField: "content-type")
    request.httpBody = try JSONEncoder().encode(["subject": user])
    let (data, _) = try await URLSession.shared.data(for: request)
    return try JSONDecoder().decode(Issued.self, from: data).token
}

private func texts(_ timeline: Folkmoot.Timeline) -> [String] {
    timeline.messages.filter { $0.event == "message" }.map { $0.text }
}

private func first<Value>(
    of stream: AsyncThrowingStream<Value, Error>, where condition: (Value) -> Bool = { _ in true }
) async throws -> Value {
    let value = try await stream.first(where: condition)
    return try XCTUnwrap(value, "the stream has ended")
}

/// Unlike `XCTAssertEqual`, this takes `await` in its arguments.
private func expect<Value: Equatable>(_ actual: Value, _ expected: Value, line: UInt = #line) {
    XCTAssertEqual(actual, expected, line: line)
}

private func errorCode(of call: () async throws -> Void) async -> String? {
    do {
        try await call()
        return nil
    } catch {
        return (error as? FolkmootError)?.code
    }
}

final class ChatTests: XCTestCase {
    private func newUser(encryption: String? = nil) throws -> Folkmoot {
        let user = UUID().uuidString
        let fingerprint = try variable("FINGERPRINT")
        let options = Folkmoot.Options(trustFingerprint: fingerprint, folder: FileManager.default.temporaryDirectory, encryption: encryption)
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

    func testACallRingsUntilItIsDeclined() async throws {
        let (ann, bob) = try (newUser(), newUser())
        let bobId = try await bob.connect()
        let tea = try await ann.createGroup("Tea")
        let joined = try await bob.join(tea.createLink())
        let bobsTea = try XCTUnwrap(joined)
        _ = try await first(of: bob.conversations) { !$0.isEmpty }

        let seq = try await tea.startCall(video: true, ring: [bobId])
        let rings = try await first(of: bob.watchRings()) { !$0.isEmpty }
        expect(rings.map { $0.seq }, [seq])
        await expect(errorCode { try await tea.joinCall(seq, offer: "v=0") }, "invalid")
        try await bobsTea.answerRing(seq, accept: false)
        try await bobsTea.waitForRingEnd(seq)
        try await tea.leaveCall(seq)
        let timeline = try await first(of: bobsTea.timeline) { $0.messages.last?.call?.endedAt != nil }
        expect(timeline.messages.last?.call?.ownAnswer, "declined")
    }

    func testAnEncryptedChatKeepsUnsavedKeys() async throws {
        let (ann, bob) = try (newUser(encryption: "Phone"), newUser(encryption: "Phone"))
        _ = try await (ann.setUpKeys(), bob.setUpKeys())
        let chat = try await ann.openEncryptedDirect(with: bob.connect())
        try await chat.send("only for you", wait: true)
        let timeline = try await first(of: bob.group(chat.id).timeline) { texts($0) == ["only for you"] }
        expect(timeline.messages.last?.signedWith, "current")
        try await bob.markRecoveryKeySaved()
        await expect([ann.signOut(), bob.signOut()], [false, true])
    }

    func testABotAnswersOnceAndLearnsOfGaps() async throws {
        let (customer, bot) = try (newUser(), newUser())
        let ticket = try await customer.createGroup("Ticket")
        try await ticket.send("my order?", wait: true)
        try await ticket.add(bot.connect())
        // `first` leaves the message unfinished, so it comes again.
        let answer = try await first(of: bot.incoming(start: .history)).answer("on its wy", kind: "shop.order")
        let again = try await first(of: bot.incoming(start: .history)).answer("other words")
        expect(again.seq, answer.seq)
        expect(again.repeated, true)
        try await bot.group(ticket.id).editText(answer.seq, text: "on its way")
        let history = try await ticket.history().messages
        expect(history.map { $0.text }, ["my order?", "on its way"])
        expect(history.last?.kind, "shop.order")
        await expect(errorCode { try await history[0].answer("hi") }, "invalid")

        try await ticket.send("lost")
        try await ticket.send("kept", wait: true)
        try await ticket.keepMessages(1)
        while try await ticket.history().messages.count > 1 {
            try await Task.sleep(nanoseconds: 100_000_000)
        }
        let (gaps, reported) = AsyncThrowingStream<Folkmoot.Gap, Error>.makeStream()
        try await expect(first(of: bot.group(ticket.id).incoming(onGap: { reported.yield($0) })).text, "kept")
        reported.finish()
        try await expect(first(of: gaps).reason, "expired")
        try await expect(first(of: bot.group(ticket.id).incoming).text, "kept")
    }

    func testEachTypeOfTheTable() async throws {
        let (ann, bob) = try (newUser(), newUser())
        let (annId, bobId) = try await (ann.connect(), bob.connect())
        let tea = try await ann.createGroup("Tea", isOpen: true)
        try await bob.join(tea.id)
        let bobsTea = bob.group(tea.id)
        try await expect(Set(tea.members().map { $0.role }), ["owner", "member"])
        let presence = tea.watchPresence()
        _ = try await first(of: presence)
        try await bobsTea.typing()
        try await expect(first(of: presence) { $0.first?.isTyping == true }.map { $0.user }, [bobId])

        let tomorrow = Date(timeIntervalSince1970: Date().timeIntervalSince1970.rounded() + 86_400)
        let seq = try await tea.sendPoll("Which?", options: ["green", "black"], closesAt: tomorrow)
        try await bobsTea.vote(seq, choices: [1])
        try await bobsTea.react(to: seq, with: "👍")
        try await bobsTea.markRead(seq)
        let poll = try await first(of: tea.timeline) { $0.messages.last?.poll?.voters == 1 }.messages.last?.poll
        expect(poll?.options.map { $0.votes }, [0, 1])
        expect(poll?.closesAt, tomorrow)
        try await expect(tea.reactors(seq).map { $0.emoji }, [["👍"]])
        _ = try await first(of: tea.watchReceipts()) { $0[bobId]?.read == seq }
        try await tea.keepFor(172_800)
        try await tea.pin(seq)
        try await expect(first(of: bobsTea.watchSettings()) { $0.pins == [seq] }.keepFor, 172_800)

        let note = try await tea.newNote()
        try await note.setText("Shopping")
        try await expect(note.sync(), first(of: bobsTea.watchNote(note.id)))
        let url = FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID()).txt")
        try Data("milk".utf8).write(to: url)
        defer { try? FileManager.default.removeItem(at: url) }
        var files: [Folkmoot.Attachment] = []
        for try await progress in tea.upload(url) {
            if let file = progress.file { files.append(file) }
        }
        try await tea.send(thread: seq, wait: true, uploaded: files)
        try await expect(bobsTea.thread(seq).messages.first?.files.map { $0.size }, [4])
        try await expect(first(of: ann.watchMeeting("4711", latitude: 52.52, longitude: 13.4, accuracy: 10)).count, 1)
        try await expect(ann.openDirect(with: bobId).id, bob.openDirect(with: annId).id)
        try await bob.block(annId)
        try await expect(first(of: bob.watchContacts()) { !$0.isEmpty }.map { $0.isBlocked }, [true])

        await expect(errorCode { try await tea.vote(seq, choices: [-1]) }, "invalid")
        await expect(errorCode { try await tea.setRole(of: bobId, to: "boss") }, "invalid")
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
