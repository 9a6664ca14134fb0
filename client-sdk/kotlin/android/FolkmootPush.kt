package org.folkmoot

import android.app.Notification
import android.app.NotificationChannel
import android.app.NotificationManager
import android.app.PendingIntent
import android.content.Context
import android.content.Intent
import android.os.Bundle

/** Shows the push notifications of Folkmoot. It needs no client and no network. */
object FolkmootPush {
    /** The extra with the id of the group, in the intent that starts the app when the user taps a notification. */
    const val EXTRA_GROUP = "org.folkmoot.group"

    /** The id of the notification channel. Create the channel first to give it a name in the user's language. */
    const val CHANNEL = "org.folkmoot.messages"

    private const val SENT_AT = "org.folkmoot.sent_at_ms"

    /** The id of all notifications, which Android tells apart by their tags. */
    private const val ID = 0x466f6c6b

    /** Call this in `onMessageReceived` with the message's data. Returns false if the push is not from Folkmoot. */
    fun show(context: Context, data: Map<String, String>, icon: Int = android.R.drawable.sym_action_chat): Boolean {
        val sealed = data["sealed"] ?: return false
        val manager = context.getSystemService(NotificationManager::class.java)
        fun shownSentAt(tag: String) =
            manager.activeNotifications.find { it.id == ID && it.tag == tag }?.notification?.extras?.getLong(SENT_AT) ?: 0

        when (val push = Push.open(context.folkmootFolder, sealed)) {
            is Push.Clear -> push.tags.filter { shownSentAt(it) <= push.sentAtMs }.forEach { manager.cancel(it, ID) }
            is Push.Show -> if (shownSentAt(push.tag) <= push.sentAtMs) {
                val notification = builder(context, manager, icon, push.tag, push.group)
                    .setContentTitle(push.title)
                    .setContentText(push.body)
                    .setStyle(Notification.BigTextStyle().bigText(push.body))
                    .setNumber(push.messages.toInt())
                    .addExtras(Bundle().apply { putLong(SENT_AT, push.sentAtMs) })
                manager.notify(push.tag, ID, notification.build())
            }
            // Android lowers the priority of an app that shows nothing for a push.
            null -> data["placeholder"]?.let { placeholder ->
                val tag = data["tag"].orEmpty()
                manager.notify(tag, ID, builder(context, manager, icon, tag, null).setContentTitle(placeholder).build())
            }
        }
        return true
    }

    private fun builder(context: Context, manager: NotificationManager, icon: Int, tag: String, group: String?): Notification.Builder {
        if (manager.getNotificationChannel(CHANNEL) == null) {
            manager.createNotificationChannel(NotificationChannel(CHANNEL, "Messages", NotificationManager.IMPORTANCE_HIGH))
        }
        val onTap = context.packageManager.getLaunchIntentForPackage(context.packageName)?.let { intent ->
            intent.putExtra(EXTRA_GROUP, group).addFlags(Intent.FLAG_ACTIVITY_CLEAR_TOP or Intent.FLAG_ACTIVITY_SINGLE_TOP)
            PendingIntent.getActivity(context, tag.hashCode(), intent, PendingIntent.FLAG_IMMUTABLE or PendingIntent.FLAG_UPDATE_CURRENT)
        }
        return Notification.Builder(context, CHANNEL)
            .setSmallIcon(icon)
            .setCategory(Notification.CATEGORY_MESSAGE)
            .setContentIntent(onTap)
            .setAutoCancel(true)
    }
}
