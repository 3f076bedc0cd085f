import { apiError } from "@flotilla/api";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import { isLongRunning, isMutating } from "../request/request-info.ts";
import { runUntilSent } from "./until-sent.ts";

/**
 * Limits concurrent requests by --max-requests-inflight and --max-mutating-requests-inflight,
 * where 0 means no limit. Long-running requests aren't counted.
 */
export class Inflight {
  private readonly limits: { mutating: number; reading: number };
  readonly running = { mutating: 0, reading: 0 };

  constructor(reading: number, mutating: number) {
    this.limits = { reading, mutating };
  }

  /**
   * Runs the handler within the limit of in-flight requests.
   * @throws ApiError TooManyRequests if the limit is reached
   */
  async run(call: Call, handler: () => Promise<Reply>): Promise<Reply> {
    // Administrators must be able to repair an overloaded server, so system:masters has no limit,
    // as upstream.
    if (isLongRunning(call) || call.user.groups.includes("system:masters")) return handler();
    const kind = isMutating(call.info) ? "mutating" : "reading";
    if (this.limits[kind] > 0 && this.running[kind] >= this.limits[kind]) {
      if (call.stats) call.stats.isThrottled = true;
      throw apiError("TooManyRequests", "The server is busy, please try again later.", {
        retryAfterSeconds: 1,
      });
    }
    this.running[kind]++;
    return runUntilSent(call, handler, () => this.running[kind]--);
  }
}
