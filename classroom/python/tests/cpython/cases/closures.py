def tally(limit):
    acks = 0
    enough = lambda: acks >= limit
    while not enough():
        acks += 1
    return acks
print(tally(3))
#> 3

def rebind(n):
    early = lambda: (n, later, (lambda: n)())
    n, later = n + 1, "set"
    return early()
print(rebind(1))
#> (2, 'set', 2)

def in_loop():
    functions = []
    for i in range(3):
        functions.append(lambda: i)
    return [f() for f in functions]
print(in_loop())
#> [2, 2, 2]

def table(n):
    return [lambda: (i, j) for i in range(n) for j in range(i + 1)]
first, second = table(2), table(3)
print([f() for f in first], second[0](), [f() for f in [lambda: k for k in "ab"]])
#> [(1, 1), (1, 1), (1, 1)] (2, 2) ['b', 'b']

def shadowed(i):
    rows = [[lambda: i for i in range(n)] for n in (1, 2)]
    return i, [row[0]() for row in rows], any((lambda: x)() for x in [0, 1])
print(shadowed(7))
#> (7, [0, 1], True)
