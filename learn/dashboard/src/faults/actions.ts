// The actions that the dashboard offers for a node, component, pod or link.
import type { ActionRequest, FaultRequest, Key, Table } from "@flotilla/recording";
import type { Selected } from "../state/dashboard.ts";
import { linkFaults } from "../state/links.ts";
import type { Texts } from "../text/en.ts";

export interface Action {
  label: keyof Texts["actions"];
  act?: ActionRequest;
  inject?: FaultRequest;
}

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
      return nodeActions(first, stateOf(table, `node/${first}`));
    case "process":
      return processActions(`${second}@${first}`, stateOf(table, `process/${first}/${second}`));
    case "member":
      return memberActions(first, stateOf(table, `process/${first}/etcd`));
    case "leader": {
      const target = `${first.replace(/^kube-/, "")}-leader`;
      return (["kill", "pause"] as const).map((action) => ({
        label: action,
        act: { action, target },
      }));
    }
    case "pod":
      return [{ label: "kill", act: { action: "kill", target: `pod/${first}/${second}` } }];
    case "link":
      return linkActions([first, second]);
    default:
      return [];
  }
}

function stateOf(table: Table, key: Key): string {
  const entry = table.get(key);
  return entry && "state" in entry ? entry.state : "";
}

function nodeActions(target: string, state: string): Action[] {
  const act = (action: ActionRequest["action"]): Action => ({
    label: action,
    act: { action, target },
  });
  if (state === "dead" || state === "stopped") return [act("start")];
  if (state === "paused") return [act("resume"), act("kill")];
  return [act("kill"), act("pause"), act("restart"), act("stop")];
}

function processActions(target: string, state: string): Action[] {
  const act = (action: ActionRequest["action"]): Action => ({
    label: action,
    act: { action, target },
  });
  // An unreachable process may be paused.
  if (state === "paused" || state === "unreachable") return [act("resume"), act("kill")];
  const down: Action = {
    label: "down",
    inject: { action: "down", targets: [target], durationMs: FAULT_DURATION_MS },
  };
  return state === "running" ? [act("kill"), act("pause"), act("restart"), down] : [down];
}

function memberActions(nodeName: string, state: string): Action[] {
  const slow: Action = {
    label: "slowDisk",
    inject: {
      action: "slow-disk",
      targets: [nodeName],
      delayMs: 300,
      durationMs: FAULT_DURATION_MS,
    },
  };
  return [...processActions(`etcd@${nodeName}`, state), ...(state === "running" ? [slow] : [])];
}

function linkActions(targets: string[]): Action[] {
  const fault = { targets, durationMs: FAULT_DURATION_MS };
  return [
    { label: "cut", inject: { ...fault, action: "cut" } },
    { label: "oneWay", inject: { ...fault, action: "cut", oneWay: true } },
    { label: "delay", inject: { ...fault, action: "delay", delayMs: 100 } },
    { label: "loss", inject: { ...fault, action: "loss", lossPercent: 20 } },
  ];
}

/** Returns the active faults that affect this target. */
export function faultsOn(selected: Selected, table: Table): Key<"fault">[] {
  if (selected.startsWith("link/")) {
    return linkFaults(table).flatMap(({ a, b, fault }) =>
      selected === `link/${a}/${b}` ? [fault] : [],
    );
  }
  const target = selected.startsWith("member/")
    ? `process/${selected.slice("member/".length)}/etcd`
    : selected;
  return [...table].flatMap(([key, entry]) =>
    "targets" in entry && entry.targets.some((hit) => hit === target || hit === selected)
      ? [key as Key<"fault">]
      : [],
  );
}
