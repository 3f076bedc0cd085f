import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { type TestContext, test } from "node:test";

const TEST_HOST = join(import.meta.dirname, "testing/test-host.ts");
const inside = ({ pid }: ChildProcess): string[] => [`--net=/proc/${pid}/ns/net`];

/** Whether the kernel supports VXLAN. */
function hasVxlan(): boolean {
  try {
    execFileSync(
      "unshare",
      ["--net", "ip", "link", "add", "x", "type", "vxlan", "id", "1", "dstport", "8472"],
      { stdio: "ignore" },
    );
    return true;
  } catch {
    return false;
  }
}

const isRoot = process.getuid?.() === 0;

/**
 * Puts the second host behind NAT: it sends from a translated address, and its real address is
 * unreachable.
 */
const NAT = `ip address add 10.62.0.77/24 dev eth0 && nft -f - <<END
table ip nat {
  chain out { type nat hook postrouting priority 100; udp dport 8472 snat to 10.62.0.77:4000-5000; }
  chain in { type filter hook prerouting priority -400; ip daddr 10.62.0.2 udp dport 8472 drop; }
}
END`;

/** Fake hosts: network namespaces that are deleted after the test. */
class TestHosts {
  private readonly children: ChildProcess[] = [];
  private readonly hosts: ChildProcess[] = [];

  constructor(t: TestContext) {
    t.after(() => {
      for (const child of this.children) child.kill("SIGKILL");
    });
  }

  async add(): Promise<void> {
    this.hosts.push(
      await this.start(
        "unshare",
        "--net",
        "sh",
        "-c",
        "ip link set lo up; echo ready; exec sleep infinity",
      ),
    );
  }

  /** Runs a command on a host. Hosts are numbered from 1. */
  on(host: number, script: string): string {
    return execFileSync("nsenter", [...inside(this.hosts[host - 1]!), "sh", "-c", script], {
      encoding: "utf8",
    });
  }

  /**
   * Sends three small and three large packets, and expects a reply to each. This can be slow under
   * load.
   */
  assertReaches(host: number, address: string): void {
    for (const size of [56, 56, 56, 1400, 1400, 1400]) {
      assert.match(
        this.on(host, `busybox ping -c 1 -W 180 -s ${size} ${address}`),
        / 0% packet loss/,
      );
    }
  }

  /**
   * Connects two hosts with a veth pair.
   * @param device its name on the first host; on the other it is eth0
   */
  connect(host: number, device: string, other: number): void {
    this.on(
      host,
      `ip link add ${device} type veth peer name eth0 netns ${this.hosts[other - 1]!.pid} && ip link set ${device} up`,
    );
    this.on(other, "ip link set eth0 up");
  }

  async startOverlay(host: number, addresses: readonly string[], backend: string): Promise<void> {
    const command = [process.execPath, TEST_HOST, `${host}`, addresses.join(","), backend];
    await this.start("nsenter", ...inside(this.hosts[host - 1]!), ...command);
  }

  private async start(command: string, ...args: string[]): Promise<ChildProcess> {
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
    this.children.push(child);
    const [first] = await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
    assert.match(String(first), /ready/);
    return child;
  }
}

for (const [first, second, nat] of [
  ["process", "process"],
  ["kernel", "process"],
  ["encrypted", "encrypted"],
  ["encrypted", "encrypted", "NAT"],
] as const) {
  const skip = isRoot
    ? first === "kernel" && !hasVxlan() && "this kernel has no VXLAN"
    : "needs root";
  test(`hosts interoperate: ${[first, second, nat ?? []].flat().join(" and ")}`, {
    skip,
  }, async (t) => {
    const hosts = new TestHosts(t);
    await hosts.add();
    await hosts.add();
    hosts.connect(1, "eth0", 2);
    for (const host of [1, 2]) hosts.on(host, `ip address add 10.62.0.${host}/24 dev eth0`);
    if (nat) hosts.on(2, NAT);
    for (const [i, backend] of [first, second].entries()) {
      await hosts.startOverlay(i + 1, ["10.62.0.1", "10.62.0.2"], backend);
    }
    hosts.assertReaches(1, "10.244.2.0");
  });
}

test("two hosts that only reach a third one use it as a forwarder", {
  skip: !isRoot && "needs root",
}, async (t) => {
  const hosts = new TestHosts(t);
  for (let i = 0; i < 3; i++) await hosts.add();
  hosts.on(1, "ip address add 10.62.0.1/32 dev lo");
  for (const host of [2, 3]) {
    hosts.connect(1, `to${host}`, host);
    hosts.on(1, `ip route add 10.62.${host}.2 dev to${host}`);
    hosts.on(host, `ip address add 10.62.${host}.2/32 dev eth0 && ip route add 10.62.0.1 dev eth0`);
  }
  for (const host of [1, 2, 3]) {
    await hosts.startOverlay(host, ["10.62.0.1", "10.244.2.0", "10.244.3.0"], "encrypted");
  }
  assert.match(
    hosts.on(2, "busybox ping -c 1 -W 2 10.62.3.2 2>&1 || true"),
    /100% packet loss|unreachable/,
    "there is no direct route",
  );
  hosts.assertReaches(2, "10.244.3.0");
});
