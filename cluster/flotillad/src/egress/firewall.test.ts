import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, test } from "node:test";
import { closeFirewall, openFirewall } from "./firewall.ts";

const LINK = { name: "flt-0a1b2c3d", nodeSubnet: "172.30.7.0/24" };
const TOOLS = ["sh", "grep", "sed", "cat", "iptables", "iptables-save"];

/** Runs a script in a new network namespace, whose firewall is empty. */
function inNamespace(script: string): string {
  const { stdout, stderr, status } = spawnSync("unshare", ["--net", "--mount", "sh", "-eu"], {
    input: script,
    encoding: "utf8",
  });
  assert.equal(status, 0, stderr);
  return stdout;
}

const canRun =
  process.getuid?.() === 0 && inNamespace("command -v nft && command -v iptables || true") !== "";
const skip = canRun ? false : "needs root, nft and iptables";
const DOCKER = "iptables -P FORWARD DROP; iptables -A FORWARD -i docker0 -j ACCEPT";
const LIST = "iptables -S; nft list ruleset 2>/dev/null | sed 's/ counter packets.*bytes [0-9]*//'";

describe("the host's firewall", { skip }, () => {
  for (const [name, before] of Object.entries({
    "without any rules": "true",
    "with Docker's rules": DOCKER,
  })) {
    test(`${name}: closing restores the original rules`, () => {
      // Opening must be idempotent: a start after a crash opens twice.
      const script = [
        before,
        LIST,
        "echo ===",
        openFirewall(LINK),
        openFirewall(LINK),
        LIST,
        "echo ===",
        closeFirewall(LINK),
        LIST,
      ];
      const [was, open, after] = inNamespace(script.join("\n")).split("===\n");
      assert.match(open!, /ip saddr 172\.30\.7\.0\/24 oifname != "flt-0a1b2c3d" masquerade/);
      assert.equal(
        /-A FORWARD -i flt-0a1b2c3d -j ACCEPT/.test(open!),
        before === DOCKER,
        "only a chain that drops packets needs a rule",
      );
      assert.equal(after, was);
    });
  }

  test("IPv6 has its own rules, which are removed too", () => {
    const six = { ...LINK, nodeSubnet: "fd00:172:30:7::/64", podSubnet: "fd00:10:244::/56" };
    const before = DOCKER.replaceAll("iptables", "ip6tables");
    const list = `ip6tables -S; ${LIST}`;
    const script = [
      before,
      list,
      "echo ===",
      openFirewall(LINK),
      openFirewall(six),
      list,
      "echo ===",
      closeFirewall(LINK),
      closeFirewall(six),
      list,
    ];
    const [was, open, after] = inNamespace(script.join("\n")).split("===\n");
    for (const source of [six.nodeSubnet, six.podSubnet]) {
      assert.ok(open!.includes(`ip6 saddr ${source} oifname != "flt-0a1b2c3d" masquerade`));
    }
    assert.match(open!, /-A FORWARD -i flt-0a1b2c3d -j ACCEPT/);
    assert.equal(after, was);
  });

  for (const { family, inside, outside, bits, sysctl } of [
    {
      family: "IPv4",
      inside: "172.30.7.",
      outside: "192.0.2.",
      bits: 24,
      sysctl: "ipv4/ip_forward",
    },
    {
      family: "IPv6",
      inside: "fd00:7::",
      outside: "2001:db8::",
      bits: 64,
      sysctl: "ipv6/conf/all/forwarding",
    },
  ]) {
    test(`${family}: a node reaches a network that has no route back to it`, () => {
      // Nothing listens there, so a refusal is the other host's reply.
      const reply = inNamespace(`
mount -t tmpfs none /run
network() { # INTERFACE PREFIX
  ip netns add $1; ip link add $1 up type veth peer name eth0 netns $1; ip -n $1 link set eth0 up
  ip address add "$2"1/${bits} dev $1 nodad; ip -n $1 address add "$2"2/${bits} dev eth0 nodad
}
network ${LINK.name} ${inside}; network vpn ${outside}
ip -n ${LINK.name} route add default via ${inside}1
echo 1 >/proc/sys/net/${sysctl}
${DOCKER}
${openFirewall({ ...LINK, nodeSubnet: `${inside}0/${bits}` })}
LC_ALL=C nsenter --net=/run/netns/${LINK.name} timeout 30 bash -c ': >/dev/tcp/${outside}2/80' 2>&1 || true`);

      assert.match(reply, /Connection refused/);
    });
  }

  test("iptables alone is enough", () => {
    const dir = mkdtempSync(join(tmpdir(), "flotilla-tools-"));
    try {
      for (const tool of TOOLS) {
        symlinkSync(inNamespace(`command -v ${tool}`).trim(), join(dir, tool));
      }
      const script = [
        `PATH=${dir}`,
        DOCKER,
        openFirewall(LINK),
        "iptables-save",
        "echo ===",
        closeFirewall(LINK),
        "iptables-save",
      ];
      const [open, after] = inNamespace(script.join("\n")).split("===\n");
      assert.match(open!, /-A POSTROUTING -s 172\.30\.7\.0\/24 ! -o flt-0a1b2c3d -j MASQUERADE/);
      assert.match(open!, /-A FORWARD ! -i flt-\+ -o flt-0a1b2c3d .*-j DROP/);
      assert.doesNotMatch(after!, /flt-/);
    } finally {
      rmSync(dir, { recursive: true });
    }
  });

  test("fails with a clear error if neither tool is installed", () => {
    const { stderr, status } = spawnSync("/bin/sh", ["-eu"], {
      input: openFirewall(LINK),
      encoding: "utf8",
      env: { PATH: "/nowhere" },
    });
    assert.notEqual(status, 0);
    assert.match(stderr, /neither nft nor iptables is installed/);
  });
});
