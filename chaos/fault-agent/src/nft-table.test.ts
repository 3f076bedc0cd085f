import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { createOwnedTable } from "./nft-table.ts";
import { skipReason, TwoNetworks } from "./testing/two-networks.ts";

test("rules stay until they are released, even if nft finds no terminfo entry", {
  skip: skipReason,
}, async (t) => {
  const networks = new TwoNetworks();
  t.after(() => networks.remove());
  const [netns] = await networks.create();
  const terminal = process.env["TERM"];
  process.env["TERM"] = "unheard-of";
  t.after(() => {
    if (terminal === undefined) {
      delete process.env["TERM"];
    } else {
      process.env["TERM"] = terminal;
    }
  });
  const table = "{ flags owner; chain resets { type filter hook output priority 0; }; }";
  const rules = await createOwnedTable("inet held", table, netns.network);
  // Give a failing nft time to exit.
  await new Promise<void>((resolve) => systemClock.setTimeout(resolve, 300));
  const tables = () => networks.run(netns, "nft", "list", "tables");
  assert.match(tables(), /inet held/);
  await rules.release();
  assert.equal(tables(), "");
});

test("invalid rules are rejected with nft's error message", { skip: skipReason }, async (t) => {
  const networks = new TwoNetworks();
  t.after(() => networks.remove());
  const [netns] = await networks.create();
  await assert.rejects(
    createOwnedTable("inet held", "{ nonsense }", netns.network),
    /nft rejected the rules: .*syntax error/s,
  );
});
