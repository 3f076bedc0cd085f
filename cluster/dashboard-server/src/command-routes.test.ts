import assert from "node:assert/strict";
import { test } from "node:test";
import { formatFault } from "@flotilla/faults";
import { EXAMPLE_FAULTS } from "@flotilla/faults/testing/examples.ts";
import { type ActionReply, LiveTable } from "@flotilla/recording";
import { ActiveFault, type Fault } from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing";
import { faultList } from "./collectors/faults.ts";
import { type CommandBackend, commandFormatter, commandRoutes } from "./command-routes.ts";

/** Sends a request of the dashboard, and returns what it then shows. */
async function inject(request: object) {
  const active = ActiveFault.create({ id: "1" });
  const leases = {
    inject: async (fault: Fault) => Object.assign(active, { fault }),
    list: async () => [active],
  };
  const backend = { faults: { leases } };
  const routes = commandRoutes(
    backend as unknown as CommandBackend,
    commandFormatter(() => "flotilla"),
  );
  const reply = (await routes["POST faults"]!(new URLSearchParams(), request, "")) as ActionReply;

  const clock = new FakeClock();
  const live = new LiveTable(() => {});
  await faultList({ clock, live, ...backend } as never).poll(undefined as never);
  return { command: reply.command, entry: live.get("fault/1") };
}

test("every fault round-trips through the dashboard", async () => {
  for (const spec of EXAMPLE_FAULTS) {
    const { command, entry } = await inject({ ...spec, durationMs: 60_000 });
    assert.equal(command, `flotilla chaos inject ${formatFault(spec)} --for 60s`);
    assert.deepEqual([entry?.action, entry?.spec], [spec.action, spec]);
  }
});

test("a fault without targets or without a duration is refused", async () => {
  await assert.rejects(inject({ action: "pause", durationMs: 1 }), /UsageError: invalid targets/);
  await assert.rejects(inject({ action: "pause", targets: ["cp1"] }), /UsageError: .* duration/);
});
