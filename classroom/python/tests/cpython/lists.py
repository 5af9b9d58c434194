xs = [3, 1, 2]
ys = xs
ys += [5]
ys.append(4)
print(xs, ys is xs, xs == [3, 1, 2, 5, 4], xs[1:3], xs[-2], xs[::-1], xs[::2], xs[10:], xs[-100:2])
zs = xs + [0]
zs[0] = "a"
zs[1] += 10
print(zs, xs, len(zs), [0] * 3, 2 * [1, 2], [] + [], [[]] * 2)
xs.sort()
print(xs, sorted(xs, reverse=True), sorted(["bb", "a", "ccc"], key=len), sorted([(1, "b"), (1, "a"), (0, "c")]))
print(sorted([3, 1, 2, 1], key=lambda x: -x), max(["aa", "b"], key=len), min([(2, 1), (1, 9)]), max((3, None), (2, 1)))
xs.insert(1, 9)
xs.insert(-1, 8)
xs.remove(3)
print(xs, xs.pop(), xs.pop(0), xs, xs.index(8), xs.count(8), xs.copy() is xs)
xs.reverse()
xs.extend((7, 7))
xs.extend("ab")
del xs[0]
print(xs, 7 in xs, 7 not in xs, [1, [2, 3]] == [1, [2, 3]], [1, 2] < [1, 3], [1] < [1, 0], (1, 2) < (2,))
a, (b, c), [d] = 1, (2, 3), [4]
a, b = b, a
t = 1, "x", (2.5, None)
print(a, b, c, d, t, t[1], t + (3,), t[2][0], (), (1,), t.index("x"), len(t), (1, 2) * 2, tuple("ab"), t == (1, "x", (2.5, None)))
print([x * y for x in range(3) for y in (1, 10) if x != 1], [(x, y) for x, y in enumerate("ab", 1)], [[y for y in range(x)] for x in range(3)])
print(list(range(5)), list(range(2, 9, 3)), list(range(3, 0, -1)), len(range(0, 10, 3)), range(3), 4 in range(5), range(10)[3], list(zip([1, 2, 3], "ab")))
print(any([0, "", 3]), all([1, []]), any([]), all([]), any(x > 2 for x in [1, 2, 3]), all(x for x in (1, 0) if x))
print(list(reversed([1, 2])), list(map(lambda x: x + 1, [1, 2])), list(filter(None, [0, 1, 2])), list(filter(lambda x: x > 1, (1, 2, 3))))
nested = [1]
nested.append([2, nested[0]])
xs.clear()
print(nested, xs, nested[1][0])
spent = (x for x in [1, 2])
print(list(spent), bool(spent))
