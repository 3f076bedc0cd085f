import { join } from "node:path";
import { bind, Channel, type ResponseStream, type RunningServer, startServer } from "@flotilla/rpc";
import { DevicePluginService, RegistrationService } from "@flotilla/rpc/device-plugin";
import { realClock } from "@flotilla/testing/real-clock.ts";

/**
 * Starts a minimal device plugin. Each device adds a variable, a mount, a device file and an
 * annotation to its container.
 */
export async function startDevicePlugin(
  dir: string,
  resourceName: string,
  devices: Record<string, string>,
) {
  const calls: string[] = [];
  const watchers = new Set<ResponseStream<any>>();
  const list = () => ({
    devices: Object.entries(devices).map(([id, health]) => ({
      ID: id,
      health,
      topology: undefined,
    })),
  });

  const handlers = {
    getDevicePluginOptions: () => ({
      preStartRequired: true,
      getPreferredAllocationAvailable: true,
    }),
    listAndWatch(_request: object, replies: ResponseStream<any>) {
      watchers.add(replies);
      replies.send(list());
    },
    getPreferredAllocation: ({ containerRequests: [r] }: any) => ({
      containerResponses: [
        {
          deviceIDs: [...r.mustIncludeDeviceIDs, ...[...r.availableDeviceIDs].reverse()].slice(
            0,
            r.allocationSize,
          ),
        },
      ],
    }),
    allocate: ({ containerRequests: [{ devicesIDs }] }: any) => {
      calls.push(`allocate ${devicesIDs}`);
      const ids = devicesIDs.join(",");
      return {
        containerResponses: [
          {
            envs: { VISIBLE_DEVICES: ids },
            mounts: [{ containerPath: "/driver", hostPath: "/tmp", readOnly: true }],
            devices: [
              {
                containerPath: `/dev/toy-${devicesIDs[0]}`,
                hostPath: "/dev/null",
                permissions: "rw",
              },
            ],
            annotations: { "example.com/devices": ids },
          },
        ],
      };
    },
    preStartContainer: ({ devicesIDs }: any) => {
      calls.push(`pre-start ${devicesIDs}`);
      return {};
    },
  };

  const endpoint = `${resourceName.replace("/", "-")}.sock`;
  const server: RunningServer = await startServer({
    address: `unix://${join(dir, endpoint)}`,
    services: [bind(DevicePluginService, handlers)],
  });

  return {
    calls,
    register(version = "v1beta1"): Promise<void> {
      const kubelet = new Channel(`unix://${join(dir, "kubelet.sock")}`, { clock: realClock });
      const options = { preStartRequired: true, getPreferredAllocationAvailable: true };
      const registered = kubelet.call(RegistrationService.register, {
        version,
        endpoint,
        resourceName,
        options,
      });
      return registered.then(() => {}).finally(() => kubelet.close());
    },
    set(id: string, health: string): void {
      devices[id] = health;
      for (const watcher of watchers) watcher.send(list());
    },
    stop: () => server.stop(),
  };
}
