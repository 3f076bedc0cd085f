import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { ANNOTATION } from "../cri/labels.ts";
import type { ObservedContainer } from "../cri/observed.ts";
import { linuxFiles } from "../host/linux-files.ts";
import type { Pod } from "../pods/pod.ts";
import { terminationMessage } from "./termination-message.ts";

const dir = mkdtempSync(join(tmpdir(), "termination-message-"));
after(() => rmSync(dir, { recursive: true, force: true }));

const TIME = "2026-01-01T00:00:00.000000000Z";
const docker = (line: string) =>
  `${JSON.stringify({ log: `${line}\n`, stream: "stdout", time: TIME })}\n`;
const cri = (line: string) => `${TIME} stdout F ${line}\n`;

async function readMessage(
  file: string,
  log: string,
  exitCode = 1,
  policy = "FallbackToLogsOnError",
  others = 0,
): Promise<string> {
  const message = join(dir, "message");
  const logPath = join(dir, "log");
  writeFileSync(message, file);
  writeFileSync(logPath, log);
  const containers = [
    { name: "c", terminationMessagePolicy: policy },
    ...Array(others).fill({ name: "other" }),
  ];
  const pod = { spec: { containers } } as Pod;
  const container = {
    name: "c",
    exitCode,
    logPath,
    annotations: { [ANNOTATION.terminationLog]: message },
  } as unknown as ObservedContainer;
  return terminationMessage({ clock: new FakeClock(), files: linuxFiles(dir) }, pod, container);
}

test("the message is the tail of the file, even if there is a log", async () => {
  assert.equal(await readMessage("done", cri("noise")), "done");
  assert.equal(await readMessage(`${"x".repeat(5000)}end`, ""), `${"x".repeat(4093)}end`);
});

test("the log in either format explains the failure of a container that has left no message", async () => {
  for (const format of [docker, cri]) {
    assert.equal(await readMessage("", format("first") + format("why")), "first\nwhy\n");
  }
  assert.equal(await readMessage("", cri("why"), 0), "");
  assert.equal(await readMessage("", cri("why"), 1, "File"), "");
});

test("the message contains at most 80 lines and 2048 bytes of the log", async () => {
  const lines = Array.from({ length: 100 }, (_, i) => `line ${i}`);
  assert.equal(
    await readMessage("", lines.map(docker).join("")),
    `${lines.slice(20).join("\n")}\n`,
  );
  assert.equal(
    (await readMessage("", Array(50).fill("y".repeat(99)).map(cri).join(""))).length,
    2048,
  );
});

test("all containers of a pod together have 12 KiB for their messages", async () => {
  assert.equal((await readMessage("x".repeat(5000), "", 0, "File", 2)).length, 4096);
  assert.equal((await readMessage("x".repeat(5000), "", 0, "File", 11)).length, 1024);
});
