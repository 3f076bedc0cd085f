import type { Clock } from "@flotilla/base";
import type { ClientConfig, Credentials, ReadFile } from "./kubeconfig.ts";

/** Where a client gets the token that it sends with each call. */
export interface TokenSource {
  /** Returns undefined if the client has no token, for example because it has a certificate. */
  current(): string | undefined | Promise<string>;
  /** Discards a token that the server has rejected, so that the next call can use a new one. */
  invalidate(): void;
}

/**
 * Returns a function that gives the age in milliseconds of a credential issued now. It uses
 * whichever clock has advanced more, because the monotonic clock stops while the host sleeps, and
 * the wall clock may be set back.
 */
export function startAging(clock: Clock): () => number {
  const wallMs = clock.now();
  const monotonicMs = clock.monotonic();
  return () => Math.max(clock.now() - wallMs, clock.monotonic() - monotonicMs);
}

/** client-go also rereads a token file once a minute. */
const REREAD_MS = 60_000;

/**
 * Returns a function that yields the current bearer token, or undefined. If the token file cannot
 * be read, the last token stays in use.
 */
export function bearerToken(
  credentials: Credentials,
  deps: { clock: Clock; readFile: ReadFile },
): () => string | undefined {
  if (credentials.kind === "none") return () => undefined;
  if (credentials.kind === "token") return () => credentials.token;
  let token: string | undefined;
  let ageMs = () => Number.POSITIVE_INFINITY;
  return () => {
    if (ageMs() >= REREAD_MS) {
      try {
        token = deps.readFile(credentials.path).trim();
        ageMs = startAging(deps.clock);
      } catch (error) {
        if (token === undefined) throw error;
      }
    }
    return token;
  };
}

/**
 * Returns the headers with which a request acts as another user. They are the same for REST and
 * gRPC.
 */
export const impersonationHeaders = ({
  impersonate,
}: Pick<ClientConfig, "impersonate">): Record<string, string> | undefined =>
  impersonate && { "impersonate-user": impersonate.user, "impersonate-group": impersonate.group };
