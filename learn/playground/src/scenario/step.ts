import { UsageError } from "@flotilla/control/errors.ts";
import type { ActionRequest, FaultRequest } from "@flotilla/recording";

/** An action on the cluster, expressed as a dashboard request. */
export type Step = { readonly after_ms: number } & (
  | { readonly path: "act"; readonly request: ActionRequest }
  | { readonly path: "faults"; readonly request: FaultRequest }
);

const ACTIONS: readonly ActionRequest["action"][] = ["kill", "pause", "resume", "restart", "stop", "start"];
const FAULTS: readonly FaultRequest["action"][] = ["cut", "down", "pause", "slow-disk"];
/** A fault without a duration gets the maximum. */
const FOREVER_S = 3600;
const SLOW_DISK_MS = 500;

const TIME = "(\\d+) ?s";
const STEP = new RegExp(`^(?:after ${TIME},? )?([a-z-]+) (.+?)(?: for ${TIME})?$`);

/** Parses a step such as "kill etcd-leader" or "after 10s cut cp1 cp2 for 60s". @throws UsageError */
export function readStep(text: string): Step {
  const [, after, verb = "", targets = "", duration_s] = STEP.exec(text.trim()) ?? [];
  const after_ms = Number(after ?? 0) * 1000;
  const action = ACTIONS.find((one) => one === verb);
  if (action && duration_s === undefined) return { after_ms, path: "act", request: { action, target: targets } };
  const fault = FAULTS.find((one) => one === verb);
  if (!fault) {
    const verbs = [...new Set([...ACTIONS, ...FAULTS])].join(", ");
    throw new UsageError(
      `invalid step "${text}". Use the form "kill etcd-leader" or "after 10s cut cp1 cp2 for 60s", with one of ${verbs}`,
    );
  }
  const delay = fault === "slow-disk" ? { delayMs: SLOW_DISK_MS } : {};
  const durationMs = Number(duration_s ?? FOREVER_S) * 1000;
  return { after_ms, path: "faults", request: { action: fault, targets: targets.split(/[ ,]+/), durationMs, ...delay } };
}
