import { type FieldErrors, parseLabelSelector } from "@flotilla/api";
import { text } from "@flotilla/api/custom/file-format.ts";
import { errorMessage } from "@flotilla/base";
import * as z from "zod";
import { durationToMs } from "../kinds/duration.ts";
import { duration, someTexts } from "./fields.ts";

/**
 * A role such as "primary", which moves between pods. Exactly one of `command`, `lease`,
 * `service` and `leaderOf` is set.
 */
export type Role = z.output<typeof ROLE>;

const METHODS = ["command", "lease", "service", "leaderOf"] as const;
/**
 * The minimum time between two checks of a role. Each check may start a process in every candidate.
 */
const MIN_INTERVAL_MS = 50;

export const ROLE = z.strictObject({
  name: text.describe("A unique name, such as `primary`, by which faults refer to the role."),
  namespace: text
    .default("default")
    .describe("The namespace of the candidates, the Lease and the Service."),
  labelSelector: text.describe(
    "Selects the candidates, such as `app=redis`. Those that don't hold the role are the holder's peers.",
  ),
  command: someTexts
    .optional()
    .describe(
      "A command and its arguments, which runs in each candidate. It exits with 0 in the holder.",
    ),
  container: text
    .optional()
    .describe(
      "The container in which `command` runs. Defaults to the one that `kubectl exec` uses.",
    ),
  lease: text
    .optional()
    .describe("The name of a Lease, whose holder has the role until the Lease expires."),
  service: text.optional().describe("The name of a Service, whose ready endpoint has the role."),
  leaderOf: text
    .optional()
    .describe(
      "The name of a workload with the client `etcd`, `nats` or `rabbitmq`. The server that leads its data has the role.",
    ),
  holders: z
    .enum(["one", "many"])
    .default("one")
    .describe("Whether exactly one pod must hold the role when a fault starts, or at least one."),
  interval: duration.default("1s").describe("The time between two checks of who holds the role."),
  timeout: duration
    .default("2s")
    .describe("The time after which `command`, or reading the Lease, fails."),
  waitTimeout: duration
    .default("30s")
    .describe(
      "How long a fault waits if nobody holds the role, or too many do. The experiment is then aborted.",
    ),
});

/** Checks what the schema can't. */
export function validateRoles(roles: readonly Role[], path: string, errors: FieldErrors): void {
  for (const [i, role] of roles.entries()) {
    const at = `${path}[${i}]`;
    if (roles.findIndex(({ name }) => name === role.name) < i) {
      errors.duplicate(`${at}.name`, role.name);
    }
    const [method, second] = METHODS.filter((field) => role[field]);
    if (!method) errors.required(at, `one of ${METHODS.join(", ")}`);
    if (second) errors.forbidden(`${at}.${second}`, `may not be set together with ${method}`);
    if (role.container && !role.command) {
      errors.forbidden(`${at}.container`, "only applies to command");
    }
    for (const field of ["interval", "timeout"] as const) {
      if (durationToMs(role[field]) < MIN_INTERVAL_MS) {
        errors.invalid(`${at}.${field}`, role[field], `must be at least ${MIN_INTERVAL_MS}ms`);
      }
    }
    try {
      parseLabelSelector(role.labelSelector);
    } catch (error) {
      errors.invalid(`${at}.labelSelector`, role.labelSelector, errorMessage(error));
    }
  }
}
