import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { callAnyMember } from "./etcd-members.ts";

test("a request passes over a member that is down and one that hangs", async () => {
  const clock = new FakeClock();
  const calls = [
    () => Promise.reject(new Error("connection refused")),
    () => new Promise<Buffer>(() => {}),
    async () => Buffer.from("reply"),
  ];
  const closed: number[] = [];
  const connect = (member: number) => ({ call: calls[member]!, close: () => closed.push(member) });

  const reply = callAnyMember(clock, { connect }, (client) => client.call("/", Buffer.alloc(0)));
  await clock.advanceAsync(3000);

  assert.deepEqual(closed, [0, 1, 2]);
  assert.equal(String(await reply), "reply");
});
