import {
  BUILTIN_GATEWAY_CONTROLLER,
  type Condition,
  type Int64,
  replaceCondition,
} from "@flotilla/api";
import type { AnyRoute, Gateway, ParentStatus } from "@flotilla/api/gateway-api.ts";
import type { Address } from "../published.ts";
import type { DesiredCondition, DesiredGatewayStatus, DesiredParentStatus } from "./compile.ts";

interface Observed extends Condition {
  observedGeneration?: Int64;
}

/**
 * Merges the desired conditions into the old ones. lastTransitionTime only changes with a
 * condition's status.
 */
export function mergeConditions(
  old: readonly Condition[] | undefined,
  desiredList: readonly DesiredCondition[],
  generation: Int64 | undefined,
  nowMs: number,
): Condition[] {
  return desiredList.reduce<Observed[]>(
    (conditions, one) =>
      replaceCondition<Observed>(conditions, { ...one, observedGeneration: generation }, nowMs),
    [...(old ?? [])],
  );
}

export function gatewayStatus(
  gateway: Gateway,
  desired: DesiredGatewayStatus,
  addresses: readonly Address[],
  nowMs: number,
): NonNullable<Gateway["status"]> {
  const { generation } = gateway.metadata;
  const { rejected, listeners } = desired;
  const broken = listeners.some(({ conditions }) =>
    conditions.some(({ type, status }) => type === "Accepted" && status === "False"),
  );

  const accepted = {
    type: "Accepted",
    status: "True",
    reason: broken ? "ListenersNotValid" : "Accepted",
    message: "",
  };
  const unassigned = {
    reason: "AddressNotAssigned",
    message: "the Gateway's service has no address yet",
  };
  const missing = rejected
    ? { reason: "Invalid", message: rejected.message }
    : addresses.length === 0
      ? unassigned
      : undefined;

  const managedConditions: DesiredCondition[] = [
    rejected ? { ...accepted, status: "False", ...rejected } : accepted,
    {
      type: "Programmed",
      status: missing ? "False" : "True",
      reason: "Programmed",
      message: "",
      ...missing,
    },
  ];

  return {
    addresses: addresses.map(({ ip, hostname }) =>
      ip ? { type: "IPAddress", value: ip } : { type: "Hostname", value: hostname! },
    ),
    conditions: mergeConditions(gateway.status?.conditions, managedConditions, generation, nowMs),
    listeners: listeners.map((listener) => {
      const old = gateway.status?.listeners?.find(({ name }) => name === listener.name);
      return {
        ...listener,
        conditions: mergeConditions(old?.conditions, listener.conditions, generation, nowMs),
      };
    }),
  };
}

/**
 * Replaces this controller's entries in a route's status, and keeps the entries of other
 * controllers.
 */
export function routeStatus(
  route: AnyRoute,
  desiredList: readonly DesiredParentStatus[],
  nowMs: number,
): { parents: ParentStatus[] } {
  const before = route.status?.parents ?? [];
  const key = ({
    parentRef: { group, kind, namespace, name, sectionName, port },
  }: Pick<ParentStatus, "parentRef">) =>
    [group, kind, namespace, name, sectionName, port].join(" ");

  const managedConditions = desiredList.map((desired) => {
    const old = before.find(
      (one) => one.controllerName === BUILTIN_GATEWAY_CONTROLLER && key(one) === key(desired),
    );
    return {
      ...desired,
      conditions: mergeConditions(
        old?.conditions,
        desired.conditions,
        route.metadata.generation,
        nowMs,
      ),
    };
  });

  return {
    parents: [
      ...before.filter(({ controllerName }) => controllerName !== BUILTIN_GATEWAY_CONTROLLER),
      ...managedConditions,
    ],
  };
}
