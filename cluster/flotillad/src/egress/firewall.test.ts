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
  const { stdout, stderr, status } = spawnSync("unshare", ["--net", "sh", "-eu"], {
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
    for (const source of [six.nodeSubnet, six.podSubnet])
      assert.ok(open!.includes(`ip6 saddr ${source} oifname != "flt-0a1b2c3d" masquerade`));
    assert.match(open!, /-A FORWARD -i flt-0a1b2c3d -j ACCEPT/);
    assert.equal(after, was);
  });

  test("iptables alone is enough", () => {
    const dir = mkdtempSync(join(tmpdir(), "flotilla-tools-"));
    try {
      for (const tool of TOOLS)
        symlinkSync(inNamespace(`command -v ${tool}`).trim(), join(dir, tool));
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
