import { request } from "node:http";
import { request as requestTls } from "node:https";
import { type Clock, sleep } from "@flotilla/base";

export interface Patience {
  limit_ms: number;
  pause_ms: number;
  /** Whether it may help to wait after this error. By default it may after all. */
  passes?: (error: unknown) => boolean;
}

/** Repeats an attempt until it succeeds. @throws the last error when the time is over, or one that doesn't pass */
export async function retry<T>(clock: Clock, times: Patience, attempt: () => Promise<T>): Promise<T> {
  const end_ms = clock.monotonic() + times.limit_ms;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (clock.monotonic() + times.pause_ms > end_ms || times.passes?.(error) === false) throw error;
    }
    await sleep(clock, times.pause_ms);
  }
}

/** Asks for a page of this host, whose certificate needs no check. Rejects unless the answer is 200. */
export const isHealthy = (url: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const failed = (cause: string) => reject(new Error(`The HTTP call equal to 'curl -sSL ${url}' returned ${cause}`));
    const ask = url.startsWith("https:") ? requestTls : request;
    const call = ask(url, { timeout: 5_000, agent: false, rejectUnauthorized: false }, (response) => {
      response.resume();
      if (response.statusCode === 200) resolve();
      else failed(`status code: ${response.statusCode}`);
    });
    call.on("timeout", () => call.destroy(new Error("no answer")));
    call.on("error", (error) => failed(`error: ${error.message}`));
    call.end();
  });
