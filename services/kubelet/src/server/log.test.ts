import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { streamLog } from "@flotilla/cri/log-file.ts";
import type { LogOptions } from "@flotilla/cri/log-stream.ts";
import { systemClock } from "@flotilla/process";
import { logContainerId } from "./find.ts";

const CRI = [
  "2025-01-01T00:00:01.000000000Z stdout F one",
  "2025-01-01T00:00:02.000000000Z stderr F two",
  "2025-01-01T00:00:03.000000000Z stdout P thr",
  "2025-01-01T00:00:03.000000000Z stdout F ee",
].join("\n");
const DOCKER = [1, 2, 3]
  .map((n) =>
    JSON.stringify({ log: `line ${n}\n`, stream: "stdout", time: `2025-01-01T00:00:0${n}Z` }),
  )
  .join("\n");

async function read(text: string, options: Partial<LogOptions>): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-log-"));
  const path = join(dir, "0.log");
  writeFileSync(path, text.endsWith("li") ? text : `${text}\n`);
  let out = "";
  const deps = {
    clock: systemClock,
    running: async () => false,
    write: async (data: Buffer) => void (out += data),
  };
  try {
    await streamLog(
      path,
      { follow: false, timestamps: false, ...options },
      deps,
      new AbortController().signal,
    );
  } finally {
    rmSync(dir, { recursive: true });
  }
  return out;
}

const check = (name: string, text: string, options: Partial<LogOptions>, expected: string) =>
  test(name, async () => assert.equal(await read(text, options), expected));

check("CRI's format, partial lines joined", CRI, {}, "one\ntwo\nthree\n");
check("Docker's format", DOCKER, {}, "line 1\nline 2\nline 3\n");
check("the last lines", DOCKER, { tailLines: 2 }, "line 2\nline 3\n");
check(
  "a long line counts once although the file has several parts",
  CRI,
  { tailLines: 1 },
  "three\n",
);
check("one stream", CRI, { stream: "stderr" }, "two\n");
check(
  "an unfinished last line in parts",
  `${CRI}\n2025-01-01T00:00:04Z stdout P fo`,
  { tailLines: 1 },
  "fo",
);
check(
  "a last line that is still being written",
  `${DOCKER}\n{"log":"li`,
  { tailLines: 1 },
  "line 3\n",
);
check("no lines", DOCKER, { tailLines: 0 }, "");
check("more lines than there are", DOCKER, { tailLines: 9 }, "line 1\nline 2\nline 3\n");
check("a limit of bytes", DOCKER, { limitBytes: 8 }, "line 1\nl");
check("since a time", DOCKER, { sinceMs: Date.parse("2025-01-01T00:00:03Z") }, "line 3\n");
check(
  "a line in parts has one timestamp",
  CRI,
  { timestamps: true, tailLines: 1 },
  "2025-01-01T00:00:03.000000000Z three\n",
);

test("a followed log streams while the container runs, and closes after its last line", async () => {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-log-"));
  const path = join(dir, "0.log");
  const line = (n: number) => `2025-01-01T00:00:00Z stdout F ${n}\n`;
  writeFileSync(path, line(1));
  let out = "";
  let running = true;
  const write = async (data: Buffer) => {
    out += data;
    if (out === "1\n") appendFileSync(path, line(2));
    if (out === "1\n2\n") {
      appendFileSync(path, line(3));
      running = false;
    }
  };
  const deps = { clock: systemClock, running: async () => running, write };
  await streamLog(path, { follow: true, timestamps: false }, deps, new AbortController().signal);
  assert.equal(out, "1\n2\n3\n");
  rmSync(dir, { recursive: true });
});

test("the tail has the requested number of lines even if the container writes faster than it is read", async () => {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-log-"));
  const path = join(dir, "0.log");
  const line = (n: number) => `2025-01-01T00:00:00Z stdout F ${n}\n`;
  writeFileSync(path, line(0));
  let out = "";
  const write = async (data: Buffer) => {
    out += data;
    appendFileSync(path, line(out.length));
  };
  for (const tailLines of [1, undefined]) {
    out = "";
    writeFileSync(path, line(0));
    await streamLog(
      path,
      { follow: false, timestamps: false, tailLines },
      { clock: systemClock, running: async () => true, write },
      new AbortController().signal,
    );
    assert.equal(out, "0\n");
  }
  rmSync(dir, { recursive: true });
});

test("no line is lost if a followed log is rotated or truncated", async () => {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-log-"));
  const path = join(dir, "0.log");
  const line = (n: number) => `2025-01-01T00:00:00Z stdout F ${n}\n`;
  writeFileSync(path, line(1) + line(2));

  let out = "";
  let running = true;
  const steps: Record<string, () => void> = {
    "2\n": () => {
      appendFileSync(path, line(3));
      renameSync(path, `${path}.1`);
      writeFileSync(path, line(4) + line(5));
    },
    "2\n3\n4\n5\n": () => writeFileSync(path, line(6)),
    "2\n3\n4\n5\n6\n": () => (running = false),
  };
  const write = async (data: Buffer) => {
    out += data;
    steps[out]?.();
  };
  const deps = { clock: systemClock, running: async () => running, write };

  await streamLog(
    path,
    { follow: true, timestamps: false, tailLines: 1 },
    deps,
    new AbortController().signal,
  );
  assert.equal(out, "2\n3\n4\n5\n6\n");
  rmSync(dir, { recursive: true });
});

test("the tail of a big file is found without reading the whole file", async () => {
  const lines = Array.from({ length: 20_000 }, (_, n) => `2025-01-01T00:00:00Z stdout F line ${n}`);
  assert.equal(await read(lines.join("\n"), { tailLines: 1 }), "line 19999\n");
  assert.equal((await read(lines.join("\n"), { tailLines: 5000 })).split("\n")[0], "line 15000");
});

test("the container whose log is requested is found", () => {
  const pod = { metadata: { name: "p" }, spec: { containers: [{ name: "c" }] } } as never;

  const id = (status: object, previous = false) => {
    try {
      return logContainerId(pod, [{ name: "c", ...status } as never], "c", previous);
    } catch (error) {
      return (error as Error).message;
    }
  };

  const terminated = { terminated: { containerID: "docker://old" } };
  assert.equal(
    id({ state: { running: {} }, containerID: "docker://new", lastState: terminated }),
    "new",
  );
  assert.equal(
    id({ state: { running: {} }, containerID: "docker://new", lastState: terminated }, true),
    "old",
  );
  assert.equal(
    id({ state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: terminated }),
    "old",
  );

  assert.equal(
    id({ state: { waiting: { reason: "ContainerCreating" } } }),
    'container "c" in pod "p" is waiting to start: ContainerCreating',
  );
  assert.equal(
    id({ state: { waiting: { reason: "ImagePullBackOff" } } }),
    'container "c" in pod "p" is waiting to start: trying and failing to pull image',
  );
  assert.equal(
    id({ state: { running: {} } }, true),
    'previous terminated container "c" in pod "p" not found',
  );
});
