"""Turns the numbered calls of the Rust library into awaitables."""
import asyncio
import itertools
import threading

from ._bindings import Answer, Bridge, BridgeError, News, Request, Topic
from ._error import FolkmootError, to_error


def _checked(function, *arguments):
    try:
        return function(*arguments)
    except BridgeError.Failed as error:
        raise to_error(error.failure) from None


class Calls:
    """Belongs to the event loop in which it was created."""

    def __init__(self, settings, get_token, group):
        self.bridge = _checked(Bridge, settings)
        self.group = group
        self._get_token = get_token
        self._token_task = None
        self._loop = asyncio.get_running_loop()
        self._numbers = itertools.count()
        self._waiting = {}
        self._ended = asyncio.Event()
        threading.Thread(target=self._collect_news, name="folkmoot-news", daemon=True).start()

    async def call(self, name, arguments):
        return (await self._wait_for(self.bridge.call, Request(name=name, arguments=arguments))).datum

    def stream(self, name, arguments, convert):
        topic = Topic.LINE(request=Request(name=name, arguments=arguments))
        return self.read(topic, lambda answer: convert(answer.datum))

    async def read(self, topic, convert):
        """Yields `convert` of each answer of a reader, until the client is closed."""
        reader = next(self._numbers)
        _checked(self.bridge.open_reader, reader, topic)
        try:
            while True:
                yield convert(await self._wait_for(self.bridge.read, reader))
        except FolkmootError as error:
            if error.code != "closed":
                raise
        finally:
            self.bridge.close_reader(reader)

    async def close(self, erases_files):
        self.bridge.shut_down(erases_files)
        await self._ended.wait()

    async def _wait_for(self, start, argument):
        number = next(self._numbers)
        future = self._waiting[number] = self._loop.create_future()
        try:
            _checked(start, number, argument)
            answer = await future
        finally:
            del self._waiting[number]
        if answer is None:
            raise FolkmootError("closed", "the client is closed")
        if isinstance(answer, Answer.FAILED):
            raise to_error(answer.failure)
        return answer

    def _collect_news(self):
        try:
            try:
                while batch := self.bridge.next_news():
                    self._loop.call_soon_threadsafe(self._dispatch, batch)
            finally:
                self.bridge.shut_down(False)
                self._loop.call_soon_threadsafe(self._end)
        except RuntimeError:
            pass  # The application has closed its event loop, but not the client.

    def _dispatch(self, batch):
        for news in batch:
            if isinstance(news, News.ANSWERED):
                self._resolve(news.call, news.answer)
            else:
                # The client asks again if the last function took too long.
                if self._token_task:
                    self._token_task.cancel()
                self._token_task = self._loop.create_task(self._give_token())

    def _resolve(self, number, answer):
        future = self._waiting.get(number)
        if future and not future.done():
            future.set_result(answer)

    async def _give_token(self):
        try:
            self.bridge.give_token(await self._get_token())
        except Exception as error:
            self.bridge.deny_token(repr(error))

    def _end(self):
        if self._token_task:
            self._token_task.cancel()
        for number in self._waiting:
            self._resolve(number, None)
        self._ended.set()
