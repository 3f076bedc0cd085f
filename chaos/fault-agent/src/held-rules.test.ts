import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { holdRules } from "./held-rules.ts";
import { cannot, TwoNetworks } from "./testing/two-networks.ts";

test("rules stay until they are released, also where nft finds no description of the terminal", { skip: cannot }, async (t) => {
  const networks = new TwoNetworks();
  t.after(() => networks.remove());
  const [place] = await networks.create();
  const terminal = process.env["TERM"];
  process.env["TERM"] = "unheard-of";
  t.after(() => {
    if (terminal === undefined) delete process.env["TERM"];
    else process.env["TERM"] = terminal;
  });
  const table = "{ flags owner; chain close { type filter hook output priority 0; }; }";
  const rules = await holdRules("inet held", table, place.network, networks.workDir);
  // An nft that gives up needs a moment for it.
  await new Promise<void>((resolve) => systemClock.setTimeout(resolve, 300));
  const tables = () => networks.run(place, "nft", "list", "tables");
  assert.match(tables(), /inet held/);
  await rules.release();
  assert.equal(tables(), "");
});

test("wrong rules are refused with the complaint of nft", { skip: cannot }, async (t) => {
  const networks = new TwoNetworks();
  t.after(() => networks.remove());
  const [place] = await networks.create();
  await assert.rejects(holdRules("inet held", "{ nonsense }", place.network, networks.workDir), /nft rejected the rules: .*syntax error/s);
});
