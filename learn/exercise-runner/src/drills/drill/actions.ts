import type { Action } from "@flotilla/exercises/drills";
import type { ClusterEvent } from "@flotilla/recording";
import { USER_AGENT } from "./shell.ts";

const UNAUTHORIZED = 401;

/**
 * Picks the learner's actions from a cluster's recording: writes from the audit log, and restarts.
 */
export const actionsIn = (events: readonly ClusterEvent[]): Action[] =>
  events.map(toAction).filter((action) => action !== undefined);

function toAction(event: ClusterEvent): Action | undefined {
  if (event.type === "acted") {
    return { atMs: event.at, text: `${event.action} ${event.targets.join(" ")}` };
  }
  if (event.type !== "request" || event.client === USER_AGENT || event.user.startsWith("system:")) {
    return undefined;
  }
  // A component whose credentials are rejected has no user name.
  if (event.code === UNAUTHORIZED) return undefined;
  const [resource, subresource] = event.resource.split("/");
  const object = [resource, event.name, subresource].filter(Boolean).join("/");
  const text = `${event.verb} ${object}${event.namespace && resource !== "namespaces" ? ` -n ${event.namespace}` : ""}`;
  return { atMs: event.at, text, ...(event.code >= 400 && { failed: true }) };
}
