import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { AgentFault } from "./agent-fault.ts";
import { FaultAgent } from "./fault-agent.ts";

/**
 * A fake agent: a shell script that reports an effect for each task, and completion for tasks
 * without a kind.
 */
const agentThat = (reports: string) => `echo; while read -r task; do case "$task" in
  *kind*) echo '{"id":"x",${reports}}' ;;
  *) echo '{"id":"x","hits":2,"text":"hit twice","ended":true}' ;;
esac; done`;
const AGENT = agentThat('"hits":2,"text":"hit twice"');

function setup(script: string) {
  const clock = new FakeClock();
  const target = { identity: "first", starts: 0 };
  const agents = { started: 0 };
  const find = async () => ({
    identity: target.identity,
    task: async () => {
      target.starts += 1;
      return {
        $case: "dns" as const,
        value: { queries: undefined, responses: undefined, fault: undefined },
      };
    },
  });
  const command = () => {
    agents.started += 1;
    return ["sh", "-c", script];
  };
  const agent = new FaultAgent({ clock, command, env: { PATH: process.env["PATH"]! } });
  return { clock, target, agents, agent, fault: new AgentFault("x", find, { clock, agent }) };
}

test("a fault is reinjected when its target restarts, and keeps its count", async () => {
  const { clock, target, fault } = setup(AGENT);
  await fault.apply();
  assert.deepEqual(await fault.effect(), { hits: 2, text: "hit twice" });
  clock.advance(1000);
  await fault.apply();
  assert.equal(target.starts, 1, "the target is the same");
  target.identity = "second";
  clock.advance(1000);
  await fault.apply();
  assert.equal(target.starts, 2);
  assert.equal((await fault.effect()).hits, 4);
  await fault.heal();
  await fault.heal();
  assert.equal((await fault.effect()).hits, 4);
  clock.advance(60_000);
});

test("if the agent crashes, a new one takes over", async () => {
  const { clock, target, fault } = setup(`read -r task; echo '{"id":"x","hits":1,"text":"hit"}'`);
  await fault.apply();
  const deadlineMs = systemClock.monotonic() + 180_000;
  while (target.starts < 2 && systemClock.monotonic() < deadlineMs) {
    await new Promise<void>((resolve) => systemClock.setTimeout(resolve, 10));
    clock.advance(1000);
    await fault.apply();
  }
  assert.equal(target.starts, 2);
  await fault.heal();
});

test("the agent's error is propagated", async () => {
  const { clock, fault } = setup(agentThat('"problem":"nft is needed"'));
  await assert.rejects(fault.apply(), /nft is needed/);
  clock.advance(60_000);
});

test("the agent exits after a minute without faults", async () => {
  const { clock, agents, agent, fault } = setup(AGENT);
  await agent.prepare();
  clock.advance(59_000);
  await fault.apply();
  clock.advance(600_000);
  await fault.heal();
  assert.equal(agents.started, 1, "it doesn't exit while there is a fault");
  clock.advance(60_000);
  await agent.prepare();
  assert.equal(agents.started, 2);
  clock.advance(60_000);
});
