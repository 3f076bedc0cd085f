import type { Node } from "@flotilla/api";
import type { Emitters } from "../emitters.ts";
import type { NodePlugins } from "../plugins/node-plugins.ts";
import type { PodWorkers } from "../worker/pod-workers.ts";
import type { LocalNode } from "./local-node.ts";
import type { NodeNetwork } from "./network.ts";
import type { RuntimeWatch } from "./runtime-watch.ts";

export interface NodeUpdateDeps {
  localNode: LocalNode;
  network: NodeNetwork;
  runtimeWatch: RuntimeWatch;
  workers: PodWorkers;
  emitters: Emitters;
  plugins: NodePlugins | undefined;
}

/**
 * Handles an update of this node's Node object. Reconfigures the pod network if the pod CIDR has
 * changed.
 */
export function onNodeUpdate(
  { localNode, network, runtimeWatch, workers, emitters, plugins }: NodeUpdateDeps,
  node: Node,
): void {
  const first = localNode.object === undefined;
  // A node that was deleted and registered again lists no volumes in use, so they could be detached
  // while they are mounted.
  if (localNode.object && localNode.object.metadata.uid !== node.metadata.uid) {
    void plugins?.volumes.resyncVolumesInUse();
  }
  localNode.object = node;
  // Mirror pods need the node as their owner, so they can only be created now.
  if (first) workers.wakeAll();
  if (network.serves(node)) return;
  const before = network.problem();
  void network.update({ localNode: node }).then(() => {
    if (before === network.problem()) return;
    runtimeWatch.checkNow();
    emitters.node.send();
  });
}
