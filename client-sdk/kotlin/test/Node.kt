package org.folkmoot.test

import java.io.File
import java.io.IOException
import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse
import java.util.Base64
import javax.crypto.Mac
import javax.crypto.spec.SecretKeySpec

/** The values of all string fields with this name in a JSON text. */
fun fields(json: String, name: String) = Regex("\"$name\":\\s*\"([^\"]*)\"").findAll(json).map { it.groupValues[1] }.toList()

/** A real node on free ports. FOLKMOOT is the path of the program. */
class Node(private val folder: File, vararg flags: String) : AutoCloseable {
    private val http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
    private val log = File("$folder.log")
    private val process = ProcessBuilder(
        listOf(System.getenv("FOLKMOOT"), "start", "--data=$folder", "--link-previews=off", "--acme=off", *flags) +
            listOf("listen", "gossip", "admin", "local-http").map { "--$it=127.0.0.1:0" },
    ).redirectErrorStream(true).redirectOutput(log).start()

    init {
        val deadline = System.nanoTime() + PATIENCE.inWholeNanoseconds
        while (runCatching { admin("/readyz") }.isFailure) {
            if (!process.isAlive || System.nanoTime() > deadline) {
                close()
                error("the node did not start:\n${log.readText()}")
            }
            Thread.sleep(50)
        }
    }

    val cluster = address("listen")
    val fingerprint = fields(admin("/v1/status"), "certificate").first()

    fun token(user: String) = fields(admin("/v1/client-token", """{"subject":"$user"}"""), "token").single()

    fun expiredToken(user: String): String {
        val (header, claims) = token(user).split(".")
        val encoder = Base64.getUrlEncoder().withoutPadding()
        val expired = Base64.getUrlDecoder().decode(claims).decodeToString().replace(Regex("\"(exp|iat)\":\\d+"), "\"$1\":1000")
        val signed = "$header.${encoder.encodeToString(expired.toByteArray())}"
        val secret = fields(File(folder, "identity.json").readText(), "jwt_secret").single()
        val mac = Mac.getInstance("HmacSHA256").apply { init(SecretKeySpec(secret.toByteArray(), algorithm)) }
        return "$signed.${encoder.encodeToString(mac.doFinal(signed.toByteArray()))}"
    }

    override fun close() {
        process.destroy()
        process.waitFor()
    }

    private fun address(name: String) = fields(File(folder, "running.json").readText(), name).single()

    private fun admin(path: String, body: String? = null): String {
        val request = HttpRequest.newBuilder(URI("http://${address("admin")}$path")).header("content-type", "application/json")
        if (body != null) request.POST(HttpRequest.BodyPublishers.ofString(body))
        val response = http.send(request.build(), HttpResponse.BodyHandlers.ofString())
        if (response.statusCode() != 200) throw IOException("$path: ${response.body()}")
        return response.body()
    }
}
