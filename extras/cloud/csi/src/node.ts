import { mkdir, readlink, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { undefinedIfMissing } from "@flotilla/base";
import { devicePath } from "@flotilla/cloud-api";
import { run } from "@flotilla/process/command.ts";
import { Code, type Handlers, RpcError } from "@flotilla/rpc";
import { type NodeService, NodeServiceCapability_RPC_Type } from "@flotilla/rpc/csi";

/** The attachment limit of the smallest instances in real clouds. */
const MAX_VOLUMES = 16;

interface NodeConfig {
  nodeName: string;
  nodeRoot: string;
}

/**
 * The CSI node service. A volume's device is a symlink to its data directory, and publishing
 * creates another symlink to it, so no mount privileges are needed.
 */
export function nodeHandlers({ nodeName, nodeRoot }: NodeConfig): Handlers<typeof NodeService> {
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
      if (volumeCapability?.accessType?.$case === "block")
        throw new RpcError(Code.INVALID_ARGUMENT, "block volumes are not supported");
      if (readonly) {
        throw new RpcError(
          Code.INVALID_ARGUMENT,
          "a disk can't be published read-only: set readOnly on the volumeMounts of the containers",
        );
      }

      const dir = await readlink(join(nodeRoot, devicePath(volumeId))).catch(undefinedIfMissing);
      if (!dir)
        throw new RpcError(Code.NOT_FOUND, `the volume ${volumeId} is not attached to ${nodeName}`);

      const group =
        volumeCapability?.accessType?.$case === "mount"
          ? volumeCapability.accessType.value.volumeMountGroup
          : "";
      if (group) {
        await run(["chgrp", "-R", group, dir]);
        await run(["chmod", "-R", "g+rwX", dir]);
        await run(["chmod", "g+s", dir]); // new files get the same group
      }

      await rm(targetPath, { recursive: false, force: true });
      await mkdir(dirname(targetPath), { recursive: true });
      await symlink(dir, targetPath);
      return {};
    },
    async nodeUnpublishVolume({ targetPath }) {
      await rm(targetPath, { force: true });
      return {};
    },
    nodeStageVolume: unimplemented("NodeStageVolume"),
    nodeUnstageVolume: unimplemented("NodeUnstageVolume"),
    nodeExpandVolume: unimplemented("NodeExpandVolume"),
  };
}
