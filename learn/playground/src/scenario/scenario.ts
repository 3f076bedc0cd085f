import { ConfigFileError } from "@flotilla/api/custom/config-file.ts";
import { parseFile } from "@flotilla/api/custom/file-format.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type * as z from "zod";
import { pack, unpack } from "./packed.ts";
import { SCENARIO_SCHEMA } from "./schema.ts";
import { readStep } from "./step.ts";

/** Describes what happens in a cluster that is opened from a link. It is encoded in the link. */
export type Scenario = z.output<typeof SCENARIO_SCHEMA>;

/**
 * Parses a scenario in YAML, or in the packed form from `writeScenario`.
 * @throws UsageError
 */
export async function readScenario(text: string): Promise<Scenario> {
  const isPacked = /^[\w-]+$/.test(text);
  const source = isPacked ? await unpackLink(text) : text;

  try {
    const scenario = parseFile(source, SCENARIO_SCHEMA, "the scenario");
    // As upstream's, the validator rounds the minimum down if the value is an integer.
    if (scenario.speed === 0) throw new UsageError("the scenario's speed must be at least 0.1");
    for (const step of scenario.steps ?? []) readStep(step);
    return scenario;
  } catch (error) {
    if (!(error instanceof ConfigFileError)) throw error;
    throw new UsageError(error.message, { cause: error });
  }
}

async function unpackLink(text: string): Promise<string> {
  try {
    return await unpack(text, "deflate-raw");
  } catch (error) {
    throw new UsageError("this link is truncated or corrupted", { cause: error });
  }
}

/** Packs a scenario for a link. */
export const writeScenario = (scenario: Scenario): Promise<string> =>
  pack(JSON.stringify(scenario), "deflate-raw");
