package org.folkmoot

import android.content.Context
import android.net.ConnectivityManager
import android.net.Network
import androidx.lifecycle.Lifecycle
import androidx.lifecycle.ProcessLifecycleOwner
import java.io.File
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch

/** The keep-alive interval: long enough for the radio to sleep, and short enough for most routers. */
private val PHONE_KEEP_ALIVE = 25.seconds

/** The folder of the local stores. Backups skip it: two phones with one store would count as one device. */
internal val Context.folkmootFolder: File get() = File(noBackupFilesDir, "folkmoot")

/**
 * Starts a client that follows the life of the app and its network. [cluster] is a name that leads to any node, with the
 * port if it is not 7443. [user] is any text that tells the users of this phone apart. The client calls [token] for each
 * session. Keep one client for the whole process.
 */
fun Folkmoot.Companion.open(
    context: Context,
    cluster: String,
    user: String,
    options: Options = Options(),
    token: suspend () -> String,
): Folkmoot {
    val phoneOptions = options.copy(keepAlive = options.keepAlive ?: PHONE_KEEP_ALIVE)
    val chat = Folkmoot(context.folkmootFolder, cluster, user, phoneOptions, startsInFront = false, token)
    val connectivity = context.applicationContext.getSystemService(ConnectivityManager::class.java)
    val networkCallback = object : ConnectivityManager.NetworkCallback() {
        override fun onAvailable(network: Network) = chat.networkChanged()
    }
    chat.calls.scope.launch(Dispatchers.Main) {
        connectivity.registerDefaultNetworkCallback(networkCallback)
        try {
            ProcessLifecycleOwner.get().lifecycle.currentStateFlow.collect {
                chat.inFront = it.isAtLeast(Lifecycle.State.STARTED)
            }
        } finally {
            connectivity.unregisterNetworkCallback(networkCallback)
        }
    }
    return chat
}
