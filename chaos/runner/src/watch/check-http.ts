import type { Clock } from "@flotilla/base";
import type { StatusCheckSpec } from "@flotilla/chaos-experiment";
import { matchesStatus, type Outcome } from "@flotilla/chaos-experiment";
import type { RequestDeps } from "./attempt.ts";
import { httpCaller, reachableUrl } from "./http.ts";
import { CheckError } from "./output.ts";
import { tryOnce } from "./repeat.ts";

export interface HttpCheckResult {
  outcome: Outcome;
  /** Why the check failed. */
  why?: string;
  /** The body of a response with the wrong status. */
  output?: string | undefined;
}

/** Makes one request of a status check. */
export async function checkHttp(
  { http, timeoutSeconds }: StatusCheckSpec,
  clock: Clock,
  deps: RequestDeps,
): Promise<HttpCheckResult> {
  const { url, method, body, criteria } = http;
  const headers = Object.fromEntries(
    Object.entries(http.headers ?? {}).map(([name, values]) => [name, values.join(", ")]),
  );
  const attempt = async (signal: AbortSignal) => {
    const call = httpCaller(
      {
        destination: await reachableUrl(url, deps, signal),
        method,
        headers,
        ...(body === undefined ? {} : { body }),
      },
      deps,
    );
    const { status, text } = await call(signal);
    if (!matchesStatus(status, criteria)) {
      throw new CheckError(`HTTP ${status}, and not ${criteria.statusCode}`, text);
    }
  };
  const { error: why, output } = await tryOnce(clock, attempt, timeoutSeconds * 1000);
  return why === undefined ? { outcome: "Success" } : { outcome: "Failure", why, output };
}
