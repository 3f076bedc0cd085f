import { mkdir, readlink, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { undefinedIfMissing } from "@flotilla/base";
import { devicePath } from "@flotilla/cloud-api";
import { run } from "@flotilla/process/command.ts";
import { Code, type Handlers, RpcError } from "@flotilla/rpc";
import { type NodeService, NodeServiceCapability_RPC_Type } from "@flotilla/rpc/csi";
import type { Mounter } from "./mounter.ts";

/** The attachment limit of the smallest instances in real clouds. */
const MAX_VOLUMES = 16;

interface NodeConfig {
  nodeName: string;
  nodeRoot: string;
}

/**
 * Returns the CSI node service. A volume's device is a symlink to its data directory, and
 * publishing mounts that directory.
 */
export function nodeHandlers(
  { nodeName, nodeRoot }: NodeConfig,
  mounter: Mounter,
): Handlers<typeof NodeService> {
  const unimplemented = (call: string) => async (): Promise<never> => {
    throw new RpcError(Code.UNIMPLEMENTED, `${call} is not implemented`);
  };

  return {
    nodeGetInfo: async () => ({
      nodeId: nodeName,
      maxVolumesPerNode: MAX_VOLUMES,
      accessibleTopology: undefined,
    }),
    nodeGetCapabilities: async () => ({
      capabilities: [
        {
          type: {
            $case: "rpc",
            value: { type: NodeServiceCapability_RPC_Type.VOLUME_MOUNT_GROUP },
          },
        },
      ],
    }),
    async nodePublishVolume({ volumeId, targetPath, readonly, volumeCapability }) {
      if (volumeCapability?.accessType?.$case === "block") {
        throw new RpcError(Code.INVALID_ARGUMENT, "block volumes are not supported");
      }
      if (readonly) {
        throw new RpcError(
          Code.INVALID_ARGUMENT,
          "a disk can't be published read-only: set readOnly on the volumeMounts of the containers",
        );
      }

      const dir = await readlink(join(nodeRoot, devicePath(volumeId))).catch(undefinedIfMissing);
      if (!dir) {
        throw new RpcError(Code.NOT_FOUND, `the volume ${volumeId} is not attached to ${nodeName}`);
      }

      await mkdir(targetPath, { recursive: true });
      await mounter.mount(dir, targetPath);

      const group =
        volumeCapability?.accessType?.$case === "mount"
          ? volumeCapability.accessType.value.volumeMountGroup
          : "";
      if (group) {
        await run(["chgrp", "-R", group, targetPath]);
        await run(["chmod", "-R", "g+rwX", targetPath]);
        await run(["chmod", "g+s", targetPath]); // new files get the same group
      }
      return {};
    },
    async nodeUnpublishVolume({ targetPath }) {
      await mounter.unmount(targetPath);
      await rmdir(targetPath).catch(undefinedIfMissing);
      return {};
    },
    nodeStageVolume: unimplemented("NodeStageVolume"),
    nodeUnstageVolume: unimplemented("NodeUnstageVolume"),
    nodeExpandVolume: unimplemented("NodeExpandVolume"),
  };
}
