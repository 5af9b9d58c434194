import copy, math, random, typing
from collections import Counter, OrderedDict, defaultdict, deque, namedtuple
from dataclasses import InitVar, dataclass, field
from enum import Enum, auto
from functools import total_ordering
from itertools import count, islice
from typing import ClassVar, List, NamedTuple, Optional

def attempt(function):
    try:
        return function()
    except Exception as error:
        return type(error).__name__
