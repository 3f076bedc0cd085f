import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { FakeClock } from "@flotilla/testing";
import { JwtTokens } from "../auth/jwt.ts";
import { SimpleTokens } from "../auth/simple-tokens.ts";
import type { StateMachine } from "../node/state-machine.ts";
import { Access } from "./access.ts";

function laggingMember(token: string) {
  const clock = new FakeClock();
  const tokens = new SimpleTokens(clock, 300);
  const stateMachine = { applied: 7, auth: { enabled: false, revision: 3 } };
  const access = new Access({
    stateMachine: stateMachine as StateMachine,
    clock,
    tokens,
    passwords: undefined as never,
    certAuth: false,
  });
  const users: string[] = [];
  const fail = (error: unknown) => users.push(String(error));
  access.run({ headers: { token }, session: undefined, canceled: false, fail }, (authInfo) =>
    users.push(authInfo.user),
  );
  return { clock, tokens, stateMachine, users };
}

test("a member that doesn't know yet that authentication is on waits for the token's log entry", () => {
  const { clock, tokens, stateMachine, users } = laggingMember("abc.9");
  clock.advance(50);
  assert.deepEqual(users, []);
  stateMachine.auth.enabled = true;
  stateMachine.applied = 9;
  tokens.assign("abc.9", "root");
  clock.advance(50);
  assert.deepEqual(users, ["root"]);
});

test("without authentication, a token from before a restore is eventually ignored", () => {
  const { clock, users } = laggingMember("abc.900");
  clock.advance(3000);
  assert.deepEqual(users, [""]);
  assert.deepEqual(laggingMember("abc.7").users, [""]);
});

test("requests that wait for the verification of a JWT keep their order, and later ones don't wait", async () => {
  const clock = new FakeClock();
  const tokens = new JwtTokens(clock, {
    method: "HS256",
    privateKey: Buffer.from("secret"),
    publicKey: undefined,
    ttlMs: 60_000,
  });
  const stateMachine = { auth: { enabled: true, revision: 3 } };
  const access = new Access({
    stateMachine: stateMachine as StateMachine,
    clock,
    tokens,
    passwords: undefined as never,
    certAuth: false,
  });

  const log: string[] = [];
  const run = (name: string, token: string, canceled = false) => {
    const fail = (error: unknown) => log.push(`${name} ${error}`);
    access.run({ headers: { token }, session: undefined, canceled, fail }, (authInfo) =>
      log.push(`${name} ${authInfo.user}`),
    );
  };
  const verified = (token: string) => tokens.verify(token).then(() => setImmediate());

  const token = await tokens.issue({ user: "alice", revision: 3 });
  run("first", token);
  run("canceled", token, true);
  run("second", token);
  await verified(token);
  run("third", token);
  assert.deepEqual(log.splice(0), ["first alice", "second alice", "third alice"]);

  clock.advance(61_000);
  run("expired", token);
  await verified(token);
  assert.match(log.join(), /^expired .*invalid auth token$/);
});
