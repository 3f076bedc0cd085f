import assert from "node:assert/strict";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { guardLocalAddresses } from "./local-addresses.ts";

/** Connects to each host in turn, which then has this address. */
async function connect(...hops: [host: string, peerAddress: string | undefined][]) {
  const connections = hops.map(([, peerAddress]) =>
    Object.assign(new PassThrough(), { peerAddress }),
  );
  const dial = guardLocalAddresses(async () => connections.shift()!, new URL("https://registry"));
  for (const [host] of hops) await dial(host, 443, true);
}

test("a registry can't rebind its name to a local address between two requests", async () => {
  for (const address of [
    "127.0.0.1",
    "169.254.169.254",
    "::ffff:127.0.0.1",
    "fe80::1%lo",
    "fd00:ec2::254",
  ]) {
    await assert.rejects(
      connect(["registry", "192.0.2.1"], ["registry", address]),
      /a local address/,
    );
  }
});

test("a registry gains nothing by having been local at first", async () => {
  await assert.rejects(
    connect(["registry", "127.0.0.1"], ["registry", "192.0.2.1"], ["other", "127.0.0.1"]),
    /a local address/,
  );
});

test("a registry behind a proxy is remote", async () => {
  await assert.rejects(connect(["registry", undefined], ["other", "::1"]), /a local address/);
});

test("a local registry may keep its blobs elsewhere", async () => {
  await connect(["registry", "127.0.0.1"], ["bucket", "192.0.2.1"], ["registry", "127.0.0.1"]);
});
