from operator import itemgetter
import operator
pairs = [(2, "a"), (1, "b"), (2, "c")]
print(max(pairs, key=itemgetter(0)), sorted(pairs, key=operator.itemgetter(0, 1), reverse=True))
print(itemgetter("a")({"a": 1}), itemgetter(-1, 0)("abc"), itemgetter((1, 2))({(1, 2): 3}))
print(attempt(lambda: itemgetter(5)([])), attempt(lambda: itemgetter("a")({})), attempt(lambda: itemgetter(0)([1], 0)))
#> (2, 'a') [(2, 'c'), (2, 'a'), (1, 'b')]
#> 1 ('c', 'a') 3
#> IndexError KeyError TypeError

from operator import itemgetter
def getters():
    result = []
    for index in range(2):
        result.append(itemgetter(index))
    return result
class Table:
    key = itemgetter(1)
print([getter("ab") for getter in getters()], Table().key("ab"))
#> ['a', 'b'] b

from operator import itemgetter
itemgetter(*[0, 1])  # unsupported

from operator import *
print(itemgetter(0)("a"))
#> a

import time
class Node:
    def start(self):
        print(time.sleep(0.01), time.sleep(random.uniform(0, 0.02)))
        print(attempt(lambda: time.sleep(-1)), attempt(lambda: time.sleep("1")), attempt(lambda: time.sleep(None)))
#> None None
#> ValueError TypeError TypeError

import time
time.sleep(0)  # unsupported

import sys
from sys import stderr
print("a", 1, file=sys.stderr)
print(*"bc", file=stderr, sep="-")
print("d", file=sys.stdout)
#> a 1
#> b-c
#> d

import sys
sys.stderr.flush()  # unsupported

print("a", file=None)  # unsupported
#> a

from dataclasses import replace
@dataclass(frozen=True, slots=True)
class Ballot:
    number: int
    node: int = 0
ballot = Ballot(1, 2)
print(replace(ballot, number=3), replace(ballot), replace(ballot) is ballot, ballot)
print(attempt(lambda: replace(ballot, term=1)), attempt(lambda: replace(Ballot)), attempt(lambda: replace((1, 2))))
#> Ballot(number=3, node=2) Ballot(number=1, node=2) False Ballot(number=1, node=2)
#> TypeError TypeError TypeError

import dataclasses
@dataclass
class Log:
    entries: list
    size: int = field(init=False, default=0)
    def __post_init__(self):
        self.size = len(self.entries)
class Child(Log):
    pass
log = Log([1])
log.extra = 1
same = dataclasses.replace(log)
print(dataclasses.replace(log, entries=[1, 2]), same.entries is log.entries, hasattr(same, "extra"))
print(dataclasses.replace(Child([]), entries=[3]))
dataclasses.replace(log, size=5)
#> Log(entries=[1, 2], size=2) True False
#> Child(entries=[3], size=1)
#> stops in line 15

from dataclasses import replace
@dataclass
class Pair:
    a: int
    b: int
    def __init__(self, b, a):
        self.a, self.b = a, b
print(replace(Pair(1, 2), a=5))
#> Pair(a=5, b=1)

from dataclasses import asdict
Point = namedtuple("Point", "x y")
@dataclass
class Entry:
    version: int
    tags: set = field(default_factory=set)
@dataclass
class State:
    entries: list
    by_key: dict
    point: Point
    pair: tuple
    queue: deque
    count: ClassVar[int] = 0
entry = Entry(1, {2})
state = State([entry], {"x": entry}, Point(entry, 2), (entry,), deque([entry]))
copied = asdict(state)
print(list(copied), copied["entries"], copied["by_key"])
print(copied["point"], copied["pair"], copied["queue"])
copied["entries"][0]["tags"].add(3)
copied["queue"][0].version = 9
print(entry, attempt(lambda: asdict(Entry)), attempt(lambda: asdict(Point(1, 2))))
#> ['entries', 'by_key', 'point', 'pair', 'queue'] [{'version': 1, 'tags': {2}}] {'x': {'version': 1, 'tags': {2}}}
#> Point(x={'version': 1, 'tags': {2}}, y=2) ({'version': 1, 'tags': {2}},) deque([Entry(version=1, tags={2})])
#> Entry(version=1, tags={2}) TypeError TypeError

from dataclasses import asdict
@dataclass
class Box:
    item: object
groups = asdict(Box(defaultdict(list, {1: [Box(2)]})))["item"]
print(groups[1], groups[2], asdict(Box(OrderedDict({1: 2})))["item"] == {1: 2})
print(asdict(Box(Counter("a"))))  # unsupported
#> [{'item': 2}] [] True
#> {'item': Counter({('a', 1): 1})}

from dataclasses import asdict
@dataclass
class Box:
    item: object
box = Box(None)
box.item = box
asdict(box)  # unsupported
#> stops in line 7

@dataclass(slots=True, order=True)
class Entry:
    version: int = 0
    values: list = field(default_factory=list)
class Loose(Entry):
    pass
entry, loose = Entry(), Loose()
entry.version += 1
loose.extra = 2
print(entry, entry > Entry(), loose.extra, copy.deepcopy(entry))
try:
    entry.extra = 1
except AttributeError:
    print("no slot")
#> Entry(version=1, values=[]) True 2 Entry(version=1, values=[])
#> no slot

@dataclass(slots=False)
class Entry:
    version: int
entry = Entry(1)
entry.extra = 2
print(entry.extra)
#> 2
