import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "@flotilla/base";
import { DISK_DRIVER } from "@flotilla/cloud-api";
import type { Component } from "@flotilla/process";
import { bind, startServer } from "@flotilla/rpc";
import { NodeService } from "@flotilla/rpc/csi";
import { RegistrationService } from "@flotilla/rpc/plugin-registration";
import type { Mounter } from "./mounter.ts";
import { nodeHandlers } from "./node.ts";

export interface DiskDriverConfig {
  nodeName: string;
  /** The directory under which the devices of attached volumes appear. */
  nodeRoot: string;
  /** The kubelet's root directory. */
  kubeletDir: string;
}

/**
 * The name of the driver's socket. It is short, because a Unix socket path is limited to 107
 * characters and the kubelet's directory may be deeply nested.
 */
const SOCKET = "disk.sock";

/**
 * Serves the CSI node service, and registers it through a socket in the kubelet's plugin registry
 * directory.
 */
export async function createDiskDriver(
  { log, mounter }: { log: Logger; mounter: Mounter },
  config: DiskDriverConfig,
): Promise<Component> {
  const registry = join(config.kubeletDir, "plugins_registry");
  const endpoint = join(registry, SOCKET);
  mkdirSync(registry, { recursive: true });
  rmSync(endpoint, { force: true }); // a killed driver leaves a stale socket

  const registration = {
    getInfo: async () => ({
      type: "CSIPlugin",
      name: DISK_DRIVER,
      endpoint,
      supportedVersions: ["1.0.0"],
    }),
    notifyRegistrationStatus: async ({
      pluginRegistered,
      error,
    }: {
      pluginRegistered: boolean;
      error: string;
    }) => {
      if (pluginRegistered) {
        log.info("registered with the kubelet");
      } else {
        log.error("the kubelet rejected the driver", { error });
      }
      return {};
    },
  };

  const server = await startServer({
    address: `unix://${endpoint}`,
    services: [
      bind(NodeService, nodeHandlers(config, mounter)),
      bind(RegistrationService, registration),
    ],
  });

  return {
    async stop() {
      await server.stop();
      rmSync(endpoint, { force: true });
    },
  };
}
