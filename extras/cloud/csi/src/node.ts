import { mkdir, readlink, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { undefinedIfMissing } from "@flotilla/base";
import { devicePath } from "@flotilla/cloud-api";
import { run } from "@flotilla/process/command.ts";
import { Code, type Handlers, RpcError } from "@flotilla/rpc";
import { type NodeService, NodeServiceCapability_RPC_Type } from "@flotilla/rpc/csi";

/** As many as the smallest instances of real clouds can have. */
const VOLUMES_MAX = 16;

interface Machine {
  nodeName: string;
  machineRoot: string;
}

/**
 * The calls by which a kubelet mounts volumes. A volume's device is a link to the folder with its data, so a pod gets a link to this
 * folder. That also works where nobody may mount anything.
 */
export function nodeHandlers({ nodeName, machineRoot }: Machine): Handlers<typeof NodeService> {
  const unused = (call: string) => async (): Promise<never> => {
    throw new RpcError(Code.UNIMPLEMENTED, `this driver doesn't have the call ${call}`);
  };
  return {
    nodeGetInfo: async () => ({ nodeId: nodeName, maxVolumesPerNode: VOLUMES_MAX, accessibleTopology: undefined }),
    nodeGetCapabilities: async () => ({
      capabilities: [{ type: { $case: "rpc", value: { type: NodeServiceCapability_RPC_Type.VOLUME_MOUNT_GROUP } } }],
    }),
    async nodePublishVolume({ volumeId, targetPath, readonly, volumeCapability }) {
      if (volumeCapability?.accessType?.$case === "block") throw new RpcError(Code.INVALID_ARGUMENT, "block volumes are not supported");
      if (readonly) {
        throw new RpcError(
          Code.INVALID_ARGUMENT,
          "a disk can't be published read-only: set readOnly on the volumeMounts of the containers",
        );
      }
      const folder = await readlink(join(machineRoot, devicePath(volumeId))).catch(undefinedIfMissing);
      if (!folder) throw new RpcError(Code.NOT_FOUND, `the volume ${volumeId} is not attached to ${nodeName}`);
      const group = volumeCapability?.accessType?.$case === "mount" ? volumeCapability.accessType.value.volumeMountGroup : "";
      if (group) {
        await run(["chgrp", "-R", group, folder]);
        await run(["chmod", "-R", "g+rwX", folder]);
        await run(["chmod", "g+s", folder]); // new files get the same group
      }
      await rm(targetPath, { recursive: false, force: true });
      await mkdir(dirname(targetPath), { recursive: true });
      await symlink(folder, targetPath);
      return {};
    },
    async nodeUnpublishVolume({ targetPath }) {
      await rm(targetPath, { force: true });
      return {};
    },
    nodeStageVolume: unused("NodeStageVolume"),
    nodeUnstageVolume: unused("NodeUnstageVolume"),
    nodeExpandVolume: unused("NodeExpandVolume"),
  };
}
