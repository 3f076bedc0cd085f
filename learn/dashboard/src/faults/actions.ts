// The actions that the dashboard offers for a node, component, pod or link.

import { COMMAND_NAMES, type FaultButton, getCommand } from "@flotilla/faults";
import type { ActionRequest, FaultRequest, Key, Table } from "@flotilla/recording";
import type { Selected } from "../state/dashboard.ts";
import { linkFaults } from "../state/links.ts";

export type Action = { act: ActionRequest } | { inject: FaultRequest; label: FaultButton["label"] };

/** Injected faults expire after this time, even if the dashboard is closed. */
const FAULT_DURATION_MS = 60_000;

/**
 * Returns the actions available in the target's current state. Each has either an action request or
 * a fault request.
 */
export function actionsFor(selected: Selected, table: Table): Action[] {
  const [type, first = "", second = ""] = selected.split("/");
  switch (type) {
    case "node":
      return nodeActions(first, getState(table, `node/${first}`));
    case "process":
      return processActions(`${second}@${first}`, getState(table, `process/${first}/${second}`));
    case "member":
      return memberActions(first, getState(table, `process/${first}/etcd`));
    case "leader": {
      const target = `${first.replace(/^kube-/, "")}-leader`;
      return listActs(target, ["kill", "pause"]);
    }
    case "pod":
      return listActs(`pod/${first}/${second}`, ["kill"]);
    case "link":
      return listFaults("link", [first, second]);
    default:
      return [];
  }
}

function getState(table: Table, key: Key): string {
  const entry = table.get(key);
  return entry && "state" in entry ? entry.state : "";
}

const listActs = (target: string, actions: ActionRequest["action"][]): Action[] =>
  actions.map((action) => ({ act: { action, target } }));

const listFaults = (selected: FaultButton["on"], targets: string[]): Action[] =>
  COMMAND_NAMES.flatMap((action) =>
    (getCommand(action).buttons ?? [])
      .filter(({ on }) => on === selected)
      .map(({ label, parameters }) => ({
        label,
        inject: { action, targets, ...parameters, durationMs: FAULT_DURATION_MS } as FaultRequest,
      })),
  );

function nodeActions(target: string, state: string): Action[] {
  if (state === "dead" || state === "stopped") return listActs(target, ["start"]);
  if (state === "paused") return listActs(target, ["resume", "kill"]);
  return [
    ...listActs(target, ["kill", "pause", "restart", "stop"]),
    ...listFaults("node", [target]),
  ];
}

function processActions(target: string, state: string): Action[] {
  // An unreachable process may be paused.
  if (state === "paused" || state === "unreachable") return listActs(target, ["resume", "kill"]);
  const acts = state === "running" ? listActs(target, ["kill", "pause", "restart"]) : [];
  return [...acts, ...listFaults("process", [target])];
}

function memberActions(nodeName: string, state: string): Action[] {
  const faults = state === "running" ? listFaults("member", [nodeName]) : [];
  return [...processActions(`etcd@${nodeName}`, state), ...faults];
}

/** Returns the active faults that affect this target. */
export function faultsOn(selected: Selected, table: Table): Key<"fault">[] {
  if (selected.startsWith("link/")) {
    return linkFaults(table)
      .filter(({ a, b }) => selected === `link/${a}/${b}`)
      .map(({ fault }) => fault);
  }
  const target = selected.startsWith("member/")
    ? `process/${selected.slice("member/".length)}/etcd`
    : selected;
  return [...table]
    .filter(
      ([, entry]) =>
        "targets" in entry && entry.targets.some((hit) => hit === target || hit === selected),
    )
    .map(([key]) => key as Key<"fault">);
}
