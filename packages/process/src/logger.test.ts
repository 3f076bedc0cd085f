import assert from "node:assert/strict";
import { test } from "node:test";
import { createLogger } from "./logger.ts";

const errno = (code: string) => Object.assign(new Error(code), { code });

/** A fake disk with `capacityBytes` of space. */
function disk(capacityBytes: number) {
  const file = { text: "", roomBytes: capacityBytes };
  const write = (_fd: number, data: Uint8Array): number => {
    const part = data.subarray(0, file.roomBytes);
    if (part.length === 0) throw errno("ENOSPC");
    file.text += Buffer.from(part).toString();
    file.roomBytes -= part.length;
    return part.length;
  };
  return { file, write };
}

test("a full disk drops log lines without crashing the process, and their count is logged later", () => {
  const { file, write } = disk(10_000);
  const log = createLogger("test", 0, write);
  log.info("before");
  file.roomBytes = 20;
  for (const message of ["torn", "lost", "lost too"]) log.warn(message);
  file.roomBytes = 10_000;
  log.info("after");
  log.info("last");
  const lines = file.text.trimEnd().split("\n");
  assert.equal(lines.length, 5);
  assert.equal(lines[1]!.length, 20, "what fitted of the line that was torn");
  const whole = lines.toSpliced(1, 1).map((line) => JSON.parse(line));
  assert.deepEqual(
    whole.map(({ msg, lost }) => [msg, lost]),
    [
      ["before", undefined],
      ["log lines could not be written", 3],
      ["after", undefined],
      ["last", undefined],
    ],
  );
});

test("a reader that is busy for a moment gets every line", () => {
  let busy = 2;
  let text = "";
  const log = createLogger("test", 0, (_fd, data) => {
    if (busy-- > 0) throw errno("EAGAIN");
    text += Buffer.from(data).toString();
    return data.length;
  });
  log.info("hello");
  assert.equal(JSON.parse(text).msg, "hello");
});

test("a logged error mentions its cause once", () => {
  const { file, write } = disk(100_000);
  const log = createLogger("test", 0, write);
  const cause = new Error("disk full");
  for (const message of ["cannot save", "cannot save: disk full"]) {
    log.warn("failed", { error: new Error(message, { cause }) });
  }
  const messages = file.text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line).error.message);
  assert.deepEqual(messages, ["cannot save: disk full", "cannot save: disk full"]);
});

test("only a bug is logged with a stack trace, and a system error in Go's words", () => {
  const { file, write } = disk(100_000);
  const log = createLogger("test", 0, write);
  log.error("failed", { error: new Error("ENOENT: no such file or directory, open '/a'") });
  log.error("failed", { error: new TypeError("x is not a function") });

  const [missing, bug] = file.text.trimEnd().split("\n");
  assert.deepEqual(JSON.parse(missing ?? "").error, {
    type: "Error",
    message: "open /a: no such file or directory",
  });
  assert.match(JSON.parse(bug ?? "").error.stack, /logger\.test\.ts/);
});
