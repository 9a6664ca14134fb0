// The Kotlin layer against a real node. The tests of the Python SDK cover more of the core that both share.
package org.folkmoot.test

import com.sun.net.httpserver.HttpServer
import java.io.File
import java.net.InetSocketAddress
import java.nio.file.Files
import java.time.Instant
import java.time.temporal.ChronoUnit
import java.util.Base64
import java.util.jar.JarFile
import kotlin.time.Duration.Companion.hours
import kotlin.time.Duration.Companion.minutes
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.collect
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.last
import kotlinx.coroutines.flow.produceIn
import kotlinx.coroutines.flow.receiveAsFlow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import org.folkmoot.Folkmoot
import org.folkmoot.FolkmootException
import org.folkmoot.Gap
import org.folkmoot.Options
import org.folkmoot.Push
import org.folkmoot.PushToken
import org.folkmoot.Start
import org.folkmoot.State
import org.folkmoot.Timeline

val PATIENCE = 5.minutes

private val Timeline.texts get() = messages.filter { it.event == "message" }.map { it.text }

private fun expect(actual: Any?, expected: Any?) = check(actual == expected) { "expected $expected, got $actual" }

private suspend fun codeOf(call: suspend () -> Any?) = try {
    "no error, but ${call()}"
} catch (error: FolkmootException) {
    error.code
}

private class Tests(val node: Node, val folder: File, val pushes: Channel<String>) {
    fun open(user: String, device: String = user, token: suspend () -> String = { node.token(user) }) =
        Folkmoot.open(File(folder, device), node.cluster, user, Options(node.fingerprint, keepAlive = 25.seconds), token)

    suspend fun anEncryptedChatKeepsUnsavedKeys() {
        val (ida, jon) = listOf("ida", "jon").map { user ->
            Folkmoot.open(File(folder, user), node.cluster, user, Options(node.fingerprint, encryption = "Phone")) { node.token(user) }
        }
        val key = ida.setUpKeys()
        jon.setUpKeys()
        val chat = ida.openEncryptedDirect(jon.connect())
        chat.send("only for you", wait = true)
        expect(jon.group(chat.id).timeline.first { it.texts == listOf("only for you") }.messages.last().signedWith, "current")
        expect(codeOf { ida.newKeys(key) }, "invalid")
        expect(codeOf { ida.signOut() }, "forbidden")
        ida.markRecoveryKeySaved()
        ida.signOut()
        jon.close()
    }

    suspend fun CoroutineScope.twoUsersChat() {
        val (ann, bob) = open("ann") to open("bob")
        val (annId, bobId) = ann.connect() to bob.connect()
        bob.setName("Bob")
        expect(ann.findUser("bob"), bobId)
        expect(ann.people(listOf(bobId))[bobId]?.name, "Bob")
        val tea = ann.createGroup("Coffee").apply { rename("Tea") }
        val bobsTea = bob.join(tea.createLink())!!
        expect(tea.members.toList().associate { it.user to it.role }, mapOf(annId to "owner", bobId to "member"))

        val menu = File(folder, "menu.txt").apply { writeText("oolong") }
        val order = tea.send("Order 7 🍵", kind = "shop.order", data = """{"order":7}""", files = listOf(menu), wait = true)!!
        val conversation = bob.conversations.first { it.firstOrNull()?.lastText == "Order 7 🍵" }.single()
        expect(conversation.name to conversation.unread, "Tea" to 1L)
        expect(bobsTea.incoming.first().seq, order)

        val states = bobsTea.timeline.produceIn(this)
        val before = states.receiveAsFlow().first { it.texts.isNotEmpty() }
        with(before.messages.last()) {
            expect(listOf(seq, sender, kind, data), listOf(order, annId, "shop.order", """{"order":7}"""))
            bobsTea.download(files.single().id, File(folder, "copy.txt"))
        }
        expect(File(folder, "copy.txt").readText(), "oolong")
        bobsTea.react(order, "👍")
        tea.edit(order, "Order 8")
        val after = states.receiveAsFlow().first { it.texts == listOf("Order 8") && it.messages.last().reactions.isNotEmpty() }
        check(after.messages.first() === before.messages.first()) { "unchanged rows must stay the same objects" }
        states.cancel()
        bobsTea.markRead(order)
        bobsTea.mute(1.hours)
        bob.conversations.first { it.single().unread == 0L && it.single().mutedUntil != null }

        expect(codeOf { ann.group("lounge").send("hi") }, "invalid")
        expect(codeOf { tea.send("🍵".take(1)) }, "not_utf8")
        expect(codeOf { bobsTea.remove(annId) }, "forbidden")
        bobsTea.leave()
        val refusal = async(start = CoroutineStart.UNDISPATCHED) { bob.refusals.first() }
        val code = codeOf { bobsTea.send("late") }
        expect(if (code.startsWith("no error")) refusal.await().error.code else code, "not_found")
        refusal.cancel()

        val collector = async(start = CoroutineStart.UNDISPATCHED) { ann.conversations.collect() }
        listOf(ann, bob).forEach { it.close() }
        collector.await()
        expect(codeOf { tea.send("closed") }, "closed")
    }

