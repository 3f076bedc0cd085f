import { createHash } from "node:crypto";
import type { Random } from "@flotilla/base";
import type { Affinity, Backend, Canary, Rule } from "../routing/route.ts";
import { type Call, getCookie, getHeader } from "./call.ts";

/** Picks a matching canary, or else one of the backends by weight. */
export function chooseBackend(call: Call, random: Random): Backend | undefined {
  for (const canary of call.rule.canaries ?? []) {
    if (canaryPreference(canary, call) ?? random.next() < canary.probability) return canary.backend;
  }
  return byWeight(call.rule, random);
}

/** Returns whether the client opts in to the canary or out of it. Undefined if it does neither. */
function canaryPreference({ header, cookie }: Canary, { request }: Call): boolean | undefined {
  const value = header && getHeader(request, header.name.toLowerCase());
  if (header && value !== undefined) {
    if (header.value !== undefined) {
      if (value === header.value) return true;
    } else if (header.pattern) {
      if (header.pattern.test(value)) return true;
    } else if (value === "always" || value === "never") {
      return value === "always";
    }
  }
  const choice = cookie && getCookie(request, cookie);
  return choice === "always" || choice === "never" ? choice === "always" : undefined;
}

function byWeight({ backends }: Rule, random: Random): Backend | undefined {
  const [first] = backends;
  if (backends.length === 1 && first && first.weight > 0) return first;
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  let left = random.next() * total;
  return backends.find(({ weight }) => {
    left -= weight;
    return left < 0;
  });
}

/** Returns the value of the affinity cookie for a pod. It doesn't show the pod's address. */
export const stickyValue = (address: string): string =>
  createHash("sha256").update(address).digest("hex").slice(0, 32);

/**
 * Returns the Set-Cookie value for session affinity, or undefined if the client already has that
 * cookie.
 */
export function stickyCookie(affinity: Affinity, call: Call, address: string): string | undefined {
  const value = stickyValue(address);
  if (getCookie(call.request, affinity.cookie) === value) return undefined;
  const secure = affinity.secure === "always" || call.url.scheme === "https";
  return `${affinity.cookie}=${value}${affinity.attributes}${secure ? "; Secure" : ""}`;
}
