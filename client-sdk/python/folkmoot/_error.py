"""The error of all calls."""

from typing import Any


class FolkmootError(Exception):
    """An operation failed.

    `code` is the name of an error code, such as `forbidden`. If `is_temporary`, the same operation
    may succeed later: wait at least `retry_after` seconds.
    """

    def __init__(self, code: str, reason: str, is_temporary: bool = False, retry_after: float = 0):
        super().__init__(code, reason, is_temporary, retry_after)
        self.code = code
        self.reason = reason
        self.is_temporary = is_temporary
        self.retry_after = retry_after

    def __str__(self) -> str:
        return f"{self.code}: {self.reason}"


def to_error(failure: Any) -> FolkmootError:
    return FolkmootError(failure.code, failure.reason, failure.is_temporary, failure.retry_after_ms / 1000)
