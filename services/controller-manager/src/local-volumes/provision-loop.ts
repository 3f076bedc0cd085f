import {
  getStorageClass,
  isAlreadyExists,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  SELECTED_NODE,
  StorageClasses,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { type EventRecorder, type Informer, objectKey, splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { planExpansion } from "./expansion.ts";
import { planProvision } from "./provision.ts";

interface Deps {
  recorder: EventRecorder;
  volumes: Informer<PersistentVolume>;
  nodes: Informer<Node>;
}

/** Creates and expands volumes for the claims that name this provisioner. */
export function startProvisioning(
  context: Needs<"client" | "informers">,
  { recorder, volumes, nodes }: Deps,
): void {
  const { client, informers } = context;
  const claims = informers.informer(PersistentVolumeClaims);
  const classes = informers.informer(StorageClasses);

  const loop = startReconciler(context, [claims, volumes, classes, nodes], {
    name: "local_volume_provision",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const claim = claims.lister.get(name, namespace);
      if (!claim) return;

      await expand(claim);

      const node = nodes.lister.get(claim.metadata.annotations?.[SELECTED_NODE] ?? "");
      const className = getStorageClass(claim) ?? "";
      const step = planProvision(claim, classes.lister.get(className), node);
      if (step.kind === "none") return;
      if (step.kind === "refuse") {
        const message = `failed to provision volume with StorageClass "${className}": ${step.why}`;
        recorder.event(claim, "Warning", "ProvisioningFailed", message);
        return;
      }

      recorder.event(
        claim,
        "Normal",
        "Provisioning",
        `External provisioner is provisioning volume for claim "${key}"`,
      );
      await client.create(PersistentVolumes, step.volume).catch((error) => {
        if (!isAlreadyExists(error)) throw error;
      });
      recorder.event(
        claim,
        "Normal",
        "ProvisioningSucceeded",
        `Successfully provisioned volume ${step.volume.metadata.name}`,
      );
    },
  });

  async function expand(claim: PersistentVolumeClaim): Promise<void> {
    const step = planExpansion(
      claim,
      volumes.lister.get(claim.spec?.volumeName ?? ""),
      rfc3339(context.clock.now()),
    );
    if (!step) return;
    if (step.volume) await client.update(PersistentVolumes, step.volume);
    await client.updateStatus(PersistentVolumeClaims, step.claim);
    if (step.needsNode) {
      recorder.event(
        claim,
        "Normal",
        "FileSystemResizeRequired",
        "Require file system resize of volume on node",
      );
    } else {
      recorder.event(claim, "Normal", "VolumeResizeSuccessful", "Resize volume succeeded");
    }
  }

  loop.watch(claims, selfKey);
  // A claim may reach the cache before its class or its node.
  const unbound = () =>
    claims.lister
      .list()
      .filter(({ spec }) => !spec?.volumeName)
      .map(({ metadata }) => objectKey(metadata));
  loop.watch(classes, unbound, { on: ["add"] });
  loop.watch(nodes, unbound, { on: ["add"] });
}
