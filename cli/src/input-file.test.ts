import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { after, test } from "node:test";
import { withInputFile } from "./input-file.ts";

const directory = mkdtempSync(join(tmpdir(), "flotilla-input-"));
after(() => rmSync(directory, { recursive: true }));

const BYTES = Buffer.of(0, 255, 13, 10);
const read = (input: string, stdin = Readable.from([BYTES])) =>
  withInputFile(input, { directory, stdin: () => stdin }, (path) => readFile(path));

test("standard input and named pipes are copied to a file, which is removed afterwards", async () => {
  for (const input of ["-", "/dev/stdin"]) assert.deepEqual(await read(input), BYTES);

  const pipe = join(directory, "pipe");
  execFileSync("mkfifo", [pipe]);
  const [bytes] = await Promise.all([read(pipe), writeFile(pipe, "piped")]);
  assert.equal(bytes.toString(), "piped");

  rmSync(pipe);
  assert.deepEqual(readdirSync(directory), []);
});

test("an empty pipe, a terminal and a device are rejected", async () => {
  await assert.rejects(read("-", Readable.from([])), /standard input is empty/);
  await assert.rejects(
    read("-", Object.assign(Readable.from([]), { isTTY: true })),
    /is a terminal/,
  );
  await assert.rejects(read("/dev/null"), /neither a file nor a pipe/);
  assert.deepEqual(readdirSync(directory), []);
});
