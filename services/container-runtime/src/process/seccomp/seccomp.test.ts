import assert from "node:assert/strict";
import { test } from "node:test";
import { systemCalls } from "@flotilla/linux/launcher/system-calls.ts";
import { defaultProfile } from "./default-profile.ts";
import { fileProfile } from "./file-profile.ts";
import { ALLOW, compileFilter, errno, type FilterPlan } from "./filter.ts";

const EPERM = errno(1);
const ENOSYS = errno(38);

/** Evaluates a filter as the kernel does. Returns its action for a system call of this architecture. */
function decide(plan: FilterPlan, call: string | number, ...args: bigint[]): number {
  const data = Buffer.alloc(64);
  data.writeUInt32LE(typeof call === "number" ? call : systemCalls("x64").get(call)!, 0);
  data.writeUInt32LE(0xc000003e, 4);
  for (const [i, arg] of args.entries()) data.writeBigUInt64LE(arg, 16 + 8 * i);
  const filter = compileFilter("x64", plan);
  let value = 0;
  for (let at = 0; ; at++) {
    const code = filter.readUInt16LE(at * 8);
    const yes = filter[at * 8 + 2]!;
    const no = filter[at * 8 + 3]!;
    const k = filter.readUInt32LE(at * 8 + 4);
    if (code === 0x06) return k;
    if (code === 0x20) value = data.readUInt32LE(k);
    else if (code === 0x54) value = (value & k) >>> 0;
    else at += (code === 0x15 ? value === k : code === 0x25 ? value > k : value >= k) ? yes : no;
  }
}

test("the default profile allows ordinary calls and denies those that affect the node's kernel", () => {
  const plain = defaultProfile("x64", ["chown"]);
  for (const [call, args, action] of [
    ["read", [], ALLOW],
    ["clone", [0x11n], ALLOW],
    ["clone", [0x10000011n], EPERM], // a new user namespace
    ["clone3", [], ENOSYS],
    ["mount", [], EPERM],
    ["unshare", [], EPERM],
    ["keyctl", [], EPERM],
    ["personality", [0xffffffffn], ALLOW],
    ["personality", [0x40000n], EPERM],
    ["socket", [2n], ALLOW],
    ["socket", [40n], EPERM],
    [9999, [], ENOSYS],
  ] as const) {
    assert.equal(decide(plain, call, ...args), action, `${call}(${args})`);
  }
  const admin = defaultProfile("x64", ["sys_admin", "sys_time"]);
  for (const call of ["mount", "unshare", "clone3", "settimeofday"]) assert.equal(decide(admin, call), ALLOW, call);
  assert.equal(decide(admin, "keyctl"), EPERM);
});

test("a profile file applies argument conditions and its capability and architecture filters", () => {
  const all = (op: string, value: number, valueTwo = 0) => [{ index: 1, value, valueTwo, op: `SCMP_CMP_${op}` }];
  const profile = {
    defaultAction: "SCMP_ACT_ERRNO",
    defaultErrnoRet: 38,
    syscalls: [
      { names: ["read", "no_such_call"], action: "SCMP_ACT_ALLOW" },
      { names: ["write"], action: "SCMP_ACT_ALLOW", args: all("GE", 5_000_000_000) },
      { names: ["lseek"], action: "SCMP_ACT_ALLOW", args: all("LT", 7) },
      { names: ["ioctl"], action: "SCMP_ACT_ALLOW", args: all("MASKED_EQ", 0xff, 3) },
      { names: ["mount"], action: "SCMP_ACT_ALLOW", includes: { caps: ["CAP_SYS_ADMIN"] } },
      { names: ["open"], action: "SCMP_ACT_ALLOW", excludes: { arches: ["amd64"] } },
    ],
  };
  const plan = fileProfile("x64", "p.json", JSON.stringify(profile), ["chown"]);
  for (const [call, arg, action] of [
    ["read", 0n, ALLOW],
    ["write", 5_000_000_000n, ALLOW],
    ["write", 4_999_999_999n, ENOSYS],
    ["lseek", 6n, ALLOW],
    ["lseek", 7n, ENOSYS],
    ["lseek", 0x100000000n, ENOSYS],
    ["ioctl", 0x1203n, ALLOW],
    ["ioctl", 0x1204n, ENOSYS],
    ["mount", 0n, ENOSYS],
    ["open", 0n, ENOSYS],
  ] as const) {
    assert.equal(decide(plan, call, 0n, arg), action, `${call}(0, ${arg})`);
  }
  assert.throws(() => fileProfile("x64", "p.json", "{", []), /cannot load seccomp profile "p.json"/);
  const notify = JSON.stringify({ defaultAction: "SCMP_ACT_NOTIFY" });
  assert.throws(() => fileProfile("x64", "p.json", notify, []), /SCMP_ACT_NOTIFY is not supported/);
});
