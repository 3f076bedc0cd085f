import assert from "node:assert/strict";
import { test } from "node:test";
import type { CommandContext } from "@flotilla/cluster-client/command-context.ts";
import { decodeFault, formatFault } from "@flotilla/faults";
import { EXAMPLE_FAULTS } from "@flotilla/faults/testing/examples.ts";
import type { InjectRequest } from "@flotilla/rpc/control";
import { Command } from "commander";
import { faultCommands } from "./faults.ts";

test("every fault round-trips through `chaos inject`", async () => {
  for (const spec of EXAMPLE_FAULTS) {
    const requests: InjectRequest[] = [];
    const control = { call: async (_: unknown, request: InjectRequest) => requests.push(request) };
    const context = {
      print() {},
      withCluster: (_: unknown, work: (session: object) => unknown) =>
        work({ control, settings: { output: "json" } }),
    };
    const chaos = new Command().exitOverride();
    faultCommands(chaos, context as unknown as CommandContext);

    await chaos.parseAsync(`inject ${formatFault(spec)} --for 1m`.split(" "), { from: "user" });
    assert.deepEqual(
      requests.map(({ fault, leaseMs }) => [decodeFault(fault!), leaseMs]),
      [[spec, 60_000]],
    );
  }
});
