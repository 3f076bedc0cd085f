import assert from "node:assert/strict";
import { createServer } from "node:http";
import { test } from "node:test";
import { listenOn } from "@flotilla/process";
import { FakeClock } from "@flotilla/testing";
import { WebSocketServer } from "ws";
import { fetchLabResults } from "./lab-client.ts";

const CLASSROOM = JSON.stringify({
  classroom: { student: "eve", labs: [{ number: "01", name: "parts", done: 1, steps: 4 }] },
});
const results = (text: unknown) => JSON.stringify({ results: { name: "eve.json", text } });

/** Collects from a pod that sends these messages. */
async function collect(messages: string[], location = "/secret/") {
  const pod = createServer((_, response) =>
    response.writeHead(200, { location, "set-cookie": "flotilla=x" }).end(),
  );
  new WebSocketServer({ server: pod }).on("connection", (socket) => {
    socket.on("error", () => socket.terminate());
    for (const message of messages) socket.send(message);
  });
  const listening = await listenOn(pod, "127.0.0.1", 0);
  try {
    return await fetchLabResults(new FakeClock(), `127.0.0.1:${listening.port}`, "token", "eve");
  } finally {
    listening.close();
  }
}

test("the results of a student are collected", async () => {
  assert.equal((await collect([CLASSROOM, results("{}")])).results, "{}");
});

test("malformed messages from a student's pod only fail that collection", async () => {
  const cases = [
    ["hello"],
    ["null"],
    ['{"classroom":null}'],
    ['{"classroom":{"labs":[null]}}'],
    [results("{}")],
    [CLASSROOM, results(1)],
  ];
  for (const messages of cases) {
    await assert.rejects(collect(messages), /malformed/, messages.join());
  }
});

test("a message that no ConfigMap could hold is not buffered", async () => {
  await assert.rejects(
    collect([CLASSROOM, results("x".repeat(1024 * 1024))]),
    /Max payload size exceeded/,
  );
});

test("a student's pod can't redirect the controller to another host", async () => {
  await assert.rejects(collect([], "@127.0.0.1:1/"), /without a session/);
});
