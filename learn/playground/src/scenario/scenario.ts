import type { KubeObject } from "@flotilla/api";
import { FAILOVER_MODES, type Failover } from "@flotilla/cluster-spec/failover.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import { parse } from "yaml";
import { pack, unpack } from "./packed.ts";
import { readStep } from "./step.ts";

/** Describes what happens in a cluster that is opened from a link. It is encoded in the link. */
export interface Scenario {
  /** A question that is shown to the user. */
  readonly question?: string;
  /** A seed makes the run deterministic, down to each message between nodes. */
  readonly seed?: number;
  /** The initial simulation speed: 0.1 to 100 times real time. */
  readonly speed?: number;
  /** "fast" turns on the failover shortcuts. */
  readonly failover?: Failover;
  /** Created once all nodes are ready. */
  readonly objects?: readonly KubeObject[];
  /**
   * Faults that are then injected in order: "kill etcd-leader", "after 10s cut cp1 cp2 for 60s".
   */
  readonly steps?: readonly string[];
}

const CHECKS: Record<keyof Scenario, (value: unknown) => boolean> = {
  question: (value) => typeof value === "string",
  seed: (value) => Number.isSafeInteger(value) && Number(value) >= 0,
  speed: (value) => typeof value === "number" && value >= 0.1 && value <= 100,
  failover: (value) => FAILOVER_MODES.some((mode) => mode === value),
  objects: (value) =>
    Array.isArray(value) && value.every((one) => one?.apiVersion && one.kind && one.metadata?.name),
  steps: (value) => Array.isArray(value) && value.every((one) => typeof one === "string"),
};

/**
 * Parses a scenario in YAML, or in the packed form from `writeScenario`.
 * @throws UsageError
 */
export async function readScenario(text: string): Promise<Scenario> {
  const isPacked = /^[\w-]+$/.test(text);
  let found: Scenario;
  try {
    found = parse(isPacked ? await unpack(text, "deflate-raw") : text);
  } catch (error) {
    throw new UsageError(
      isPacked ? "this link is truncated or corrupted" : (error as Error).message,
      { cause: error },
    );
  }

  if (typeof found !== "object" || found === null)
    throw new UsageError(
      "a scenario must be an object with fields such as question, objects and steps",
    );
  for (const [field, value] of Object.entries(found)) {
    const isValid = CHECKS[field as keyof Scenario];
    if (!isValid)
      throw new UsageError(
        `unknown scenario field "${field}"; valid fields: ${Object.keys(CHECKS).join(", ")}`,
      );
    if (!isValid(value))
      throw new UsageError(`invalid value for scenario field "${field}": ${JSON.stringify(value)}`);
  }
  for (const step of found.steps ?? []) readStep(step);
  return found;
}

/** Packs a scenario for a link. */
export const writeScenario = (scenario: Scenario): Promise<string> =>
  pack(JSON.stringify(scenario), "deflate-raw");
