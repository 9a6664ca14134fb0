package org.example.chat

import android.app.Application
import androidx.compose.runtime.getValue
import androidx.compose.runtime.mutableStateOf
import androidx.compose.runtime.setValue
import java.net.URL
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.MainScope
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import org.folkmoot.Folkmoot
import org.folkmoot.FolkmootException
import org.folkmoot.Options
import org.folkmoot.open
import org.json.JSONObject

/** Only a node for development gives out tokens at its admin port. In production, your server signs the tokens. */
private suspend fun fetchToken(name: String): String = withContext(Dispatchers.IO) {
    val connection = URL("http://127.0.0.1:7445/v1/client-token").openConnection()
    connection.doOutput = true
    connection.setRequestProperty("content-type", "application/json")
    connection.getOutputStream().use { it.write(JSONObject().put("subject", name).toString().toByteArray()) }
    JSONObject(connection.getInputStream().use { it.readBytes().decodeToString() }).getString("token")
}

/** Has the one client of the process. */
class ChatApp : Application() {
    var chat by mutableStateOf<Folkmoot?>(null)
    var problem by mutableStateOf<String?>(null)
    private val scope = MainScope()
    private val saved get() = getSharedPreferences("account", MODE_PRIVATE)
    val fingerprint get() = saved.getString("fingerprint", null).orEmpty()

    override fun onCreate() {
        super.onCreate()
        saved.getString("name", null)?.let { signIn(it, fingerprint) }
    }

    fun signIn(name: String, fingerprint: String) = attempt {
        chat = Folkmoot.open(this, cluster = "127.0.0.1", user = name, Options(fingerprint)) { fetchToken(name) }
        saved.edit().putString("name", name).putString("fingerprint", fingerprint).apply()
    }

    fun signOut() = attempt {
        saved.edit().remove("name").apply()
        chat?.signOut()
        chat = null
    }

    /** Runs what the user has asked for, and shows its error. */
    fun attempt(action: suspend () -> Unit) {
        problem = null
        scope.launch {
            try {
                action()
            } catch (error: FolkmootException) {
                problem = error.reason
            }
        }
    }
}
