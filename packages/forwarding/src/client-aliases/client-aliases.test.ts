import assert from "node:assert/strict";
import { test } from "node:test";
import { type Logger, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { canHaveAliases, getAlias } from "./aliases.ts";
import { ClientAliases } from "./client-aliases.ts";

test("an alias differs from the client IP only in its leading bits", () => {
  assert.deepEqual(["10.244.1.5", "172.30.0.254", "fd00:10::5"].map(getAlias), [
    "250.244.1.5",
    "252.30.0.254",
    "100:10::5",
  ]);
  assert.deepEqual(
    ["127.0.0.1", "::1", "fe80::1", "169.254.96.1", "240.0.0.1", ""].map(getAlias),
    Array(6).fill(undefined),
  );
  assert.deepEqual(
    ["10.244.0.0/16", "fd00:10:244::/56", "240.1.0.0/16", "0.0.0.0/0"].map(canHaveAliases),
    [true, true, false, false],
  );
});

/** Records the nft scripts. `fail` makes subsequent ones fail. */
function setUp(ranges: string[] = []) {
  const clock = new FakeClock();
  const scripts: string[] = [];
  const warnings: string[] = [];
  const log: Logger = { ...silentLogger, warn: (message) => warnings.push(message) };
  const kernel = { fail: false };
  const nft = async (script: string) => {
    scripts.push(script);
    if (kernel.fail) throw new Error("nft (nftables) is not installed");
  };
  const aliases = new ClientAliases({ clock, log, nft, makeLocal: async () => {} }, { ranges });
  const of = (client: string) =>
    new Promise<string | undefined>((resolve) => aliases.of(client, resolve));
  return { aliases, clock, scripts, warnings, kernel, of };
}

test("clients in the configured CIDRs never wait, and others wait for their SNAT rule", async () => {
  const { aliases, scripts, of } = setUp(["10.244.0.0/16"]);
  await aliases.write();
  assert.equal(scripts.length, 1);
  assert.match(scripts[0]!, /ip saddr 250\.244\.0\.0\/16 snat ip prefix to 10\.244\.0\.0\/16/);
  let alias: string | undefined;
  aliases.of("10.244.1.5", (found) => {
    alias = found;
  });
  assert.equal(alias, "250.244.1.5");
  assert.deepEqual(await Promise.all([of("192.0.2.1"), of("198.51.100.1"), of("192.0.2.1")]), [
    "240.0.2.1",
    "246.51.100.1",
    "240.0.2.1",
  ]);
  assert.equal(await of("192.0.2.1"), "240.0.2.1");
  assert.ok(scripts.length <= 3, "clients that come together are added together");
  assert.match(
    scripts.at(-1)!,
    /elements = \{ 240\.0\.2\.1 : 192\.0\.2\.1, 246\.51\.100\.1 : 198\.51\.100\.1 \}/,
  );
});

test("two clients never share an alias", async () => {
  const { of } = setUp(["10.244.0.0/16"]);
  assert.equal(await of("26.244.1.5"), undefined, "this is the alias of a client of the ranges");
  assert.deepEqual([await of("192.0.2.1"), await of("208.0.2.1")], ["240.0.2.1", undefined]);
});

test("without nft, endpoints see the node's address, and one warning is logged", async () => {
  const { clock, scripts, warnings, kernel, of } = setUp(["10.244.0.0/16"]);
  kernel.fail = true;
  assert.deepEqual(
    [await of("10.244.1.5"), await of("10.244.1.6"), await of("192.0.2.1")],
    [undefined, undefined, undefined],
  );
  assert.equal(scripts.length, 1);
  const later = async () => {
    clock.advance(60_000);
    await of("10.244.1.5");
    await new Promise(setImmediate);
  };
  await later();
  assert.deepEqual([scripts.length, warnings.length], [2, 1], "it is tried again after a while");
  kernel.fail = false;
  await later();
  assert.equal(await of("10.244.1.5"), "250.244.1.5");
});
