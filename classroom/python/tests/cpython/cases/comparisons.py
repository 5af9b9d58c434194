class Version:
    def __init__(self, n):
        self.n = n
    def __eq__(self, other):
        return self.n == other.n
    def __lt__(self, other):
        return self.n < other.n
Entry = namedtuple("Entry", "version value")
@dataclass(order=True)
class Record:
    version: Version
low, high = Version(1), Version(2)
print(Entry(low, 9) < Entry(high, 0), Entry(high, 0) > (low, 9), [low] < [high], [(low,)] > [(high,)], Record(low) < Record(high))
print(attempt(lambda: low <= high), attempt(lambda: (low,) >= (high,)), (low,) <= (Version(1),), attempt(lambda: {low}))
#> True True True False True
#> TypeError TypeError True TypeError

class A:
    def __eq__(self, other):
        return NotImplemented
    def __ne__(self, other):
        return NotImplemented
    def __lt__(self, other):
        return NotImplemented
a = A()
print(a != 1, a != a, a == a, a == A(), a != A(), attempt(lambda: a < a), NotImplemented, NotImplemented is False)
#> True False True False True TypeError NotImplemented False

class A:
    def __ne__(self, other):
        return False
print(A() == A(), A() != A())
#> False False

class A:
    def __lt__(self, other):
        return NotImplemented
    def __eq__(self, other):
        return NotImplemented
class B:
    def __gt__(self, other):
        return "reflected"
    def __eq__(self, other):
        pass
print(A() < B(), A() == B(), A() != B(), 1 < B())
#> reflected None True reflected

class Base:
    def __lt__(self, other):
        return "base"
class Derived(Base):
    def __gt__(self, other):
        return "derived"
print(Base() < Derived(), Derived() < Base())
#> derived base

@total_ordering
class Less:
    def __init__(self, n):
        self.n = n
    def __lt__(self, other):
        return self.n < other.n
@total_ordering
class AtLeast:
    def __init__(self, n):
        self.n = n
    def __eq__(self, other):
        return self.n == other.n
    def __ge__(self, other):
        return self.n >= other.n
for cls in Less, AtLeast:
    for n in 0, 1, 2:
        print(cls(n) < cls(1), cls(n) <= cls(1), cls(n) > cls(1), cls(n) >= cls(1))
#> True True False False
#> False False True True
#> False False True True
#> True True False False
#> False True False True
#> False False True True

class A:
    def __eq__(self, other):
        return True
a, b = A(), A()
a.x = a.y = b.y = b.x = 1
print([a] == [b])
#> True

print(({1}, 0) < ({1, 2}, 0), [{1}] < [{2}], [{1}] >= [{2}])
print(2**53 + 1 == 2.0**53, 2**53 + 1 > 2.0**53, 2**53 == 2.0**53, 2**62 < float("inf"))
print(range(0) == range(2, 2), range(1, 2) == range(1, 2, 5), range(3) == range(0, 3, 2), range(2) == [0, 1])
print(Counter(a for a in "a") == Counter({"a": 1, "b": 0}), Counter({"b": 0}) == {})
print(OrderedDict([(1, 1), (2, 2)]) == OrderedDict([(2, 2), (1, 1)]), OrderedDict([(1, 1), (2, 2)]) == {2: 2, 1: 1})
print(deque([1]) == [1], deque([1]) == deque([1]), deque([1]) < deque([2]), attempt(lambda: deque([1]) < [2]))
#> True False False
#> False True True True
#> True True False False
#> True False
#> False True
#> False True True TypeError

a = [1]
print(a is a, a is [1], 1 + 1 is 2, "a" is "b", None is False, 1 is 1.0)
#> True False True False False False

a = 999
print(a + 1 is 1000)  # unsupported
#> False

a = (1, [])
print(a is a)  # unsupported
#> True

class Node:
    def __lt__(self, other):  # unsupported
        return True
    def start(self): pass
