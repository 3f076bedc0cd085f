import { type FieldErrors, parseLabelSelector } from "@flotilla/api";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { errorMessage } from "@flotilla/base";
import { durationToMs } from "../kinds/duration.ts";
import { choice, duration, object, text, texts, withDescription } from "../kinds/schema.ts";

/**
 * A role such as "primary", which moves between pods. Exactly one of `command`, `lease` and
 * `service` is set.
 */
export interface Role {
  name: string;
  namespace: string;
  /** Selects the candidates. */
  labelSelector: string;
  command?: string[];
  container?: string;
  lease?: string;
  service?: string;
  holders: "one" | "many";
  interval: string;
  timeout: string;
  waitTimeout: string;
}

const METHODS = ["command", "lease", "service"] as const;
/** Each check may start a process in every candidate. */
const MIN_INTERVAL_MS = 50;

export const ROLE: JsonSchema = object(
  {
    name: withDescription(
      "A unique name, such as `primary`, by which faults refer to the role.",
      text,
    ),
    namespace: withDescription("The namespace of the candidates, the Lease and the Service.", {
      ...text,
      default: "default",
    }),
    labelSelector: withDescription(
      "Selects the candidates, such as `app=redis`. Those that don't hold the role are the holder's peers.",
      text,
    ),
    command: withDescription(
      "A command and its arguments, which runs in each candidate. It exits with 0 in the holder.",
      {
        ...texts,
        minItems: 1,
      },
    ),
    container: withDescription(
      "The container in which `command` runs. Defaults to the one that `kubectl exec` uses.",
      text,
    ),
    lease: withDescription(
      "The name of a Lease, whose holder has the role until the Lease expires.",
      text,
    ),
    service: withDescription("The name of a Service, whose ready endpoint has the role.", text),
    holders: withDescription(
      "Whether exactly one pod must hold the role when a fault starts, or at least one.",
      {
        ...choice("one", "many"),
        default: "one",
      },
    ),
    interval: withDescription("The time between two checks of who holds the role.", {
      ...duration,
      default: "1s",
    }),
    timeout: withDescription("The time after which `command`, or reading the Lease, fails.", {
      ...duration,
      default: "2s",
    }),
    waitTimeout: withDescription(
      "How long a fault waits if nobody holds the role, or too many do. The experiment is then aborted.",
      {
        ...duration,
        default: "30s",
      },
    ),
  },
  ["name", "labelSelector"],
);

/** Checks what the schema can't. */
export function validateRoles(roles: readonly Role[], path: string, errors: FieldErrors): void {
  for (const [i, role] of roles.entries()) {
    const at = `${path}[${i}]`;
    if (roles.findIndex(({ name }) => name === role.name) < i)
      errors.duplicate(`${at}.name`, role.name);
    const [method, second] = METHODS.filter((field) => role[field]);
    if (!method) errors.required(at, `one of ${METHODS.join(", ")}`);
    if (second) errors.forbidden(`${at}.${second}`, `may not be set together with ${method}`);
    if (role.container && !role.command)
      errors.forbidden(`${at}.container`, "only applies to command");
    for (const field of ["interval", "timeout"] as const) {
      if (durationToMs(role[field]) < MIN_INTERVAL_MS)
        errors.invalid(`${at}.${field}`, role[field], `must be at least ${MIN_INTERVAL_MS}ms`);
    }
    try {
      parseLabelSelector(role.labelSelector);
    } catch (error) {
      errors.invalid(`${at}.labelSelector`, role.labelSelector, errorMessage(error));
    }
  }
}
