"""Writes a streamed message from an async iterator."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterable

from ._table import StreamWriter


async def write_stream(writer: StreamWriter, pieces: AsyncIterable[str]) -> bool:
    """Makes the pieces the text of a streamed message, and ends it: `write_stream(await question.stream(), model)`.

    They replace the text of an earlier run. If somebody stops or recalls the message, this cancels the iterator, also
    while it waits, and returns False. After an exception the message has not ended: end it, or it is marked as
    interrupted a minute after you have dropped the writer.
    """
    writing = asyncio.create_task(_append_all(writer, pieces))
    stop = asyncio.create_task(writer.wait_for_stop())
    try:
        await asyncio.wait([writing, stop], return_when=asyncio.FIRST_COMPLETED)
    finally:
        writing.cancel()
        stop.cancel()
        await asyncio.gather(writing, stop, return_exceptions=True)
    if not writing.cancelled():
        writing.result()
    # This raises the reason if the cluster has refused a piece. Otherwise a part could pass as the whole text.
    await writer.append("")
    return await writer.end()


async def _append_all(writer: StreamWriter, pieces: AsyncIterable[str]) -> None:
    try:
        if not await writer.replace(""):
            return
        async for piece in pieces:
            if not await writer.append(piece):
                return
    finally:
        if isinstance(pieces, AsyncGenerator):
            await pieces.aclose()
