def outer(n):
    def add(x, by=n * 2, seen=[]):
        seen.append(x)
        return x + by, len(seen)
    n = 100
    return add(1), add(1, by=0)
def twice(n):
    def middle():
        def inner(k=n):
            return k
        return inner() + (lambda j=n: j)()
    return middle()
print(outer(1), outer(2), twice(4), [f() for f in [lambda i=i: i for i in range(3)]], (lambda a, b=-1.5: a + b)(1))
#> ((3, 1), (1, 2)) ((5, 1), (1, 2)) 8 [0, 1, 2] -0.5

def f(a, *, b=1):
    return a + b
print(f(1, b=2), attempt(lambda: f(1, 2)))
#> 3 TypeError

def f(a, b): pass
f(a=1, 2)
#> stops in line 2

print(dict(a=1, a=2))
#> stops in line 1

print(007)
#> stops in line 1

print(1__0)
#> stops in line 1

print(00, 0.5, 01.5, 1_000)
#> 0 0.5 1.5 1000

print(+True, attempt(lambda: +"a"), +-2.5, [*[1] + [2]], *[] or [3])
#> 1 TypeError -2.5 [1, 2] 3

items = [1, 2, 3]
del items[0], items[0]
print(items, any(*[[1]]), [i for i, _ in enumerate(*["ab"])], attempt(lambda: any([], by=1)))
#> [3] True [0, 1] TypeError

def todo(): ...
print(todo())
#> None

value = ...  # unsupported

if __name__ != "__main__":
    print("imported")
if __name__ == "__main__":
    print("script")
#> imported

def f(): pass  # unsupported
f = 1

max = max(1, 2)  # unsupported

def f():
    nonlocal x
    x = 1
#> stops in line 2

def f():
    error = None
    for _ in range(1):
        try:
            {}[1]
        except KeyError as error:
            break
    return error
f()
#> stops in line 8

def again():
    raise  # unsupported

raise ValueError from print("cause")  # unsupported
#> cause
#> stops in line 1

for message in "why", 3, (1, 2):
    try:
        assert False, message
    except AssertionError as error:
        print(str(error), error.args, repr(error))
try:
    assert False
except AssertionError as error:
    print([str(error)], error.args, repr(error))
#> why ('why',) AssertionError('why')
#> 3 (3,) AssertionError(3)
#> (1, 2) ((1, 2),) AssertionError((1, 2))
#> [''] () AssertionError()

for action in lambda: {}["k"], lambda: {}.pop((1, 2)), lambda: set().remove(3):
    try:
        action()
    except KeyError as error:
        print(error, error.args, repr(error))
print(KeyError("k"))
#> 'k' ('k',) KeyError('k')
#> (1, 2) ((1, 2),) KeyError((1, 2))
#> 3 (3,) KeyError(3)
#> 'k'

try:
    1 / 0
except ZeroDivisionError as error:
    print(error.args)  # unsupported
#> ('division by zero',)

class Stale(Exception):
    def __init__(self, term, node=0):
        self.node = node
print(Stale(1, node=2).args, attempt(lambda: ValueError(x=1)))
#> (1,) TypeError

def depth(n):
    return n and max([n - 1], key=depth)  # unsupported
depth(9)

print(attempt(lambda: next(iter([1]), {}[0])), attempt(lambda: next((x for x in [1]), {}[0])))
print(attempt(lambda: next([1])), attempt(lambda: next([x for x in [1]])), attempt(lambda: next({1: 2}.keys())))
rest = (x for x in [1, 2])
print(next(rest), next(rest), next(rest, None), next(reversed([1, 2])), next(zip("a", "b")), next(enumerate("a")))
#> KeyError KeyError
#> TypeError TypeError TypeError
#> 1 2 None 2 ('a', 'b') (0, 'a')

items = []
it = iter(items)
print(next(it, None))
items += [1, 2]
print(next(it, None))
#> None
#> None

def change(items, action):
    for item in items:
        action(items, item)
    return "done"
print(attempt(lambda: change({1: 1, 2: 2}, lambda d, k: d.pop(k))), attempt(lambda: change({1}, lambda s, k: s.add(2))))
print(attempt(lambda: change(deque([1, 2]), lambda q, k: q.pop())), change({1: 1}, lambda d, k: d.update({k: 2})))
#> RuntimeError RuntimeError
#> RuntimeError done
