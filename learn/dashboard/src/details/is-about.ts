import { type ClusterEvent, getSubject } from "@flotilla/recording";
import type { Selected } from "../state/dashboard.ts";

/** Returns whether an event concerns the selection. */
export function isAbout(event: ClusterEvent, selected: Selected): boolean {
  const [type, name, other] = selected.split("/");
  if (event.type === "raft-traced") return false;
  if (event.type === "request") return selected === getSubject(event);
  if (type === "link") {
    return (
      "targets" in event && [name, other].every((node) => event.targets.includes(`node/${node}`))
    );
  }
  const keys: unknown[] =
    type === "member"
      ? [selected, `process/${name}/etcd`]
      : type === "node"
        ? [selected, name]
        : [selected];
  return Object.values(event).some(
    (value) =>
      keys.includes(value) || (Array.isArray(value) && value.some((key) => keys.includes(key))),
  );
}