    suspend fun aBotAnswersOnceAndLearnsOfGaps() {
        val (customer, bot) = open("customer") to open("bot")
        val ticket = customer.createGroup("Ticket")
        ticket.send("my order?", wait = true)
        ticket.add(bot.connect())
        // `first` leaves the message unfinished, so it comes again.
        val answer = bot.incoming(Start.HISTORY).first().answer("on its wy", kind = "shop.order").seq
        val again = bot.incoming(Start.HISTORY).first()
        expect(again.answer("other words").let { it.seq to it.repeated }, answer to true)
        expect(codeOf { again.copy().answer("hi") }, "invalid")
        bot.group(ticket.id).editText(answer, "on its way")
        expect(ticket.history().messages.map { it.text to it.kind }, listOf("my order?" to null, "on its way" to "shop.order"))

        listOf("lost", "kept").forEach { ticket.send(it, wait = true) }
        ticket.keepMessages(1)
        while (ticket.history().messages.size > 1) delay(100)
        val gaps = mutableListOf<Gap>()
        expect(bot.group(ticket.id).incoming { gaps += it }.first().text, "kept")
        expect(gaps, listOf(Gap(ticket.id, "expired")))
        listOf(customer, bot).forEach { it.close() }
    }

    suspend fun CoroutineScope.eachTypeOfTheTable() {
        val (fay, gus) = open("fay") to open("gus")
        val (fayId, gusId) = fay.connect() to gus.connect()
        val tea = fay.createGroup("Tea", open = true)
        val gussTea = gus.join(tea.id)!!
        val presence = tea.watchPresence().produceIn(this)
        presence.receive()
        gussTea.typing()
        expect(presence.receiveAsFlow().first { people -> people.any { it.isTyping } }.single().user, gusId)
        presence.cancel()

        val tomorrow = Instant.now().plus(1, ChronoUnit.DAYS).truncatedTo(ChronoUnit.MILLIS)
        val seq = tea.sendPoll("Which?", listOf("green", "black"), closesAt = tomorrow)
        gussTea.vote(seq, listOf(1))
        gussTea.markRead(seq)
        val poll = tea.timeline.first { it.messages.last().poll?.voters == 1L }.messages.last().poll!!
        expect(poll.options.map { it.votes } to poll.closesAt, listOf(0L, 1L) to tomorrow)
        tea.watchReceipts().first { it[gusId]?.read == seq }
        tea.keepFor(48.hours)
        tea.pin(seq)
        expect(gussTea.watchSettings().first { it.pins == listOf(seq) }.keepFor, 48.hours)

        // Half of these random ids are negative here.
        repeat(8) { tea.cancelScheduled(tea.schedule("never", tomorrow)) }
        expect(tea.scheduled(), emptyList<Any>())
        val note = tea.newNote().apply { setText("Shopping") }
        System.gc()
        expect(note.sync(), gussTea.watchNote(note.id).first())
        val file = tea.upload(File(folder, "list.txt").apply { writeText("milk") }).last().file!!
        val reply = tea.send(thread = seq, uploaded = listOf(file), wait = true)
        expect(gussTea.thread(seq).messages.map { it.seq to it.files }, listOf(reply to listOf(file)))
        expect(fay.watchMeeting("4711", 52.52, 13.4, 10.0).first().count, 1)
        gus.block(fayId)
        expect(gus.watchContacts().first { it.isNotEmpty() }.map { it.user to it.isBlocked }, listOf(fayId to true))

        expect(codeOf { tea.vote(seq, listOf(-1)) }, "invalid")
        expect(codeOf { tea.setRole(gusId, "boss") }, "invalid")
        listOf(fay, gus).forEach { it.close() }
    }

    /** Android has this function only from version 9 on. */
    fun theBindingsRunOnAndroid8() {
        JarFile(File(Folkmoot::class.java.protectionDomain.codeSource.location.toURI())).use { jar ->
            val classes = jar.entries().toList().filter { it.name.endsWith(".class") }
            check(classes.any { "/bindings/" in it.name })
            val function = Regex("reachabilityFence(?!Workaround)")
            expect(classes.find { function in jar.getInputStream(it).readBytes().decodeToString() }, null)
        }
    }

    suspend fun twoUsersShareAPhoneAndOnlyTheCurrentOneOpensPushes() {
        val (sender, phone) = open("sender") to File(folder, "phone")
        val badTokens = ArrayDeque<String>()
        val cat = open("cat", "phone") { badTokens.removeFirstOrNull() ?: node.token("cat") }
        val group = sender.openDirect(cat.connect())
        cat.inFront = false
        cat.state.first { it.phase == State.Phase.PAUSED }

        // A call in the background gets a session of its own, although the token has expired meanwhile.
        badTokens += node.expiredToken("cat")
        cat.registerPush(PushToken.other("test", "phone-1"))
        expect(badTokens.size, 0)
        cat.state.first { it.phase == State.Phase.PAUSED }
        val seq = group.send("tea is ready", wait = true)
        val push = pushes.receive()
        check("tea is ready" !in push) { "the push service can read the text" }
        val sealed = fields(push, "sealed").single()
        with(Push.open(phone, sealed) as Push.Show) {
            expect(listOf(body, this.group, this.seq, badge), listOf("tea is ready", group.id, seq, 1L))
        }

        cat.signOut()
        expect(phone.list()!!.toList(), emptyList<String>())
        val dan = open("dan", "phone")
        dan.registerPush(PushToken.other("test", "phone-1"))
        expect(Push.open(phone, sealed), null)
        expect(dan.conversations.first(), emptyList<Any>())
        listOf(sender, dan).forEach { it.close() }
    }

