// Reads the results of k6's JSON output (https://grafana.com/docs/k6/latest/results-output/real-time/json/).
import * as z from "zod";
import type { Sample } from "../measure/samples.ts";

/** See https://grafana.com/docs/k6/latest/javascript-api/error-codes/. */
const REQUEST_TIMEOUT = "1050";
const DIAL_TIMEOUT = "1211";
const DIAL_TIMEOUT_MS = 30_000;
/** A check that fails this soon after a request has failed is most likely about that request. */
const CHECK_DELAY_MS = 100;
const MIN_ERROR_STATUS = 100;

const POINT = z.object({
  type: z.literal("Point"),
  metric: z.enum(["http_req_duration", "checks"]),
  data: z.object({
    time: z.string(),
    value: z.number(),
    tags: z.record(z.string(), z.string()).nullish(),
  }),
});

type Data = z.output<typeof POINT>["data"];

/** Turns the lines that one k6 process prints into samples. */
export class K6Reader {
  private readonly timeoutMs: number;
  private readonly toMonotonic: (unixMs: number) => number;
  private lastFailureMs = -Infinity;

  /** @param timeoutMs a slower request has failed, even if k6 has waited for its response */
  constructor(timeoutMs: number, toMonotonic: (unixMs: number) => number) {
    this.timeoutMs = timeoutMs;
    this.toMonotonic = toMonotonic;
  }

  /** Returns the result of a request or of a failed check, or undefined for any other line. */
  read(line: string): Sample | undefined {
    const point = parsePoint(line);
    if (!point) return undefined;
    const { metric, data } = point;
    const endMs = this.toMonotonic(Date.parse(data.time));

    if (metric === "checks") {
      if (data.value !== 0 || endMs - this.lastFailureMs < CHECK_DELAY_MS) return undefined;
      return { startMs: endMs, endMs, error: `the check "${data.tags?.["check"]}" failed` };
    }

    const { durationMs, error } = this.judge(data);
    if (error) this.lastFailureMs = endMs;
    return { startMs: endMs - durationMs, endMs, error };
  }

  private judge({ value: durationMs, tags }: Data) {
    const { status, error, error_code: code, expected_response: expected } = tags ?? {};
    const timeout = (limitMs: number) => `no response within ${Math.round(limitMs)} ms`;

    // The duration leaves out the time for connecting.
    if (code === DIAL_TIMEOUT) {
      return { durationMs: DIAL_TIMEOUT_MS, error: timeout(this.timeoutMs) };
    }
    if (code === REQUEST_TIMEOUT) {
      const waitedMs = durationMs < 1 ? this.timeoutMs : durationMs;
      return { durationMs: waitedMs, error: timeout(Math.min(waitedMs, this.timeoutMs)) };
    }
    if (durationMs > this.timeoutMs) return { durationMs, error: timeout(this.timeoutMs) };
    if (expected !== "false" && !error) return { durationMs, error: undefined };
    return {
      durationMs,
      error: error ?? (Number(status) >= MIN_ERROR_STATUS ? `HTTP ${status}` : "no response"),
    };
  }
}

function parsePoint(line: string): z.output<typeof POINT> | undefined {
  // Most lines are about other metrics.
  if (!/"metric":"(http_req_duration|checks)"/.test(line)) return undefined;
  try {
    return POINT.safeParse(JSON.parse(line)).data;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
