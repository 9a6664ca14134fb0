"""Turns the numbered calls of the Rust library into awaitables."""
import asyncio
import itertools
import os
import threading
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress

from ._bindings import Answer, Bridge, BridgeError, News, Request, Topic
from ._error import FolkmootError, to_error


def _checked(function, *arguments):
    try:
        return function(*arguments)
    except BridgeError.Failed as error:
        raise to_error(error.failure) from None


class Calls:
    """Serves all threads of its process. It asks for tokens in the event loop in which it was created."""

    def __init__(self, settings, get_token, group):
        self._bridge = _checked(Bridge, settings)
        self._process = os.getpid()
        self.group = group
        self._get_token = get_token
        self._token_task = None
        self._loop = asyncio.get_running_loop()
        self._numbers = itertools.count()
        self._waiting = {}
        self._ended = Future()
        self._ended.set_running_or_notify_cancel()  # No waiter can cancel it now.
        threading.Thread(target=self._collect_news, name="folkmoot-news", daemon=True).start()

    @property
    def bridge(self):
        if self._process != os.getpid():
            raise FolkmootError("forked", "this client belongs to the parent process: open a new one after the fork")
        return self._bridge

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
            if self._process == os.getpid():
                self.bridge.close_reader(reader)

    async def close(self, erases_files):
        self.bridge.shut_down(erases_files)
        await asyncio.wrap_future(self._ended)

    async def _wait_for(self, start, argument):
        number = next(self._numbers)
        future = self._waiting[number] = Future()
        try:
            _checked(start, number, argument)
            if self._ended.done():
                self._resolve(number, None)
            answer = await asyncio.wrap_future(future)
        finally:
            del self._waiting[number]
        if answer is None:
            raise FolkmootError("closed", "the client is closed")
        if isinstance(answer, Answer.FAILED):
            raise to_error(answer.failure)
        return answer

    def _collect_news(self):
        try:
            while batch := self.bridge.next_news():
                for news in batch:
                    if isinstance(news, News.ANSWERED):
                        self._resolve(news.call, news.answer)
                    else:
                        self._in_own_loop(self._ask_for_token)
                if self._loop.is_closed():
                    self.bridge.shut_down(False)
        finally:
            self.bridge.shut_down(False)
            self._in_own_loop(self._stop_asking)
            self._ended.set_result(None)
            for number in self._waiting.copy():
                self._resolve(number, None)

    def _resolve(self, number, answer):
        # The caller may have gone.
        with suppress(KeyError, InvalidStateError):
            self._waiting[number].set_result(answer)

    def _in_own_loop(self, function):
        # The application may have closed its event loop, but not the client.
        with suppress(RuntimeError):
            self._loop.call_soon_threadsafe(function)

    def _ask_for_token(self):
        # The client asks again if the last function took too long.
        self._stop_asking()
        self._token_task = self._loop.create_task(self._give_token())

    async def _give_token(self):
        try:
            self.bridge.give_token(await self._get_token())
        except Exception as error:
            self.bridge.deny_token(repr(error))

    def _stop_asking(self):
        if self._token_task:
            self._token_task.cancel()
