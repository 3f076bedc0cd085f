import { BUILTIN_GATEWAY_CONTROLLER, type Condition, type Int64, replaceCondition } from "@flotilla/api";
import type { Address } from "../published.ts";
import type { GatewayVerdict, ParentVerdict, Verdict } from "./compile.ts";
import type { AnyRoute, Gateway, ParentStatus } from "./types.ts";

interface Observed extends Condition {
  observedGeneration?: Int64;
}

/** Returns the conditions with the new verdicts. The time of a condition only changes with its status. */
export function applyVerdicts(
  old: readonly Condition[] | undefined,
  verdicts: readonly Verdict[],
  generation: Int64 | undefined,
  now_ms: number,
): Condition[] {
  return verdicts.reduce<Observed[]>(
    (conditions, one) => replaceCondition<Observed>(conditions, { ...one, observedGeneration: generation }, now_ms),
    [...(old ?? [])],
  );
}

export function gatewayStatus(
  gateway: Gateway,
  verdict: GatewayVerdict,
  addresses: readonly Address[],
  now_ms: number,
): NonNullable<Gateway["status"]> {
  const { generation } = gateway.metadata;
  const { refused, listeners } = verdict;
  const broken = listeners.some(({ conditions }) => conditions.some(({ type, status }) => type === "Accepted" && status === "False"));
  const accepted = { type: "Accepted", status: "True", reason: broken ? "ListenersNotValid" : "Accepted", message: "" };
  const unassigned = { reason: "AddressNotAssigned", message: "the Gateway's service has no address yet" };
  const missing = refused ? { reason: "Invalid", message: refused.message } : addresses.length === 0 ? unassigned : undefined;
  const own: Verdict[] = [
    refused ? { ...accepted, status: "False", ...refused } : accepted,
    { type: "Programmed", status: missing ? "False" : "True", reason: "Programmed", message: "", ...missing },
  ];
  return {
    addresses: addresses.map(({ ip, hostname }) => (ip ? { type: "IPAddress", value: ip } : { type: "Hostname", value: hostname! })),
    conditions: applyVerdicts(gateway.status?.conditions, own, generation, now_ms),
    listeners: listeners.map((listener) => {
      const old = gateway.status?.listeners?.find(({ name }) => name === listener.name);
      return { ...listener, conditions: applyVerdicts(old?.conditions, listener.conditions, generation, now_ms) };
    }),
  };
}

/** Replaces our part of a route's status. Other controllers have parts of their own. */
export function routeStatus(route: AnyRoute, verdicts: readonly ParentVerdict[], now_ms: number): { parents: ParentStatus[] } {
  const before = route.status?.parents ?? [];
  const key = ({ parentRef: { group, kind, namespace, name, sectionName, port } }: Pick<ParentStatus, "parentRef">) =>
    [group, kind, namespace, name, sectionName, port].join(" ");
  const own = verdicts.map((verdict) => {
    const old = before.find((one) => one.controllerName === BUILTIN_GATEWAY_CONTROLLER && key(one) === key(verdict));
    return { ...verdict, conditions: applyVerdicts(old?.conditions, verdict.conditions, route.metadata.generation, now_ms) };
  });
  return { parents: [...before.filter(({ controllerName }) => controllerName !== BUILTIN_GATEWAY_CONTROLLER), ...own] };
}
