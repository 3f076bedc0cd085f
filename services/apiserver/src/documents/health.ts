import { type HealthMetrics, healthPage, type HealthCheck as NamedCheck } from "@flotilla/process";
import { noSuchPath } from "../request/errors.ts";
import type { Reply } from "../request/reply.ts";

export interface HealthCheck extends NamedCheck {
  /** The endpoints that run this check. */
  on: readonly ("healthz" | "livez" | "readyz")[];
  /** Fetches the state that `check` reports. */
  probe?(): Promise<void>;
}

/** Runs the probes of the checks that a request selects, one after another as upstream does. */
export async function runProbes(
  path: string,
  checks: readonly HealthCheck[],
  query: URLSearchParams,
): Promise<void> {
  const [, endpoint, only] = path.split("/");
  const selected = checks
    .filter(({ on }) => on.some((each) => each === endpoint))
    .filter(({ name }) => (only ? name === only : !query.has("exclude", name)));
  for (const check of selected) await check.probe?.();
}

/**
 * Serves health checks as upstream does: /readyz, /readyz?verbose, /readyz/NAME and
 * /readyz?exclude=NAME.
 */
export function healthReply(
  path: string,
  checks: readonly HealthCheck[],
  query: URLSearchParams,
  metrics?: HealthMetrics,
): Reply {
  const endpoint = path.split("/")[1] as HealthCheck["on"][number];
  const applicable = checks.filter(({ on }) => on.includes(endpoint));
  const { code, body, headers } = healthPage(path, applicable, query, metrics);
  if (code === 404) throw noSuchPath();
  return { type: "document", code, contentType: "text/plain; charset=utf-8", body, headers };
}
