import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { bind, type ResponseStream, startServer } from "@flotilla/rpc";
import { type Claim, type Device, DRAPluginService } from "@flotilla/rpc/dra";
import { DRAResourceHealthService, type HealthStatus } from "@flotilla/rpc/dra-health";
import { RegistrationService } from "@flotilla/rpc/plugin-registration";

/**
 * Starts a driver that prepares the device `gpu-0` for each claim.
 * @param instance distinguishes several instances of the driver
 * @param fails returns why a claim can't be prepared or unprepared now, or "" if it can
 */
export async function startClaimDriver(
  root: string,
  name: string,
  fails: (call: string) => string = () => "",
  instance = "",
) {
  const calls: string[] = [];

  const handler = (call: string, claims: Claim[], devices: Device[]) => {
    const error = fails(call);
    if (!error) calls.push(...claims.map((claim) => `${call} ${claim.name}`));
    return { claims: Object.fromEntries(claims.map(({ uid }) => [uid, { devices, error }])) };
  };
  const device = {
    requestNames: ["one"],
    poolName: "n1",
    deviceName: "gpu-0",
    cdiDeviceIds: [`${name}/gpu=gpu-0`],
  };
  const driver = {
    nodePrepareResources: ({ claims }: { claims: Claim[] }) => handler("prepare", claims, [device]),
    nodeUnprepareResources: ({ claims }: { claims: Claim[] }) => handler("unprepare", claims, []),
  };

  const watchers = new Set<ResponseStream<any>>();
  const health = {
    nodeWatchResources: (_request: object, replies: ResponseStream<any>) =>
      void watchers.add(replies),
  };

  const dir = join(root, "plugins_registry");
  mkdirSync(dir, { recursive: true });
  const socket = join(dir, `${name}${instance}-reg.sock`);
  let registered = false;
  const registration = {
    getInfo: () => ({
      type: "DRAPlugin",
      name,
      endpoint: socket,
      supportedVersions: ["v1.DRAPlugin", "v1beta1.DRAPlugin", "v1alpha1.DRAResourceHealth"],
    }),
    notifyRegistrationStatus: ({ pluginRegistered }: { pluginRegistered: boolean }) => {
      registered = pluginRegistered;
      return {};
    },
  };

  const server = await startServer({
    address: `unix://${socket}`,
    services: [
      bind(DRAPluginService, driver),
      bind(DRAResourceHealthService, health),
      bind(RegistrationService, registration),
    ],
  });
  return {
    calls,
    registered: () => registered,
    /** Reports the device's health to the kubelet. */
    report(health: HealthStatus, message: string) {
      const device = { poolName: "n1", deviceName: "gpu-0" };
      const devices = [
        { device, health, message, lastUpdatedTime: 0, healthCheckTimeoutSeconds: 0 },
      ];
      for (const watcher of watchers) watcher.send({ devices });
    },
    async stop() {
      await server.stop();
      rmSync(socket, { force: true });
    },
  };
}
