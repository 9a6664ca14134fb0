"""Separates the messages of a stream from its gaps."""

import inspect
import logging
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from contextlib import aclosing
from typing import Literal, cast

from ._table import Delivery, Gap, Message

Start = Literal["joined", "now", "history"]
OnGap = Callable[[Gap], object]


def log_gap(gap: Gap) -> None:
    logging.getLogger("folkmoot").warning("the messages of the group %s have a gap: %s", gap.group, gap.reason)


async def messages_of(deliveries: AsyncIterator[Delivery], on_gap: OnGap) -> AsyncIterator[Message]:
    async with aclosing(cast(AsyncGenerator[Delivery, None], deliveries)):
        async for delivery in deliveries:
            if delivery.message:
                yield delivery.message
            elif delivery.gap and inspect.isawaitable(handling := on_gap(delivery.gap)):
                await handling
