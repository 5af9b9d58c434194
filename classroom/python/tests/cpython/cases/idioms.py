def f(a, b=2, *rest, last=0):
    return a, b, rest, last
print(f(1), f(1, 3), f(1, 3, 4, 5, last=6), f(*"abc"), f(b=1, a=2), attempt(lambda: f(1, rest=2)))
class Refused(Exception):
    def __init__(self, *args: int):
        super().__init__(*args)
print(Refused(1, 2).args, Refused().args)
#> (1, 2, (), 0) (1, 3, (), 0) (1, 3, (4, 5), 6) ('a', 'b', ('c',), 0) (2, 1, (), 0) TypeError
#> (1, 2) ()

class Kind(Enum):
    OK = 1
def name(reply, verbose=False):
    match reply:
        case "ok" | Kind.OK if verbose:
            return "very good"
        case "ok" | Kind.OK:
            match verbose:
                case None:
                    return "unknown"
            return "good"
        case True:
            return "true"
        case 1 | -2.5:
            return "number"
        case _:
            return "other"
print([name(reply) for reply in ["ok", Kind.OK, True, 1.0, -2.5, None]], name("ok", True), name("ok", None))
match print("once"):
    case 1:
        print("one")
    case None:
        print("none")
#> ['good', 'good', 'true', 'number', 'number', 'other'] very good unknown
#> once
#> none

match 1:
    case other:  # unsupported
        print(other)
#> 1

match 1, 2:
    case 1, 2:  # unsupported
        print("pair")
#> pair

from operator import attrgetter
Pair = namedtuple("Pair", "a b")
pair = Pair(1, 2)
print(pair._replace(b=3), pair, pair._replace() == pair, attempt(lambda: pair._replace(c=1)))
print(attrgetter("b", "a")(pair), max([pair, Pair(0, 5)], key=attrgetter("b")))
#> Pair(a=1, b=3) Pair(a=1, b=2) True ValueError
#> (2, 1) Pair(a=0, b=5)

from operator import attrgetter
getter = attrgetter("a.b")  # unsupported

state = {"a": 1}
state.update({"b": 2}, a=3, c=4)
state.update()
print(state)
#> {'a': 3, 'b': 2, 'c': 4}

import logging
log = logging.getLogger(__name__)
log.setLevel(logging.ERROR)
print(log.debug("%s", 1, exc_info=True), logging.WARNING)
#> None 30
