// Display names of nodes, components and objects.
import type { Key, PodEntry } from "@flotilla/recording";
import type { Texts } from "./en.ts";

/** Returns the parts of a key after its type: "process/cp1/etcd" has ["cp1", "etcd"]. */
export const splitKey = (key: string): string[] => key.split("/").slice(1);

/**
 * Returns a component's display name, such as "scheduler" for "kube-scheduler". Components without
 * a translation keep their name.
 */
export const componentName = (component: string, texts: Texts): string =>
  texts.parts[component] ?? component;

/** Returns the display name for the start of a sentence: "cp1", "The scheduler on cp2", "web-1". */
export function getDisplayName(key: Key | string, texts: Texts): string {
  const [type] = key.split("/");
  const parts = splitKey(key);
  switch (type) {
    case "process":
      return texts.on(componentName(parts[1] ?? "", texts), parts[0] ?? "");
    case "member":
      return texts.on(componentName("etcd", texts), parts[0] ?? "");
    case "leader":
      return componentName(parts[0] ?? "", texts);
    default:
      return parts.at(-1) ?? key;
  }
}

/** Returns the display name for use within a sentence, such as "the scheduler on cp2". */
export function getInnerName(key: Key | string, texts: Texts): string {
  const name = getDisplayName(key, texts);
  return /^(process|member)\//.test(key) ? name.charAt(0).toLowerCase() + name.slice(1) : name;
}

/**
 * Returns a pod's status as kubectl prints it, except that "Running" would hide a failing readiness
 * probe.
 */
export const podStatus = ({ status, ready }: PodEntry, texts: Texts): string =>
  status === "Running" && !ready ? texts.workloads.notReady : status;
