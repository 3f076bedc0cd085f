import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { clusterLayout } from "@flotilla/cluster-spec";
import { eventually } from "@flotilla/testing";
import type { WebSocket } from "ws";
import { follow } from "./follow.ts";

const TIMEOUT_MS = 60_000;
const dir = mkdtempSync(join(tmpdir(), "flotilla-labs-"));
after(() => rmSync(dir, { recursive: true }));
const deps = {
  layout: clusterLayout(join(dir, "test")),
  install: { node: process.execPath, dist: join(dir, "dist"), path: "/usr/bin:/bin" },
};

/** The server side of a WebSocket. */
class Socket extends EventEmitter {
  readonly sent: string[] = [];
  closed = false;

  send(text: string): void {
    this.sent.push(text);
  }

  close(): void {
    this.closed = true;
  }
}

function connect(language: string, script: string): Socket {
  mkdirSync(join(dir, "dist"), { recursive: true });
  writeFileSync(join(dir, "dist/cli.mjs"), script);
  const socket = new Socket();
  follow(deps, "lab", socket as unknown as WebSocket, new URLSearchParams({ language }));
  return socket;
}

test("relays lines between a browser and the command until the socket closes", async () => {
  const echo = `console.log(process.argv.slice(2).join(" ")); process.stdin.on("data", (text) => process.stdout.write(text));`;
  const socket = connect("es", echo);
  socket.emit("message", Buffer.from('{"command":\n"hint"}'));
  await eventually("both lines are there", () => socket.sent.length === 2, TIMEOUT_MS);
  assert.deepEqual(socket.sent, ["--name test lab follow --language es", '{"command": "hint"}']);
  assert.equal(socket.closed, false);
  socket.emit("close");
  await eventually("the command has exited", () => socket.closed, TIMEOUT_MS);
});

test("reports why the command exited", async () => {
  const socket = connect("en", `console.error("flotilla: no cluster"); process.exit(1);`);
  await eventually("the command has exited", () => socket.closed, TIMEOUT_MS);
  assert.deepEqual(socket.sent, ['{"problem":"flotilla: no cluster"}']);
});
