//! Polls, red packets and stickers.

use std::time::Duration;

use folkmoot_client::proto::Sticker;
use folkmoot_client::{Client, Group, NewPoll, Packet, Post};

use super::Optionally;
use crate::datum::{Kept, Time};
use crate::lines::lines;
use crate::source::Source;

lines! { shared;
    on group: Group, needs Turn {
        /// Sends a poll with 2 to 12 options. Returns its seq.
        send_poll(
            question: String, options: Vec<String>, several: bool = false, anonymous: bool = false,
            closes_at: Option<Time> = None, thread: Option<u64> = None,
        ) -> u64 = {
            let poll = NewPoll::new(question, options)
                .when(several, NewPoll::several)
                .when(anonymous, NewPoll::anonymous)
                .closes_at_ms(Time::or_zero(closes_at));
            group.post(Post::poll(poll).with(thread, Post::thread)).await?.seq
        };
        /// Replaces this user's vote. `choices` are positions of options, from 0 on; none withdraws it.
        vote(seq: u64, choices: Vec<u32>) = group.vote(seq, &choices).await?;
        /// Closes a poll. Its author and admins can do this.
        close_poll(seq: u64) = group.close_poll(seq).await?;
        /// Sends a red packet with up to 100 random or `equal` shares. Returns its seq. The rest
        /// returns after 24 hours, or after `ends_after`.
        send_packet(
            #[swift = "cents"] cents: u64, shares: u32, greeting: String = "", equal: bool = false,
            ends_after: Option<Duration> = None,
        ) -> u64 = {
            let packet = if equal { Packet::equal(cents, shares) } else { Packet::random(cents, shares) };
            group.send_packet(packet.greeting(greeting).with(ends_after, Packet::ends_after)).await?
        };
        /// Takes this user's share of a red packet, in cents. Absent: the user came too late.
        take_share(seq: u64) -> Option<u64> = group.take(seq).await?;
        /// The emoji and stickers of this group.
        stickers() -> Vec<Kept<Sticker>> = Kept::each(group.stickers().await?);
        /// Sends one of the `stickers`. Returns its seq.
        send_sticker(sticker: Kept<Sticker>, thread: Option<u64> = None) -> u64 =
            group.post(Post::sticker(&sticker).with(thread, Post::thread)).await?.seq;
        /// Makes a sticker of a picture with at most 1 MiB, and 1,024 pixels on a side.
        add_sticker(name: String, picture: Source) =
            group.add_sticker(&name, &picture.upload(&shared, &group).await?).await?;
        /// Makes an emoji of a picture. `:name:` then stands for it in texts and reactions.
        add_emoji(name: String, picture: Source) =
            group.add_emoji(&name, &picture.upload(&shared, &group).await?).await?;
        /// Removes a sticker or an emoji. Messages keep it.
        remove_sticker(name: String) = group.remove_sticker(&name).await?;
    }

    on client: Client, needs Turn {
        /// The money of this user, in cents. Absent if your application keeps the accounts.
        balance() -> Option<u64> = client.balance().await?;
    }
}
