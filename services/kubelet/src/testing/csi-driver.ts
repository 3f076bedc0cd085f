import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bind, type Code, RpcError, type RunningServer, startServer } from "@flotilla/rpc";
import { NodeService } from "@flotilla/rpc/csi";
import { RegistrationService } from "@flotilla/rpc/plugin-registration";

export interface DriverOptions {
  versions?: string[];
  maxVolumes?: number;
  topology?: Record<string, string>;
  /** Whether the driver also expands volumes on the node. */
  expands?: boolean;
  /** The kubelet's own path of its directory, if the driver runs outside of its node. */
  kubeletDirectory?: string;
  /** Called before each call. It can throw to fail the call, with a gRPC code if necessary. */
  before?(call: string): void;
}

/**
 * Starts a minimal storage driver. Each of its volumes is a directory with a file that contains the
 * volume's ID.
 */
export async function startCsiDriver(root: string, name: string, options: DriverOptions = {}) {
  const calls: string[] = [];
  const requests: any[] = [];
  const statuses: { pluginRegistered: boolean; error: string }[] = [];

  const handler =
    (call: string, reply: (request: any) => object = () => ({})) =>
    (request: any): any => {
      try {
        options.before?.(call);
        const response = reply(request);
        if (request.volumeId) calls.push(`${call} ${request.volumeId}`);
        if (request.volumeId) requests.push(request);
        return response;
      } catch (error) {
        const { code = 13, message } = error as { code?: Code; message: string };
        throw new RpcError(code, message);
      }
    };

  const real = (path: string) =>
    options.kubeletDirectory ? path.replace(options.kubeletDirectory, root) : path;
  const node = nodeCalls(name, options, handler, real);

  const dir = join(root, "plugins_registry");
  mkdirSync(dir, { recursive: true });
  const socket = join(dir, `${name}-reg.sock`);
  const endpoint = options.kubeletDirectory
    ? socket.replace(root, options.kubeletDirectory)
    : socket;
  const registration = {
    getInfo: handler("register", () => ({
      type: "CSIPlugin",
      name,
      endpoint,
      supportedVersions: options.versions ?? ["1.0.0"],
    })),
    notifyRegistrationStatus: handler("status", (status) => {
      statuses.push(status);
      return {};
    }),
  };

  const server: RunningServer = await startServer({
    address: `unix://${socket}`,
    services: [bind(NodeService, node), bind(RegistrationService, registration)],
  });
  return {
    calls,
    requests,
    statuses,
    async stop() {
      await server.stop();
      rmSync(socket, { force: true });
    },
  };
}

type HandlerFactory = (call: string, reply?: (request: any) => object) => (request: any) => any;

function nodeCalls(
  name: string,
  options: DriverOptions,
  handler: HandlerFactory,
  real: (path: string) => string,
) {
  const capability = (type: number) => ({ type: { $case: "rpc", value: { type } } });

  return {
    nodeGetInfo: handler("info", () => ({
      nodeId: `node-of-${name}`,
      maxVolumesPerNode: options.maxVolumes ?? 0,
      accessibleTopology: options.topology && { segments: options.topology },
    })),
    nodeGetCapabilities: handler("capabilities", () => ({
      capabilities: [capability(1), ...(options.expands ? [capability(3)] : [])],
    })),
    nodeStageVolume: handler("stage"),
    nodeUnstageVolume: handler("unstage"),
    nodePublishVolume: handler("publish", ({ targetPath, volumeId }) => {
      mkdirSync(real(targetPath), { recursive: true });
      writeFileSync(join(real(targetPath), "name"), volumeId);
      return {};
    }),
    nodeExpandVolume: handler("expand", ({ capacityRange }) => ({
      capacityBytes: capacityRange.requiredBytes,
    })),
    nodeUnpublishVolume: handler("unpublish", ({ targetPath }) => {
      rmSync(real(targetPath), { recursive: true, force: true });
      return {};
    }),
  };
}
