@dataclass(order=True)
class Entry:
    version: int
    value: int = field(compare=False)
print(Entry(1, 2) == Entry(1, 3), Entry(1, 2) < Entry(1, 3), Entry(1, 2) in [Entry(1, 9)], max(Entry(1, 2), Entry(1, 3)))
#> True False True Entry(version=1, value=2)

@dataclass(eq=False)
class Entry:
    version: int
entry = Entry(1)
print(entry == Entry(1), entry == entry, len({entry, Entry(1)}))
#> False True 2

@dataclass(frozen=True)
class Ballot:
    number: int
ballot = Ballot(1)
print({ballot: 2}[Ballot(1)], attempt(lambda: {Ballot([])}))
try:
    ballot.number = 2
except AttributeError:
    print(ballot)
#> 2 TypeError
#> Ballot(number=1)

@dataclass(frozen=True)
class Ballot:
    number: int
    def __post_init__(self):
        self.number += 1
Ballot(1)
#> stops in line 5

@dataclass
class Ballot:
    number: int
print(attempt(lambda: {Ballot(1)}), attempt(lambda: {}.get(Ballot(1))), attempt(lambda: Ballot(1) < Ballot(2)))
#> TypeError TypeError TypeError

@dataclass
class Ballot:
    number: int
    def __hash__(self):
        return self.number
print(len({Ballot(1), Ballot(1)}))
#> 1

@dataclass
class Entry:
    created: ClassVar[int] = 0
    limit: "ClassVar[int]" = 3
    unit: typing.ClassVar = 1
    version: int = 5
Entry.created += 1
print(Entry(2), Entry(), Entry.created, Entry(2).limit, Entry.version)
#> Entry(version=2) Entry(version=5) 1 3 5

@dataclass(order=True)
class Entry:
    version: int
    value: int
    def __init__(self, value, version):
        self.value = value
        self.note = [value]
        self.version = version
print(Entry(9, 1) < Entry(1, 2), Entry(1, 1) == Entry(1, 1))
#> True True

@dataclass(order=True)
class Entry:
    version: int
a, b = Entry(1), Entry(1)
a.seen = True
print(a == b, a <= b, a > b)
#> True True False

@dataclass(order=True)
class Entry:
    rank: int = field(init=False)
    version: int
    log: list = field(default_factory=list, init=False)
    def __post_init__(self):
        self.rank = -self.version
print(Entry(2) < Entry(1), Entry(1).log, attempt(lambda: Entry(1, 2)))
#> True [] TypeError

@dataclass
class State:
    log: list = []  # unsupported
#> stops in line 1

@dataclass(kw_only=True)  # unsupported
class State:
    term: int

@dataclass(kw_only=True)  # unsupported
class State:
    term: int

ORDERED = True
@dataclass(order=ORDERED)  # unsupported
class State:
    term: int

@dataclass(order=True, eq=False)  # unsupported
class State:
    term: int
#> stops in line 1

@dataclass
class State:
    term: int = field(kw_only=True)  # unsupported

@dataclass
class State:
    seed: InitVar[int]  # unsupported

@dataclass
class State:
    list: list = field(default_factory=list)  # unsupported

@dataclass(order=True)
class State:
    term: int
    def __lt__(self, other):  # unsupported
        return False
#> stops in line 1

@dataclass(frozen=True)
class State:
    term: int
    def __init__(self):  # unsupported
        self.term = 1

@dataclass
class Refused(Exception):  # unsupported
    term: int

@dataclass
class Base:
    term: int
class Derived(Base):
    pass
print(Derived(1) == Derived(1), Derived(1) == Base(1))
#> True False

Pair = namedtuple("Pair", "a b")
pair = Pair(1, 2)
print(attempt(lambda: {Pair([], 1)}), "%s-%s" % pair)
pair.a = 3
#> TypeError 1-2
#> stops in line 4

Pair = namedtuple("Pair", "a b")
Pair(1, 2).c = 3  # unsupported
#> stops in line 2

class Pair(namedtuple("Pair", "a b")):
    limit: int = 3
print(len(Pair(1, 2)), Pair.limit)
#> 2 3

class Pair(namedtuple("Pair", "a b", defaults=[0])):  # unsupported
    pass

class Pair(NamedTuple):
    a: int
    def __lt__(self, other):  # unsupported
        return self.a > other.a

class Pair(NamedTuple):
    a: int
    b: list = []
print(Pair(1), Pair(1) == (1, []))
#> Pair(a=1, b=[]) True

class Role(Enum):
    LEADER = 1
    PRIMARY = 1
    FOLLOWER = auto()
    MASTER = 1.0
print(Role.PRIMARY is Role.LEADER, Role.PRIMARY, Role.MASTER.name, Role.FOLLOWER.value)
#> True Role.LEADER LEADER 2

class Role(Enum):
    A = 5
    B = 1
    C = auto()  # unsupported

class Role(Enum):
    A = 1
Role.A = 2  # unsupported
#> stops in line 3

class Role(Enum):
    A = 1
    def __init__(self, value):  # unsupported
        self.rank = value

class Role(Enum):
    _ignore_ = "B"  # unsupported
