import type { Clock } from "@flotilla/base";
import { type Call, getHeader, type LocalResponse, redirectResponse } from "./call.ts";
import { ConnectionLimits } from "./connection-limits.ts";
import { handleCors } from "./cors.ts";
import { createExternalAuth } from "./external-auth.ts";
import { isWithin } from "./networks.ts";
import { PasswordChecks } from "./passwords.ts";
import { RateLimits } from "./rate-limits.ts";

/** Returns a response to short-circuit the request, or undefined to continue. */
export type Check = (call: Call) => LocalResponse | undefined | Promise<LocalResponse | undefined>;

/**
 * Returns the filters that run before a request is proxied, in nginx's order: redirects come before
 * access control.
 */
export function createChecks(clock: Clock): readonly Check[] {
  const passwords = new PasswordChecks();
  const limits = new RateLimits(clock);
  const connections = new ConnectionLimits();

  return [
    ({ rule }) => rule.denyAll && { code: rule.denyAll.code, body: rule.denyAll.reason },
    (call) =>
      call.rule.httpsOnly && call.url.scheme === "http"
        ? redirectResponse(call, { code: 308, scheme: "https" })
        : undefined,
    (call) => call.rule.redirect && redirectResponse(call, call.rule.redirect),
    handleCors,
    ({ rule, client, done }) =>
      rule.connections && !connections.acquire(rule.connections, rule.owner, client, done)
        ? { code: 503 }
        : undefined,
    ({ rule: { rates, owner }, client }) =>
      rates?.every((rate) => limits.allows(rate, owner, client)) === false
        ? { code: 503 }
        : undefined,
    ({ rule: { allow, deny }, client }) =>
      (allow && !isWithin(allow, client)) || (deny && isWithin(deny, client))
        ? { code: 403 }
        : undefined,
    async (call) => {
      const { basicAuth } = call.rule;
      if (!basicAuth) return undefined;
      call.user = await passwords.check(basicAuth.users, getHeader(call.request, "authorization"));
      if (call.user !== undefined) return undefined;
      return {
        code: 401,
        headers: ["WWW-Authenticate", `Basic realm="${basicAuth.realm.replace(/["\\]/g, "\\$&")}"`],
      };
    },
    createExternalAuth(),
  ];
}
