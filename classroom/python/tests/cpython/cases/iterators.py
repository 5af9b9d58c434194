replies = (n for n in [1, 3, 2])
newest = max(n for n in replies)
print([n for n in replies if n == newest][0])
#> stops in line 3

for read in list, tuple, set, sorted, sum, max, deque, Counter, [].extend, set().update:
    for items in (n for n in [1, 2]), map(abs, [1, 2]), iter([1, 2]), reversed([1, 2]):
        read(items)
        assert not list(items)
pairs, words = zip("ab", "cd"), (word for word in "ab")
print(dict(pairs), dict(pairs), "".join(words), len("".join(words)))
#> {'a': 'c', 'b': 'd'} {} ab 0

numbers = (n for n in range(9))
print(2 in numbers, 2 in iter(numbers), list(numbers))
numbers = filter(None, range(9))
for n in numbers:
    break
print(any(n > 2 for n in numbers), next(iter(numbers)), [*numbers], [*numbers])
pair = map(abs, [1, 2])
a, b = pair
print(a, b, list(pair))
#> True False []
#> True 4 [5, 6, 7, 8] []
#> 1 2 []

numbers = iter([1, 2, 3])
print(next(map(abs, numbers)))
print(next(numbers))  # unsupported
#> 1
#> 2

ids = count(5)
print(next(ids), next(ids), list(islice(ids, 2)), next(ids), list(islice(count(step=-2), 1, 3)))
print(next(n for n in count() if n * n > 50), 7 in count())
#> 5 6 [7, 8] 9 [-2, -4]
#> 8 True

letters = iter("abcdef")
print(list(islice(letters, 2)), list(islice(islice(letters, 3), 1, None)), list(letters))
print(list(islice([1, 2], 5)), list(islice({1: 2}, 0)), attempt(lambda: islice([], -1)))
#> ['a', 'b'] ['d', 'e'] ['f']
#> [1, 2] [] ValueError

print(list(zip(count(), "ab")))  # unsupported
#> [(0, 'a'), (1, 'b')]

squares = (n * n for n in count())  # unsupported

print(list(islice("abc", 0, 3, 2)))  # unsupported
#> ['a', 'c']
