import { UsageError } from "@flotilla/control/errors.ts";
import {
  COMMAND_NAMES,
  encodeFault,
  type FaultSpec,
  getCommand,
  InvalidFaultError,
  parseFault,
  supportsFault,
} from "@flotilla/faults";
import type { ActionRequest, FaultRequest } from "@flotilla/recording";
import { needsRealCluster } from "../nodes/actions.ts";
import { FAULT_CAPABILITIES } from "../nodes/faults.ts";

/** An action on the cluster, expressed as a dashboard request. */
export type Step = { readonly afterMs: number } & (
  | { readonly path: "act"; readonly request: ActionRequest }
  | { readonly path: "faults"; readonly request: FaultRequest }
);

const ACTIONS: readonly ActionRequest["action"][] = [
  "kill",
  "pause",
  "resume",
  "restart",
  "stop",
  "start",
];
/** The maximum duration of a fault, which applies if a step gives none. */
export const FOREVER_SECONDS = 3600;

const TIME = "(\\d+) ?s";
const STEP = new RegExp(`^(?:after ${TIME},? )?([a-z-]+) (.+?)(?: for ${TIME})?$`);

/**
 * Returns whether the playground can inject a fault, which doesn't depend on its targets or
 * amounts.
 */
function isSimulated(name: FaultSpec["action"]): boolean {
  const { targets, encode } = getCommand(name);
  const amounts = { delayMs: 1, lossPercent: 1, ageMs: 1, offsetMs: 1 };
  const kind = encode({ targets: [...targets], ...amounts });
  return supportsFault(FAULT_CAPABILITIES, { kind });
}

/**
 * Parses a step such as "kill etcd-leader" or "after 10s partition cp1 cp2 for 60s".
 * @throws UsageError
 */
export function readStep(text: string): Step {
  const [, after, verb = "", targets = "", durationSeconds] = STEP.exec(text.trim()) ?? [];
  const afterMs = Number(after ?? 0) * 1000;
  const action = ACTIONS.find((one) => one === verb);
  if (action && durationSeconds === undefined) {
    return { afterMs, path: "act", request: { action, target: targets } };
  }

  if (!COMMAND_NAMES.some((name) => name === verb)) {
    const verbs = [...new Set([...ACTIONS, ...COMMAND_NAMES.filter(isSimulated)])].join(", ");
    throw new UsageError(
      `invalid step "${text}". Use the form "kill etcd-leader" or "after 10s partition cp1 cp2 for 60s", with one of ${verbs}`,
    );
  }

  try {
    const spec = parseFault([verb, ...targets.split(/[ ,]+/)]);
    if (!supportsFault(FAULT_CAPABILITIES, encodeFault(spec))) {
      throw needsRealCluster(`The step "${text}"`);
    }

    const durationMs = Number(durationSeconds ?? FOREVER_SECONDS) * 1000;
    return { afterMs, path: "faults", request: { ...spec, durationMs } };
  } catch (error) {
    if (!(error instanceof InvalidFaultError)) throw error;
    throw new UsageError(`invalid step "${text}": ${error.message}`, { cause: error });
  }
}
