import { type Clock, sleep } from "@flotilla/base";
import type { RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import { type LiveTable, listEntries, type Outcome } from "@flotilla/recording";
import { stringify } from "yaml";
import type { Scenario } from "./scenario.ts";
import { readStep } from "./step.ts";

const POLL_INTERVAL_MS = 100;

export interface RunDeps {
  readonly clock: Clock;
  readonly live: LiveTable;
  /** The handlers of the dashboard's requests, which scenarios use too. */
  readonly handlers: Readonly<Record<string, RouteHandler>>;
}

/**
 * Runs a scenario: creates its objects once all nodes are ready, then runs its steps.
 * @throws Error if one fails
 */
export async function runScenario(
  { clock, live, handlers }: RunDeps,
  { objects = [], steps = [] }: Scenario,
): Promise<void> {
  if (objects.length + steps.length === 0) return;
  const isReady = () => {
    const nodes = [...listEntries(live.table, "node")];
    return nodes.length > 0 && nodes.every(([, { ready }]) => ready);
  };
  while (!isReady()) await sleep(clock, POLL_INTERVAL_MS);
  const send = (request: string, body: unknown) =>
    handlers[request]!(new URLSearchParams(), body, "");
  if (objects.length > 0) {
    const outcome = (await send("POST apply", {
      text: objects.map((one) => stringify(one)).join("---\n"),
    })) as Outcome<unknown>;
    if ("problem" in outcome) throw new Error(outcome.problem.message);
  }
  for (const { afterMs, path, request } of steps.map(readStep)) {
    await sleep(clock, afterMs);
    await send(`POST ${path}`, request);
  }
}
