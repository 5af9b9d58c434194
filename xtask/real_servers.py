"""Real servers beside the simulated ones: a hundred clients write at once, half of them to a node that has just been
cut off. How many writes are confirmed, and how many of these are lost afterwards? Prints what came of it as JSON.

`cargo xtask real redis` starts it. It needs Linux, and no root: the servers run in namespaces of their own, on a
network that only they see, and end with this script.
"""

import base64
import contextlib
import ctypes
import http.client
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNET = 0x40000000

# After this the others take a node for dead, in milliseconds: long enough for a busy machine.
GONE = 6000
PATIENCE = 12.0
WRITES = 100


def sh(line):
    subprocess.run(line, shell=True, check=True, stdout=subprocess.DEVNULL)


class Lab:
    """Nodes 1 to n at 10.9.0.1 and so on, all on one switch."""

    def __init__(self, nodes):
        self.dir = Path(tempfile.mkdtemp(prefix="quorate-real-"))
        self.servers = []
        sh("mount -t tmpfs tmpfs /run && mkdir /run/netns && ip link set lo up")
        sh("ip link add br0 type bridge && ip link set br0 up && ip addr add 10.9.0.254/24 dev br0")
        for n in range(1, nodes + 1):
            sh(f"ip netns add n{n} && ip link add v{n} type veth peer name eth0 netns n{n}")
            sh(f"ip link set v{n} master br0 up")
            inside = f"ip link set lo up; ip link set eth0 up; ip addr add {self.ip(n)}/24 dev eth0"
            sh(f"nsenter --net=/run/netns/n{n} sh -c '{inside}'")

    def ip(self, n):
        return f"10.9.0.{n}"

    def start(self, n, *command):
        log = open(self.dir / f"{n}.log", "ab")
        inside = ["nsenter", f"--net=/run/netns/n{n}", *map(str, command)]
        self.servers.append(subprocess.Popen(inside, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.dir))

    def cut(self, n):
        """Pulls the cable at the switch: packets vanish without a word."""
        sh(f"ip link set v{n} nomaster")

    def heal(self, n):
        sh(f"ip link set v{n} master br0")

    @contextlib.contextmanager
    def beside(self, n):
        """Sockets that are opened in here are on node n's side of the network."""
        with open("/proc/thread-self/ns/net") as home, open(f"/run/netns/n{n}") as there:
            if LIBC.setns(there.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), "setns")
            try:
                yield
            finally:
                LIBC.setns(home.fileno(), CLONE_NEWNET)

    def until(self, what, is_so, seconds=90):
        """Waits until it is so. A server that does not answer yet is no error."""
        end, last = time.monotonic() + seconds, None
        while time.monotonic() < end:
            try:
                if is_so():
                    return print(f"now {what}", file=sys.stderr)
            except Exception as error:
                last = error
            time.sleep(0.05)
        raise SystemExit(f"after {seconds} s it was still not so that {what} ({last!r}); logs are in {self.dir}")


class Redis:
    """Node 1 is the master, 2 and 3 are replicas, 4 to 6 the sentinels."""

    system, nodes = "redis-sentinel", 6

    def __init__(self, lab):
        self.lab = lab

    def version(self):
        return "Redis " + re.search("redis_version:(.*)", self.ask(1, "INFO", "server"))[1].strip()

    def begin(self):
        for n in range(1, 4):
            of = [] if n == 1 else ["--replicaof", self.lab.ip(1), 6379]
            self.lab.start(n, "redis-server", "--bind", self.lab.ip(n), "--protected-mode", "no", "--save", "", *of)
        for n in range(4, 7):
            config = self.lab.dir / f"sentinel-{n}.conf"
            config.write_text(
                f"bind {self.lab.ip(n)}\nprotected-mode no\nsentinel monitor m {self.lab.ip(1)} 6379 2\n"
                f"sentinel down-after-milliseconds m {GONE}\n"
            )
            self.lab.start(n, "redis-server", config, "--sentinel")
        self.lab.until("two replicas follow", lambda: self.ask(1, "INFO", "replication").count("state=online") == 2)
        knows = lambda n: "slaves=2,sentinels=3" in self.ask(n, "INFO", "sentinel", port=26379)
        self.lab.until("the sentinels know each other", lambda: all(knows(n) for n in (4, 5, 6)))

    def ask(self, n, *words, port=6379):
        """Redis's protocol: an array of strings there, one answer back."""
        with socket.create_connection((self.lab.ip(n), port), timeout=3) as link:
            words = [str(word).encode() for word in words]
            link.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
            answer = link.makefile("rb")
            line = answer.readline()
            kind, rest = line[:1], line[1:-2].decode()
            if kind == b"$":
                return None if rest == "-1" else answer.read(int(rest)).decode()
            if kind != b"+":
                raise RuntimeError(rest or "closed")
            return rest

    def write(self, n, key, value):
        self.ask(n, "SET", key, value)

    def read(self, n, key):
        return self.ask(n, "GET", key)


