"""Counts the acknowledged writes that a real cluster loses in a network partition.

A hundred clients write to node 1: half of them before it is partitioned from the other nodes, and half after.
Once the partition has healed, every acknowledged write is read back. The result is printed as one line of JSON.

Run it with `cargo xtask real-servers redis`. It needs Linux but not root: the servers run in their own namespaces,
on a private network, and exit with this script.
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

# How long a node may be silent before its peers consider it failed. Generous, to suit a busy machine.
FAILURE_TIMEOUT_MS = 6000
REQUEST_TIMEOUT_S = 12.0
WRITES = 100


def sh(command):
    subprocess.run(command, shell=True, check=True, stdout=subprocess.DEVNULL)


class Network:
    """Nodes numbered from 1, each in its own network namespace, all connected to one bridge."""

    def __init__(self, node_count):
        self.dir = Path(tempfile.mkdtemp(prefix="quorate-real-"))
        self.processes = []
        sh("mount -t tmpfs tmpfs /run && mkdir /run/netns && ip link set lo up")
        sh("ip link add br0 type bridge && ip link set br0 up && ip addr add 10.9.0.254/24 dev br0")
        for node in range(1, node_count + 1):
            sh(f"ip netns add n{node} && ip link add v{node} type veth peer name eth0 netns n{node}")
            sh(f"ip link set v{node} master br0 up")
            configure = f"ip link set lo up; ip link set eth0 up; ip addr add {self.ip(node)}/24 dev eth0"
            sh(f"nsenter --net=/run/netns/n{node} sh -c '{configure}'")

    def ip(self, node):
        return f"10.9.0.{node}"

    def spawn(self, node, *command):
        log = open(self.dir / f"{node}.log", "ab")
        args = ["nsenter", f"--net=/run/netns/n{node}", *map(str, command)]
        self.processes.append(subprocess.Popen(args, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.dir))

    def partition(self, node):
        """Detaches the node from the bridge, so that its packets are silently dropped."""
        sh(f"ip link set v{node} nomaster")

    def heal(self, node):
        sh(f"ip link set v{node} master br0")

    @contextlib.contextmanager
    def namespace_of(self, node):
        """Sockets opened in this context are on the node's side of any partition."""
        with open("/proc/thread-self/ns/net") as original, open(f"/run/netns/n{node}") as target:
            if LIBC.setns(target.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), "setns")
            try:
                yield
            finally:
                LIBC.setns(original.fileno(), CLONE_NEWNET)

    def wait_until(self, description, condition, timeout_s=90):
        """Polls the condition. Exceptions count as false, since a server may still be starting."""
        deadline, last_error = time.monotonic() + timeout_s, None
        while time.monotonic() < deadline:
            try:
                if condition():
                    print(description, file=sys.stderr)
                    return
            except Exception as error:
                last_error = error
            time.sleep(0.05)
        raise SystemExit(f"timed out waiting until {description} ({last_error!r}); logs are in {self.dir}")


class Redis:
    """Node 1 is the master, nodes 2 and 3 are replicas, and nodes 4 to 6 are sentinels."""

    system, node_count = "redis-sentinel", 6

    def __init__(self, network):
        self.network = network

    def version(self):
        return "Redis " + re.search("redis_version:(.*)", self.request(1, "INFO", "server"))[1].strip()

    def start(self):
        network, sentinels = self.network, (4, 5, 6)
        for node in (1, 2, 3):
            role = [] if node == 1 else ["--replicaof", network.ip(1), 6379]
            network.spawn(node, "redis-server", "--bind", network.ip(node), "--protected-mode", "no", "--save", "", *role)
        for node in sentinels:
            config = network.dir / f"sentinel-{node}.conf"
            config.write_text(
                f"bind {network.ip(node)}\nprotected-mode no\nsentinel monitor m {network.ip(1)} 6379 2\n"
                f"sentinel down-after-milliseconds m {FAILURE_TIMEOUT_MS}\n"
            )
            network.spawn(node, "redis-server", config, "--sentinel")

        def replicas_are_online():
            return self.request(1, "INFO", "replication").count("state=online") == 2

        def sentinels_are_connected():
            return all("slaves=2,sentinels=3" in self.request(node, "INFO", "sentinel", port=26379) for node in sentinels)

        network.wait_until("both replicas are online", replicas_are_online)
        network.wait_until("the sentinels have discovered each other", sentinels_are_connected)

    def request(self, node, *command, port=6379):
        """Sends one RESP command and returns its reply, which must be a simple or bulk string."""
        with socket.create_connection((self.network.ip(node), port), timeout=3) as connection:
            args = [str(arg).encode() for arg in command]
            connection.sendall(b"*%d\r\n" % len(args) + b"".join(b"$%d\r\n%s\r\n" % (len(arg), arg) for arg in args))
            reply = connection.makefile("rb")
            line = reply.readline()
            kind, rest = line[:1], line[1:-2].decode()
            if kind == b"$":
                return None if rest == "-1" else reply.read(int(rest)).decode()
            if kind != b"+":
                raise RuntimeError(rest or "connection closed")
            return rest

    def write(self, node, key, value):
        self.request(node, "SET", key, value)

    def read(self, node, key):
        return self.request(node, "GET", key)


