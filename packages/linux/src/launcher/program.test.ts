import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { execute } from "./execute.ts";
import { buildProgram, type Step } from "./program.ts";

/** Builds a launcher for this architecture and runs it. `report` is what it writes to fd 3. */
function run(steps: Step[], ...argv: string[]) {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-program-"));
  try {
    const path = join(dir, "program");
    writeFileSync(path, buildProgram(process.arch, steps, 3), { mode: 0o755 });
    const result = spawnSync(path, argv, { stdio: ["ignore", "pipe", "pipe", "pipe"], env: { A: "b" } });
    return { status: result.status, stdout: result.stdout.toString(), report: result.output[3] as unknown as Buffer };
  } finally {
    rmSync(dir, { recursive: true });
  }
}

test("a launcher makes its system calls in order and execs the command with its arguments and environment", () => {
  const steps: Step[] = [{ call: "chdir", arguments: ["/usr"] }, ...execute("sh", "/nonexistent:/bin")];
  assert.deepEqual(run(steps, "sh", "-c", 'pwd; echo "$A $1"', "sh", "x y"), {
    status: 0,
    stdout: "/usr\nb x y\n",
    report: Buffer.alloc(0),
  });
});

test("the command's environment can differ from the launcher's", () => {
  const script = "echo $A $B; env | wc -l";
  assert.equal(run(execute("sh", "/bin", { B: "it's" }), "sh", "-c", script).stdout.split("\n")[0], "it's");
  assert.equal(run(execute("/bin/sh", "", {}), "sh", "-c", 'echo "[$A]"').stdout, "[]\n");
});

test("a call can use the result of the one before", () => {
  const steps: Step[] = [
    { call: "openat", arguments: [-100, "/usr", 0, 0] },
    { call: "fchdir", arguments: ["@result"] },
    ...execute("/bin/sh", ""),
  ];
  assert.equal(run(steps, "sh", "-c", "pwd").stdout, "/usr\n");
});

test("a failed call is reported with its step number and errno, unless it is marked mayFail", () => {
  const missing = { call: "chdir", arguments: ["/no/such/dir"] };
  const { status, report } = run([{ ...missing, mayFail: true }, missing, ...execute("/bin/sh", "")], "sh");
  assert.equal(status, 127);
  assert.deepEqual([report.readInt32LE(0), report.readInt32LE(4)], [1, constants.errno.ENOENT]);
});

test("the arm64 code ends each call that must succeed with a jump to the report", () => {
  const file = buildProgram(
    "arm64",
    [
      { call: "chdir", arguments: [1] },
      { call: "close", arguments: ["@result"] },
    ],
    3,
  );
  const words = Array.from({ length: (file.length - 120) / 4 }, (_, i) => file.readUInt32LE(120 + i * 4));
  const jump = words.findIndex((word) => (word & 0xff00001f) >>> 0 === 0x54000002);
  const target = words[jump + ((words[jump]! >>> 5) & 0x7ffff)];
  assert.equal(target, 0x4b0003e0, "neg w0, w0");
  assert.equal(words.filter((word) => word === 0xd4000001).length, 4, "two calls, write and exit");
});
