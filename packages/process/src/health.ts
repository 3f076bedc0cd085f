import type { HealthMetrics } from "./health-metrics.ts";

export interface HealthCheck {
  name: string;
  /** Returns the failure reason, or undefined if healthy. */
  check(): string | undefined;
}

export interface HealthPage {
  code: 200 | 404 | 500;
  body: string;
  headers: Record<string, string>;
}

const NO_SNIFFING = { "X-Content-Type-Options": "nosniff" };

/**
 * Builds the response to /healthz, /healthz?verbose, /healthz?exclude=NAME and /healthz/NAME in the
 * format that all Kubernetes components use.
 * @param path starts with the endpoint: /healthz, /livez or /readyz
 * @param metrics records the results
 */
export function healthPage(
  path: string,
  checks: readonly HealthCheck[],
  query: URLSearchParams,
  metrics?: HealthMetrics,
): HealthPage {
  const [, endpoint = "", ...rest] = path.split("/");
  if (rest.length > 0) return oneCheck(checks.find(({ name }) => name === rest.join("/")));

  const unknown = new Set(query.getAll("exclude"));
  const lines: string[] = [];
  let failed = false;

  for (const { name, check } of checks) {
    if (unknown.delete(name)) {
      lines.push(`[+]${name} excluded: ok`);
      continue;
    }
    const passed = check() === undefined;
    metrics?.record(name, endpoint, passed);
    if (passed) {
      lines.push(`[+]${name} ok`);
    } else {
      failed = true;
      // This endpoint is unauthenticated, so the reason is withheld. Only /healthz/NAME returns it.
      lines.push(`[-]${name} failed: reason withheld`);
    }
  }

  if (unknown.size > 0) {
    const names = [...unknown].sort().map((name) => JSON.stringify(name));
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names.join(", ")}`);
  }

  if (!failed && !query.has("verbose")) return { code: 200, body: "ok", headers: NO_SNIFFING };
  const body = `${lines.join("\n")}\n${endpoint} check ${failed ? "failed" : "passed"}\n`;
  return { code: failed ? 500 : 200, body, headers: NO_SNIFFING };
}

function oneCheck(found: HealthCheck | undefined): HealthPage {
  if (!found) return { code: 404, body: "404 page not found\n", headers: NO_SNIFFING };
  const fault = found.check();
  if (fault === undefined) return { code: 200, body: "ok", headers: {} };
  return { code: 500, body: `internal server error: ${fault}\n`, headers: NO_SNIFFING };
}
