import type { Probe } from "@flotilla/chaos-experiment";
import type { Attempt, RequestDeps } from "./attempt.ts";
import { httpCaller, targetUrl } from "./http.ts";

type PrometheusProbe = NonNullable<Probe["prometheus"]>;

const COMPARE: Record<PrometheusProbe["criteria"], (a: number, b: number) => boolean> = {
  "==": (a, b) => a === b,
  "!=": (a, b) => a !== b,
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
};

/** The result of an instant query. A sample is a Unix time and a value. */
type QueryResult =
  | { resultType: "vector"; result: { value: [number, string] }[] }
  | { resultType: "scalar"; result: [number, string] };

/**
 * Prepares a request to Prometheus's HTTP API. The returned function sends the request, and
 * resolves to the `data` of the response.
 * @param path the path below /api/v1/, with its query
 * @throws Error if the server's Service doesn't exist
 */
export async function prometheusCaller<Data>(
  server: Pick<PrometheusProbe, "url" | "service">,
  path: string,
  deps: RequestDeps,
): Promise<(signal: AbortSignal) => Promise<Data>> {
  const base = await targetUrl(server, deps);
  const url = new URL(`${base.url.pathname.replace(/\/$/, "")}/api/v1/${path}`, base.url);
  const call = httpCaller({ destination: { ...base, url }, method: "GET", headers: {} }, deps);
  return async (signal) => {
    const { status, text } = await call(signal);
    if (!text.startsWith("{")) throw new Error(`HTTP ${status} without a Prometheus response`);
    const { error, data } = JSON.parse(text) as { error?: string; data?: Data };
    if (!data) throw new Error(error ?? `HTTP ${status}`);
    return data;
  };
}

/** Parses the value of a sample. Prometheus writes infinity as "+Inf" and "-Inf". */
const parseValue = (text: string): number => Number(text.replace(/Inf$/, "Infinity"));

export async function prometheusAttempt(
  probe: PrometheusProbe,
  deps: RequestDeps,
): Promise<Attempt> {
  const { query, criteria, value } = probe;
  const call = await prometheusCaller<QueryResult>(
    probe,
    `query?query=${encodeURIComponent(query)}`,
    deps,
  );
  return async (signal) => {
    const data = await call(signal);
    const samples =
      data.resultType === "scalar" ? [data.result] : data.result.map((each) => each.value);
    if (samples.length === 0) throw new Error(`${query} has no value`);
    // NaN, as from 0/0, means that there is no data. It must not satisfy "!=".
    const wrong = samples
      .map(([, text]) => parseValue(text))
      .find((number) => Number.isNaN(number) || !COMPARE[criteria](number, value));
    if (wrong !== undefined) throw new Error(`${query} is ${wrong}, and not ${criteria} ${value}`);
  };
}
