"""The Python SDK of Folkmoot. Ids are strings, and durations are seconds."""
from . import _table
from ._client import Folkmoot
from ._error import FolkmootError
from ._group import Group
from ._streams import write_stream
from ._table import *
from ._values import Refusal, State, Timeline

File = _table.Attachment

__all__ = ["File", "Folkmoot", "FolkmootError", "Group", "Refusal", "State", "Timeline", "write_stream"]
__all__ += _table.__all__
