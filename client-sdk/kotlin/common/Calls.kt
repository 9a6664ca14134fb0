package org.folkmoot

import java.nio.charset.CharacterCodingException
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.atomic.AtomicLong
import kotlin.concurrent.thread
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.cancel
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.launch
import org.folkmoot.bindings.Answer
import org.folkmoot.bindings.Bridge
import org.folkmoot.bindings.BridgeException
import org.folkmoot.bindings.Datum
import org.folkmoot.bindings.News
import org.folkmoot.bindings.Request
import org.folkmoot.bindings.Settings
import org.folkmoot.bindings.Topic

private const val CLOSED = "closed"

private inline fun <T> checked(function: () -> T): T = try {
    function()
} catch (error: BridgeException.Failed) {
    throw error.failure.toException()
} catch (error: CharacterCodingException) {
    throw FolkmootException("not_utf8", "a text has half of a surrogate pair")
}

/** Turns the numbered calls of the Rust library into suspend functions and flows. */
internal class Calls(settings: Settings, private val getToken: suspend () -> String) {
    val bridge = checked { Bridge(settings) }

    /** The scope of the client's coroutines, which is cancelled when the client ends. */
    val scope = CoroutineScope(SupervisorJob() + Dispatchers.IO)
    private val numbers = AtomicLong()

    /** The pending calls by their numbers. Each completes with its answer, or with null when the client is closed. */
    private val waiting = ConcurrentHashMap<ULong, CompletableDeferred<Answer?>>()
    private val ended = CompletableDeferred<Unit>()

    init {
        thread(name = "folkmoot-news", isDaemon = true) { collectNews() }
    }

    suspend fun call(name: String, vararg arguments: Datum): Datum =
        (answerTo { bridge.call(it, Request(name, arguments.asList())) } as Answer.Done).datum

    fun stream(name: String, vararg arguments: Datum): Flow<Datum> =
        read(Topic.Line(Request(name, arguments.asList()))).map { (it as Answer.Done).datum }

    /** A flow of the answers for [topic]. Each collector opens its own reader, which ends when the client is closed. */
    fun read(topic: Topic): Flow<Answer> = flow {
        val reader = numbers.incrementAndGet().toULong()
        checked { bridge.openReader(reader, topic) }
        try {
            while (true) {
                val answer = try {
                    answerTo { bridge.read(it, reader) }
                } catch (error: FolkmootException) {
                    if (error.code == CLOSED) break else throw error
                }
                emit(answer)
            }
        } finally {
            bridge.closeReader(reader)
        }
    }

    suspend fun close(erasesFiles: Boolean) {
        bridge.shutDown(erasesFiles)
        ended.await()
    }

    private suspend fun answerTo(start: (ULong) -> Unit): Answer {
        val number = numbers.incrementAndGet().toULong()
        val deferred = CompletableDeferred<Answer?>()
        waiting[number] = deferred
        try {
            checked { start(number) }
            if (ended.isCompleted) deferred.complete(null)
            val answer = deferred.await() ?: throw FolkmootException(CLOSED, "the client is closed")
            if (answer is Answer.Failed) throw answer.failure.toException()
            return answer
        } finally {
            waiting.remove(number)
        }
    }

    private fun collectNews() {
        var tokenJob: Job? = null
        try {
            while (true) {
                for (news in bridge.nextNews().ifEmpty { return }) {
                    if (news is News.Answered) {
                        waiting[news.call]?.complete(news.answer)
                    } else {
                        // The client asks again if the last function took too long.
                        tokenJob?.cancel()
                        tokenJob = scope.launch { giveToken() }
                    }
                }
            }
        } finally {
            ended.complete(Unit)
            waiting.values.forEach { it.complete(null) }
            scope.cancel()
            bridge.shutDown(false)
        }
    }

    private suspend fun CoroutineScope.giveToken() {
        try {
            bridge.giveToken(getToken())
        } catch (error: Exception) {
            ensureActive()
            bridge.denyToken(error.toString())
        }
    }
}
