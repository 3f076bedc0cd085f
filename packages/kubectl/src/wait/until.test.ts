import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { Connection, Environment } from "../environment.ts";
import type { Kind } from "../server/kinds.ts";
import { Server } from "../server/server.ts";
import { until } from "./until.ts";

type Reply = Error | { status: number; text?: string };

const list = (...items: object[]): Reply => ({
  status: 200,
  text: JSON.stringify({ metadata: { resourceVersion: "1" }, items }),
});
const REFUSED = new Error("connection refused");

async function* encode(text = ""): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
}

/** Waits a minute for a pod to exist. After these replies, the server refuses connections. */
async function waitForPod(...replies: Reply[]): Promise<string | undefined> {
  const connection: Connection = {
    async request() {
      const reply = replies.shift() ?? REFUSED;
      if (reply instanceof Error) throw reply;
      return { status: reply.status, headers: {}, body: encode(reply.text) };
    },
    close() {},
  };
  const clock = new FakeClock();
  const { signal } = new AbortController();
  const server = new Server(connection, {
    address: "",
    headers: {},
    timeoutMs: 0,
    signal,
    warn() {},
  });
  const env: Partial<Environment> = { clock, signal, random: seededRandom(1) };

  const pod = { kind: Pods as Kind, namespace: "default", name: "web" };
  const found = until(
    { env: env as Environment, server },
    pod,
    60_000,
    (each) => each?.metadata.name,
  );
  const [name] = await Promise.all([found, clock.advanceAsync(70_000)]);
  return name;
}

test("a wait outlasts an outage of the API, until its timeout", async () => {
  const outage = [REFUSED, REFUSED, { status: 503 }, { status: 429 }];
  assert.equal(await waitForPod(list(), ...outage, list({ metadata: { name: "web" } })), "web");
  assert.equal(await waitForPod(list(), ...outage), undefined);
});

test("it backs off, so ten failures take longer than its timeout", async () => {
  const outage = Array.from({ length: 10 }, () => REFUSED);
  assert.equal(await waitForPod(list(), ...outage, list({ metadata: { name: "web" } })), undefined);
});

test("it fails if the API is down from the start, or forbids the watch", async () => {
  await assert.rejects(waitForPod(REFUSED), /connection refused/);
  await assert.rejects(waitForPod(list(), { status: 403 }), { reason: "Forbidden" });
});