class Etcd:
    """Three nodes; node 1 leads."""

    system, nodes = "etcd", 3

    def __init__(self, lab):
        self.lab = lab

    def version(self):
        with self.lab.beside(1):
            link = http.client.HTTPConnection(self.lab.ip(1), 2379, timeout=3)
            link.request("GET", "/version")
            return "etcd " + json.loads(link.getresponse().read())["etcdserver"]

    def begin(self):
        everybody = range(1, self.nodes + 1)
        cluster = ",".join(f"n{n}=http://{self.lab.ip(n)}:2380" for n in everybody)
        for n in everybody:
            client, peer = (f"http://{self.lab.ip(n)}:{port}" for port in (2379, 2380))
            self.lab.start(
                n, "etcd", "--name", f"n{n}", "--data-dir", self.lab.dir / f"etcd-{n}", "--initial-cluster", cluster,
                "--initial-advertise-peer-urls", peer, "--listen-peer-urls", peer,
                "--listen-client-urls", client, "--advertise-client-urls", client,
                "--election-timeout", GONE, "--heartbeat-interval", GONE // 10,
            )  # fmt: skip

        def node_1_leads():
            status = self.ask(1, "maintenance/status", {})
            me, leader = status["header"]["member_id"], status["leader"]
            for n in everybody:
                if leader != me and self.ask(n, "maintenance/status", {})["header"]["member_id"] == leader:
                    self.ask(n, "maintenance/transfer-leadership", {"targetID": me})
            return leader == me

        self.lab.until("node 1 leads", node_1_leads)

    def ask(self, n, path, body):
        with self.lab.beside(n):
            link = http.client.HTTPConnection(self.lab.ip(n), 2379, timeout=PATIENCE)
            link.request("POST", f"/v3/{path}", json.dumps(body))
            answer = json.loads(link.getresponse().read())
        if "error" in answer:
            raise RuntimeError(answer["error"])
        return answer

    def write(self, n, key, value):
        coded = [base64.b64encode(str(text).encode()).decode() for text in (key, value)]
        self.ask(n, "kv/put", {"key": coded[0], "value": coded[1]})

    def read(self, n, key):
        found = self.ask(n, "kv/range", {"key": base64.b64encode(key.encode()).decode()}).get("kvs")
        return base64.b64decode(found[0]["value"]).decode() if found else None


def count(lab, servers):
    """Half of the clients write while all is well, the others when node 1 is cut off. Then it comes back."""
    confirmed = set()

    def client(i):
        with contextlib.suppress(Exception), lab.beside(1):
            servers.write(1, f"k{i}", i)
            confirmed.add(i)

    def write_all(some):
        threads = [threading.Thread(target=client, args=(i,), daemon=True) for i in some]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(PATIENCE + 3)

    write_all(range(WRITES // 2))
    time.sleep(1)
    lab.cut(1)
    write_all(range(WRITES // 2, WRITES))

    def others_take_writes():
        for n in (2, 3):
            with contextlib.suppress(Exception), lab.beside(n):
                servers.write(n, "last", 1)
                return n

    lab.until("the others take writes without node 1", others_take_writes)
    lab.heal(1)

    def read(n, key):
        with lab.beside(n):
            return servers.read(n, key)

    lab.until("node 1 has what they wrote", lambda: read(1, "last") == "1")
    there = others_take_writes()
    lost = [i for i in confirmed if read(there, f"k{i}") != str(i)]
    return {"writes": WRITES, "confirmed": len(confirmed), "lost": len(lost)}


def main():
    kinds = {"redis": Redis, "etcd": Etcd}
    kind = kinds[sys.argv[1]]
    if os.environ.get("QUORATE_REAL") != "inside":
        os.environ["QUORATE_REAL"] = "inside"
        own = "--user --map-root-user --net --mount --pid --fork --kill-child --mount-proc".split()
        os.execvp("unshare", ["unshare", *own, sys.executable, *sys.argv])
    lab = Lab(kind.nodes)
    servers = kind(lab)
    servers.begin()
    with lab.beside(1):
        version = servers.version()
    came = count(lab, servers)
    print(json.dumps({"system": kind.system, "with": version, "on": time.strftime("%Y-%m-%d"), **came}))


if __name__ == "__main__":
    main()
