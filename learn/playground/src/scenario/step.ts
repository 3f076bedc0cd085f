import { UsageError } from "@flotilla/control/errors.ts";
import type { ActionRequest, FaultRequest } from "@flotilla/recording";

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
const FAULTS: readonly FaultRequest["action"][] = ["cut", "down", "pause", "slow-disk"];
/** A fault without a duration gets the maximum. */
const FOREVER_SECONDS = 3600;
const SLOW_DISK_MS = 500;

const TIME = "(\\d+) ?s";
const STEP = new RegExp(`^(?:after ${TIME},? )?([a-z-]+) (.+?)(?: for ${TIME})?$`);

/**
 * Parses a step such as "kill etcd-leader" or "after 10s cut cp1 cp2 for 60s".
 * @throws UsageError
 */
export function readStep(text: string): Step {
  const [, after, verb = "", targets = "", durationSeconds] = STEP.exec(text.trim()) ?? [];
  const afterMs = Number(after ?? 0) * 1000;
  const action = ACTIONS.find((one) => one === verb);
  if (action && durationSeconds === undefined)
    return { afterMs, path: "act", request: { action, target: targets } };
  const fault = FAULTS.find((one) => one === verb);
  if (!fault) {
    const verbs = [...new Set([...ACTIONS, ...FAULTS])].join(", ");
    throw new UsageError(
      `invalid step "${text}". Use the form "kill etcd-leader" or "after 10s cut cp1 cp2 for 60s", with one of ${verbs}`,
    );
  }
  const delay = fault === "slow-disk" ? { delayMs: SLOW_DISK_MS } : {};
  const durationMs = Number(durationSeconds ?? FOREVER_SECONDS) * 1000;
  return {
    afterMs,
    path: "faults",
    request: { action: fault, targets: targets.split(/[ ,]+/), durationMs, ...delay },
  };
}
