import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { FileReload } from "./file-reload.ts";

test("changed files are applied if they are consistent; an error is reported once and the old contents stay in use", async () => {
  const files: Record<string, string> = { cert: "1", key: "1" };
  const clock = new FakeClock();
  const reported: string[] = [];
  const user = {
    use([cert, key]: readonly string[]) {
      if (cert !== key) throw new Error(`${cert} is not of ${key}`);
      reported.push(`use ${cert}`);
    },
    onError: (message: string) => void reported.push(message),
  };
  const read = async (path: string) => files[path] ?? Promise.reject(new Error(`no ${path}`));
  const reload = new FileReload(clock, ["cert", "key"], ["1", "1"], user, read);

  /** Changes the files, and returns what is reported within the next three seconds. */
  const changeFiles = async (cert: string | undefined, key: string | undefined) => {
    Object.assign(files, { cert, key });
    for (let i = 0; i < 3; i++) {
      clock.advance(1_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return reported.splice(0);
  };

  reload.start();
  assert.deepEqual(await changeFiles("1", "1"), []);
  assert.deepEqual(await changeFiles("2", "1"), ["2 is not of 1"]);
  assert.deepEqual(await changeFiles("2", "2"), ["use 2"]);
  assert.deepEqual(await changeFiles("2", undefined), ["no key"]);
  assert.deepEqual(await changeFiles("2", "2"), []);
  assert.deepEqual(await changeFiles(undefined, "2"), ["no cert"]);
  assert.deepEqual(await changeFiles("3", "2"), ["3 is not of 2"]);
  // The change was reverted, so there is nothing to do.
  assert.deepEqual(await changeFiles("2", "2"), []);

  reload.stop();
  assert.deepEqual(await changeFiles("4", "4"), []);
});
