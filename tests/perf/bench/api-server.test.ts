// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { commandLine, listChildren } from "@flotilla/process/proc.ts";
import { BenchApiServer } from "./api-server.ts";

/**
 * The command lines of the API servers and etcd members that this process started and that are
 * still running.
 */
const running = (): string[] =>
  listChildren(process.pid)
    .map((pid) => commandLine(pid))
    .filter((line) => /apiserver|etcd-source-/.test(line));

test("an API server that isn't ready in time leaves no process behind", async () => {
  await assert.rejects(BenchApiServer.start({ store: "source", limitMs: 1 }), (error: Error) => {
    assert.match(error.message, /^the API server isn't ready after 1 ms/);
    return true;
  });
  assert.deepEqual(running(), []);
});

test("an API server that exits is reported immediately, with the reason", async () => {
  await assert.rejects(
    BenchApiServer.start({ store: "source", flags: ["--nonsense"] }),
    /has ended:\n.*unknown flag: --nonsense/,
  );
});
