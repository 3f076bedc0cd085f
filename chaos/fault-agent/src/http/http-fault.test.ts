import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { skipReason, TwoNetworks } from "../testing/two-networks.ts";
import { startHttpFault } from "./http-fault.ts";

const SERVER = `require("node:http").createServer((_, response) => response.end("hello")).listen(80, () => console.log("ready"))`;
/** Sends a request for each line on stdin, and prints the response or the error. */
const CLIENT = `
console.log("ready");
process.stdin.on("data", () => {
  const request = require("node:http").get("http://10.9.9.2/", { agent: false }, (reply) => reply.on("data", (text) => console.log(String(text))));
  request.on("error", (error) => console.log(error.code));
});`;

test("an in-flight request fails when the fault is healed, and the next one succeeds", {
  skip: skipReason,
}, async (t) => {
  const networks = new TwoNetworks();
  t.after(() => networks.remove());

  const [a, b] = await networks.create();
  await networks.program(b, SERVER);
  const client = await networks.program(a, CLIENT);
  const output = async () => String((await once(client.stdout!, "data"))[0]).trim();

  const fault = {
    pod: undefined,
    port: 80,
    responses: false,
    path: "",
    method: "",
    code: 0,
    requestHeaders: {},
    responseHeaders: {},
  };
  const never = {
    abort: false,
    delayMs: 3_600_000,
    replace: undefined,
    patch: undefined,
    tls: undefined,
  };
  const deps = { clock: systemClock, random: seededRandom(1), log: silentLogger, id: "test" };
  const running = await startHttpFault(deps, {
    fault: { ...fault, ...never },
    tls: undefined,
    network: b.network,
  });

  client.stdin!.write("\n");
  while (running.effect().hits === 0) {
    await new Promise<void>((resolve) => systemClock.setTimeout(resolve, 5));
  }

  const response = output();
  await running.stop();
  assert.equal(await response, "ECONNRESET");

  client.stdin!.write("\n");
  assert.equal(await output(), "hello");
});