class Etcd:
    """Three nodes, with node 1 as the leader."""

    system, node_count = "etcd", 3

    def __init__(self, network):
        self.network = network

    def version(self):
        with self.network.namespace_of(1):
            connection = http.client.HTTPConnection(self.network.ip(1), 2379, timeout=3)
            connection.request("GET", "/version")
            return "etcd " + json.loads(connection.getresponse().read())["etcdserver"]

    def start(self):
        network, nodes = self.network, range(1, self.node_count + 1)
        cluster = ",".join(f"n{node}=http://{network.ip(node)}:2380" for node in nodes)
        for node in nodes:
            client_url, peer_url = (f"http://{network.ip(node)}:{port}" for port in (2379, 2380))
            network.spawn(
                node, "etcd", "--name", f"n{node}", "--data-dir", network.dir / f"etcd-{node}",
                "--initial-cluster", cluster,
                "--initial-advertise-peer-urls", peer_url, "--listen-peer-urls", peer_url,
                "--listen-client-urls", client_url, "--advertise-client-urls", client_url,
                "--election-timeout", FAILURE_TIMEOUT_MS, "--heartbeat-interval", FAILURE_TIMEOUT_MS // 10,
            )  # fmt: skip

        def transfer_leadership_to_node_1():
            status = self.request(1, "maintenance/status", {})
            target, leader = status["header"]["member_id"], status["leader"]
            for node in nodes:
                if leader != target and self.request(node, "maintenance/status", {})["header"]["member_id"] == leader:
                    self.request(node, "maintenance/transfer-leadership", {"targetID": target})
            return leader == target

        network.wait_until("node 1 is the leader", transfer_leadership_to_node_1)

    def request(self, node, path, body):
        with self.network.namespace_of(node):
            connection = http.client.HTTPConnection(self.network.ip(node), 2379, timeout=REQUEST_TIMEOUT_S)
            connection.request("POST", f"/v3/{path}", json.dumps(body))
            response = json.loads(connection.getresponse().read())
        if "error" in response:
            raise RuntimeError(response["error"])
        return response

    def write(self, node, key, value):
        self.request(node, "kv/put", {"key": to_base64(key), "value": to_base64(value)})

    def read(self, node, key):
        entries = self.request(node, "kv/range", {"key": to_base64(key)}).get("kvs")
        return base64.b64decode(entries[0]["value"]).decode() if entries else None


def to_base64(value):
    return base64.b64encode(str(value).encode()).decode()


def count_lost_writes(network, cluster):
    acknowledged = set()

    def client(index):
        with contextlib.suppress(Exception), network.namespace_of(1):
            cluster.write(1, f"k{index}", index)
            acknowledged.add(index)

    def write_concurrently(indices):
        threads = [threading.Thread(target=client, args=(index,), daemon=True) for index in indices]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(REQUEST_TIMEOUT_S + 3)

    def write_to_majority():
        """Returns the node that accepted the write, if any."""
        for node in (2, 3):
            with contextlib.suppress(Exception), network.namespace_of(node):
                cluster.write(node, "last", 1)
                return node

    def read(node, key):
        with network.namespace_of(node):
            return cluster.read(node, key)

    write_concurrently(range(WRITES // 2))
    time.sleep(1)
    network.partition(1)
    write_concurrently(range(WRITES // 2, WRITES))
    network.wait_until("the majority accepts writes without node 1", write_to_majority)
    network.heal(1)
    network.wait_until("node 1 has caught up", lambda: read(1, "last") == "1")
    writable_node = write_to_majority()
    lost = [index for index in acknowledged if read(writable_node, f"k{index}") != str(index)]
    return {"writes": WRITES, "confirmed": len(acknowledged), "lost": len(lost)}


def main():
    cluster_type = {"redis": Redis, "etcd": Etcd}[sys.argv[1]]
    if "QUORATE_UNSHARED" not in os.environ:
        os.environ["QUORATE_UNSHARED"] = "1"
        flags = "--user --map-root-user --net --mount --pid --fork --kill-child --mount-proc".split()
        os.execvp("unshare", ["unshare", *flags, sys.executable, *sys.argv])
    network = Network(cluster_type.node_count)
    cluster = cluster_type(network)
    cluster.start()
    with network.namespace_of(1):
        version = cluster.version()
    counts = count_lost_writes(network, cluster)
    print(json.dumps({"system": cluster_type.system, "setup": version, "date": time.strftime("%Y-%m-%d"), **counts}))


if __name__ == "__main__":
    main()