    suspend fun aCallRingsUntilItIsDeclined() {
        val (kim, lou) = open("kim") to open("lou")
        val tea = kim.createGroup("Tea")
        val lousTea = lou.join(tea.createLink())!!
        lou.conversations.first { it.isNotEmpty() }

        val seq = tea.startCall(video = true, ring = listOf(lou.connect()))
        val ring = lou.watchRings().first { it.isNotEmpty() }.single()
        expect(listOf(ring.seq, ring.caller, ring.isVideo), listOf(seq, kim.connect(), true))
        expect(codeOf { tea.joinCall(seq, "v=0") }, "invalid")
        lousTea.answerRing(seq, accept = false)
        lousTea.waitForRingEnd(seq)
        tea.leaveCall(seq)
        expect(lousTea.timeline.first { it.messages.last().call?.endedAt != null }.messages.last().call?.ownAnswer, "declined")
        listOf(kim, lou).forEach { it.close() }
    }

    fun opensTheSharedExamplesOfPushes() {
        val vectors = File("client-sdk/web/test/push_vectors.json").readText()
        val device = File(folder, "vectors").apply { mkdirs() }
        File(device, "push.key").writeBytes(Base64.getDecoder().decode(fields(vectors, "key").single()) + 'x'.code.toByte())
        val opened = fields(vectors, "sealed").mapNotNull { Push.open(device, it) }
        expect(opened.filterIsInstance<Push.Show>().map { it.body }, fields(vectors, "body"))
        expect(opened.filterIsInstance<Push.Clear>().map { it.tags.size }, listOf(2))
    }

    suspend fun CoroutineScope.tenThousandCallsWithCancellations() {
        val eve = open("eve")
        val group = eve.createGroup("Tea")
        group.send("needle")
        group.timeline.first { it.texts.isNotEmpty() }
        val calls = List(10_000) { number ->
            async(Dispatchers.Default, CoroutineStart.UNDISPATCHED) {
                when {
                    number % 200 < 2 -> group.send("$number")
                    number % 200 < 4 -> group.message(1)
                    number % 10 < 2 -> group.timeline.first()
                    else -> expect(eve.search("needle").map { it.text }, listOf("needle"))
                }
            }.also { if (number % 2 == 0) it.cancel() }
        }
        calls.filterIndexed { number, _ -> number % 2 == 1 }.forEach { it.await() }
        group.send("end")
        val sent = (0..<10_000).filter { it % 200 < 2 }.map { "$it" }
        expect(group.timeline.first { "end" in it.texts }.texts, listOf("needle") + sent + "end")
        eve.close()
    }
}

private fun test(name: String, body: suspend CoroutineScope.() -> Unit) {
    runBlocking { withTimeout(PATIENCE, body) }
    println("ok: $name")
}

fun main() {
    val folder = Files.createTempDirectory("folkmoot-kotlin").toFile()
    val pushes = Channel<String>(Channel.UNLIMITED)
    val pushService = HttpServer.create(InetSocketAddress("127.0.0.1", 0), 0)
    pushService.createContext("/") {
        pushes.trySend(it.requestBody.readBytes().decodeToString())
        it.sendResponseHeaders(204, -1)
        it.close()
    }
    pushService.start()
    val pushFlags = arrayOf(
        "--push-url=http://127.0.0.1:${pushService.address.port}/",
        "--push-secret=whsec_${Base64.getEncoder().encodeToString(ByteArray(32))}",
        "--outgoing-networks=127.0.0.1",
    )
    try {
        Node(File(folder, "node"), *pushFlags).use { node ->
            with(Tests(node, folder, pushes)) {
                test("two users chat") { twoUsersChat() }
                test("a bot answers once") { aBotAnswersOnceAndLearnsOfGaps() }
                test("each type of the table") { eachTypeOfTheTable() }
                test("an encrypted chat") { anEncryptedChatKeepsUnsavedKeys() }
                test("a call rings") { aCallRingsUntilItIsDeclined() }
                test("Android 8") { theBindingsRunOnAndroid8() }
                test("two users share a phone") { twoUsersShareAPhoneAndOnlyTheCurrentOneOpensPushes() }
                test("the shared examples of pushes") { opensTheSharedExamplesOfPushes() }
                test("10,000 calls with cancellations") { tenThousandCallsWithCancellations() }
            }
        }
    } finally {
        pushService.stop(0)
        folder.deleteRecursively()
    }
}
