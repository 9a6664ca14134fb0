import java.io.File
import java.lang.System.getenv
import org.folkmoot.Folkmoot
import org.folkmoot.Options

suspend fun main() {
    val options = Options(trustFingerprint = getenv("FINGERPRINT"))
    val chat = Folkmoot.open(File("chat-data"), cluster = getenv("CLUSTER"), user = "bob", options) { getenv("TOKEN") }
    checkNotNull(chat.join(getenv("GROUP"))).send(getenv("TEXT"), wait = true)
    chat.close()
}
