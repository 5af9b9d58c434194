class Version:
    def __init__(self, n):
        self.n = n
    def __str__(self):
        return f"v{self.n}"
    def __repr__(self):
        return f"<{self.n}>"
v = Version(1)
print(v, str(v), repr(v), f"{v} {v!r}", "%s %r" % (v, v), "{}".format(v), [v, (Version(22), 3)], {1: v})
#> v1 v1 <1> v1 <1> v1 <1> v1 [<1>, (<22>, 3)] {1: <1>}

class Base:
    def __repr__(self):
        return "base"
class Derived(Base):
    pass
@dataclass
class Holder:
    item: Base
print(Derived(), Holder(Derived()))
#> base Holder(item=base)

class Role(Enum):
    A = 1
    def __str__(self):
        return self.name.lower()
class Refused(Exception):
    def __repr__(self):
        return "refused"
print(Role.A, f"{Role.A:>3}", Refused("why"), [Refused("why")])
#> a   a why [refused]

class Broken:
    def __str__(self):
        return 1
print(attempt(lambda: str(Broken())))
#> TypeError
