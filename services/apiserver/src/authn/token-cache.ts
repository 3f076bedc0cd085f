import type { Clock } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import type { TokenAuthenticator, TokenUser } from "./authenticator.ts";

/** Upstream's TokenSuccessCacheTTL. Failures aren't cached. */
const TTL_MS = 10_000;
const MAX_ENTRIES = 10_000;

interface Success extends Pick<Call, "annotations" | "warnings"> {
  found: TokenUser;
  untilMs: number;
}

/**
 * Remembers each accepted token for ten seconds, as upstream does. So a token stays valid for that
 * long after its ServiceAccount or pod was deleted.
 */
export function cacheTokens(clock: Clock, authenticate: TokenAuthenticator): TokenAuthenticator {
  const successes = new Map<string, Success>();

  return async (token, audiences, output) => {
    const key = JSON.stringify([audiences, token]);
    let success = successes.get(key);
    if (!success || success.untilMs <= clock.monotonic()) {
      const own = { ...output, annotations: {}, warnings: [] };
      const found = await authenticate(token, audiences, own);
      if (!found) {
        Object.assign(output.annotations, own.annotations);
        return undefined;
      }

      if (successes.size >= MAX_ENTRIES) successes.clear();
      const { annotations, warnings } = own;
      success = { found, annotations, warnings, untilMs: clock.monotonic() + TTL_MS };
      successes.set(key, success);
    }

    Object.assign(output.annotations, success.annotations);
    output.warnings.push(...success.warnings);
    return success.found;
  };
}
