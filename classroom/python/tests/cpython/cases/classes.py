class Base:
    def __init__(self):
        self.log = ["base"]
    def store(self, item, times=1):
        self.log += [item] * times
    @staticmethod
    def name():
        return "base"
class Node(Base):
    def __init__(self):
        Base.__init__(self)
    def store(self, item):
        Base.store(self, item + 1, times=2)
    @staticmethod
    def name():
        return "node"
    def start(self):
        self.store(1)
        Node.store(self, 5)
        print(self.log, Base.name(), Node.name())
#> ['base', 2, 2, 6, 6] base node

class Base:
    LIMIT = 1
    SHARED = 3
class Node(Base):
    LIMIT = 2
    def start(self):
        print(Base.SHARED, Node.LIMIT)
        print(Base.LIMIT)  # unsupported
#> 3 2
#> 1

class Base:
    def store(self): pass
class Node(Base):
    def store(self): pass
    def start(self):
        node = self
        Base.store(node)  # unsupported

class Node(dict):  # unsupported
    def start(self): pass

class Node:
    def start(self):
        Node()  # unsupported

class Node:
    def vote(self):
        return "method"
    @property
    def action(self):
        return lambda: "property"
    def start(self):
        method = self.vote
        self.vote = None
        print(attempt(lambda: self.vote()), method(), self.action())
        self.vote = method
        print(self.vote())
        self.action = 1
#> TypeError method property
#> method
#> stops in line 13

class A:
    def f(self):
        return "method"
    @property
    def size(self):
        return 1
a = A()
a.f = lambda: "attribute"
print(a.f(), A.f(a), attempt(lambda: a.count), hasattr(a, "index"))
a.size = 2
#> attribute method AttributeError False
#> stops in line 10

class A:
    @property
    def size(self):
        return 1
size = A.size  # unsupported

LIMIT = 1
class Base:
    LIMIT = LIMIT + 1
class Derived(Base):
    COPY = LIMIT
print(Base.LIMIT, Derived.COPY)
#> 2 1

class Base:
    count = 0
class Derived(Base):
    pass
Derived.count += 1  # unsupported

class Base:
    def size(self):
        return 1
class Derived(Base):  # unsupported
    size = 2

class A:
    f = lambda self: 1  # unsupported

class A:
    def f(self): pass
    g = f  # unsupported

class A:
    __hash__ = None  # unsupported

class A:
    @classmethod
    @property  # unsupported
    def f(cls): pass

class A:
    def __init__(self):
        return print("called")  # unsupported

class A:
    def __init__(self):
        super().__init__(1)  # unsupported

class A:
    def f(self):
        return "a"
class B(A):
    def f(self):
        return super(B, self).f() + "b"
print(B().f())
#> ab

class A:
    def f(self): pass
class B(A):
    def f(self): pass
class C(B):
    def f(self):
        super(B, self).f()  # unsupported

class A:
    @classmethod
    def make(cls):
        return cls()
class B(A):
    @classmethod
    def make(cls):
        return super().make()  # unsupported

class A:
    def f(self):
        return super().__eq__(1)  # unsupported

class A:
    def __init__(self):
        self.__secret = 1
    def get(self):
        return self.__secret
print(A().get())
#> 1

class A:
    def __init__(self):
        self.__secret = 1
class B(A):
    def get(self):
        return self.__secret  # unsupported

print(type(None) is None, type(None) == type(None), isinstance(None, type(None)), isinstance(1, (str, type(None))))
print(isinstance([], deque), isinstance(deque(), list), isinstance({}, OrderedDict), isinstance(OrderedDict(), dict))
print(attempt(lambda: getattr(1, 2)), hasattr(None, "anything"))
#> False True True False
#> False False False True
#> TypeError False

print(type(len))  # unsupported
#> <class 'builtin_function_or_method'>

print(isinstance(zip(), zip))  # unsupported
#> True

print(isinstance(int, type), isinstance(len, type))
#> True False

print(List[int] is None)
print(list[int]())  # unsupported
#> False
#> []

print(hasattr([], "__len__"))  # unsupported
#> True

print(hasattr({}, "popitem"))  # unsupported
#> True

class Role(Enum):
    A = 1
print(getattr(Role.A, "na" + "me", None))  # unsupported
#> A
