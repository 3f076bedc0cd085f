import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { framedTable, siBytes } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { Command } from "commander";
import { prefixRangeEnd } from "./keys.ts";
import { json } from "./output.ts";
import { commandFirst, runEtcdctl } from "./program.ts";
import { comparison, operation } from "./txn.ts";

test("the range end of a prefix is the next key of the same length", () => {
  assert.equal(prefixRangeEnd(Buffer.from("app/")).toString(), "app0");
  assert.deepEqual([...prefixRangeEnd(Buffer.from([97, 0xff]))], [98]);
  assert.deepEqual([...prefixRangeEnd(Buffer.from([0xff]))], [0]);
});

test("parses transactions in etcdctl's syntax", () => {
  const { target, key, targetUnion } = comparison('mod("a b") > "5"');
  assert.deepEqual(
    [target, key.toString(), targetUnion],
    [2, "a b", { $case: "modRevision", value: 5 }],
  );
  assert.throws(() => comparison("nonsense"), /malformed comparison: nonsense/);
  const { request } = operation('put a "two words" --prev-kv');
  assert.equal(request?.$case, "requestPut");
  assert.equal(request.value.value.toString(), "two words");
  assert.equal(request.value.prevKv, true);
  assert.throws(() => operation("drop a"), /invalid txn request/);
});

test("options may come before the command", () => {
  const program = new Command();
  program.command("member").command("list");
  assert.deepEqual(
    commandFirst(program, ["--endpoints", "a:1", "-w=json", "member", "list", "x"]),
    [...["member", "list", "--endpoints", "a:1", "-w=json", "x"]],
  );
});

test("output matches etcdctl's", () => {
  assert.deepEqual([0, 9, 20480, 1_400_000, 999_000].map(siBytes), [
    "0 B",
    "9 B",
    "20 kB",
    "1.4 MB",
    "999 kB",
  ]);
  assert.equal(
    framedTable(["ID", "HASH"], [["m1", "7"]]),
    "+----+------+\n| ID | HASH |\n+----+------+\n| m1 |    7 |\n+----+------+\n",
  );
  const header = { clusterId: "9223372036854775808", memberId: "2", revision: 3, raftTerm: 0 };
  assert.equal(
    json({ header, kvs: [{ key: Buffer.from("a"), lease: "0" }] }),
    '{"header":{"cluster_id":9223372036854775808,"member_id":2,"revision":3},"kvs":[{"key":"YQ=="}]}',
  );
});

test("--dial-timeout gives up on an endpoint that doesn't complete the handshake", async (t) => {
  const silent = createServer((socket) =>
    socket.on("error", () => socket.destroy()).resume(),
  ).listen(0, "127.0.0.1");
  await once(silent, "listening");
  t.after(() => silent.close());
  let errors = "";
  const unexpected = () => assert.fail("not used by this command");
  const deps = {
    clock: systemClock,
    print: unexpected,
    input: unexpected,
    run: unexpected,
    save: unexpected,
    interruption: unexpected,
  };
  const endpoint = `--endpoints=https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const args = [endpoint, "--dial-timeout=20ms", "--command-timeout=1h", "get", "a"];
  assert.equal(await runEtcdctl({ ...deps, printErr: (text) => (errors += text) }, args), 1);
  assert.match(errors, /^Error: .*no response within 20 ms/);
});
