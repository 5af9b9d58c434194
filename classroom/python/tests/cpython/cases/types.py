def first[T](items: list[T]) -> T:
    kept: list[T] = items
    alias = list[T]
    other = T
    return kept[0]
def many[T: (int, str), *Ts, **P](T):
    return T
class Node:
    def pick[K: int, V](self, key: K, value: V) -> V:
        return value
    def start(self):
        print(first([1]), many(2), self.pick(3, 4))
#> 1 2 4

class Box[T]:  # unsupported
    pass

type Ballot = tuple[int, int]
type Tree[T] = list[Tree[T]] | Undefined
type Maybe = Ballot | None
def f(ballot: Ballot) -> Maybe:
    type Local = int; return ballot
Either = Ballot | None
print(f((1, 2)), type(1) is int)
#> (1, 2) True

type = 1
type if type else 0
print(type)
#> 1

type Number = int
isinstance(1, Number)  # unsupported
#> stops in line 2

class Prepare: pass
class Accept: pass
Message = Prepare | Accept
Reply = Message | None
Value = None | int | str
Entry = tuple[int, int] | Optional[int] | None
print([isinstance(item, Reply) for item in (Prepare(), Accept(), None, 1)])
print(isinstance(None, Message), isinstance(True, Value), isinstance(1.5, (Value, float | list)))
print(attempt(lambda: None | None), attempt(lambda: 1 | None), attempt(lambda: Message()))
#> [True, True, True, False]
#> False True True
#> TypeError TypeError TypeError

class Node:
    def start(self):
        print(isinstance(self, Peer), isinstance(None, Peer), isinstance(1, Peer))
Peer = Node | None
#> True True False

print((int | str) == (str | int))  # unsupported
#> True

print(len(int | str))  # unsupported
#> stops in line 1

from enum import StrEnum
class Role(StrEnum):
    LEADER = auto()
    FOLLOWER = "Follower"
    BOSS = "leader"
    NONE = ""
    def shout(self):
        return self.upper() + "!"
role = Role.LEADER
print(role, str(role), f"{role} {role:>8}", "%s" % role, "{}".format(role), role.name, role.value, role.shout())
print(role == "leader", "leader" == role, role != "leader", role is Role.BOSS, role == Role.FOLLOWER)
print(role in ("leader",), "lead" in role, role in "a leader", {"leader": 1}[role], {role: 1}["leader"], len({role, "leader"}))
print(role > Role.FOLLOWER, role < "m", max(role, "a"), (role, 1) < ("leader", 2), bool(role), bool(Role.NONE))
print(len(role), role[0], role[1:3], list(role)[:2], role + "s", "a " + role, role * 2, "-".join([role, role]))
print(isinstance(role, str), isinstance(role, Role), isinstance("leader", Role), type(role) is Role, type(role + "") is str)
print(role.startswith("l"), "leaders".startswith(role), role.split("a"), getattr(role, "value"))
match "leader":
    case Role.FOLLOWER: print("no")
    case Role.LEADER: print("yes")
#> leader leader leader   leader leader leader LEADER leader LEADER!
#> True True False True False
#> True True True 1 1 1
#> True True leader True True False
#> 6 l ea ['l', 'e'] leaders a leader leaderleader leader-leader
#> True True False True True
#> True True ['le', 'der'] leader
#> yes

import enum
class Digit(enum.StrEnum):
    ONE = "1"
    FORMAT = "<%s>"
    FIELD = "<{}>"
    def __str__(self):
        return "digit"
class Plain(Enum):
    ONE = "1"
class Other(enum.StrEnum):
    UNIT = "1"
print(Digit.ONE, Digit.ONE + "", int(Digit.ONE), float(Digit.ONE), Digit.FORMAT % 2, Digit.FIELD.format(3))
print(Plain.ONE == "1", Digit.ONE == Plain.ONE, Digit.ONE == Other.UNIT, Digit.ONE is Other.UNIT)
#> digit 1 1 1.0 <2> <3>
#> False False True False

from enum import StrEnum
class Role(StrEnum):
    LEADER = 1  # unsupported
#> stops in line 2

from enum import StrEnum
class Role(StrEnum):
    LEADER = auto()
method = Role.LEADER.capitalize  # unsupported
