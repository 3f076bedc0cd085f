import type { Node } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import { sameRoute } from "./routes.ts";

/** How often the routes are checked, in case another process has changed them. */
const ROUTE_CHECK_MS = 30_000;

export interface NodeWatcher {
  localNode(node: Node): void;
  /** Called when the nodes or their addresses have changed, and also periodically. */
  routes(nodes: Node[]): void;
}

/**
 * Reports changes to this kubelet's Node, and changes to other nodes that affect the routes to
 * their pods.
 */
export function watchNodes(
  clock: Clock,
  nodes: Informer<Node>,
  self: string,
  watcher: NodeWatcher,
  signal: AbortSignal,
  checkMs = ROUTE_CHECK_MS,
): void {
  const routes = () => watcher.routes(nodes.lister.list());
  const changed = (node: Node, old?: Node) => {
    if (node.metadata.name === self) {
      watcher.localNode(node);
    } else if (!old || !sameRoute(node, old)) {
      routes();
    }
  };
  nodes.subscribe({ add: changed, update: changed, delete: routes });
  const timer = clock.setInterval(routes, checkMs);
  signal.addEventListener("abort", () => timer.cancel(), { once: true });
}
