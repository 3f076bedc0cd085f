import { Nodes, PersistentVolumes } from "@flotilla/api";
import type { Needs } from "../context.ts";
import { PROVISIONER } from "./provision.ts";
import { startProvisioning } from "./provision-loop.ts";
import { startRemoval } from "./removal-loop.ts";

/**
 * Starts the provisioner for the cluster's own StorageClass. Each volume is a directory on the node
 * that the scheduler has selected. The kubelet creates it when the first pod mounts it, and a
 * helper pod deletes it after the claim has been deleted.
 */
export function startLocalVolumeProvisioner(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const recorder = context.recorder(`${PROVISIONER}_provisioner`);
  const volumes = context.informers.informer(PersistentVolumes);
  const nodes = context.informers.informer(Nodes);
  startProvisioning(context, { recorder, volumes, nodes });
  startRemoval(context, { recorder, volumes, nodes });
}
