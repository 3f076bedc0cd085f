import type { Clock } from "@flotilla/base";
import { Channel } from "@flotilla/rpc";
import {
  type ContainerAllocateResponse,
  type Device,
  type DevicePluginOptions,
  DevicePluginService,
} from "@flotilla/rpc/device-plugin";

const ALLOCATE_TIMEOUT_MS = 30_000;
const PRE_START_TIMEOUT_MS = 30_000;

/** The connection to a registered device plugin. */
export class DevicePlugin {
  readonly options: DevicePluginOptions;
  private readonly channel: Channel;

  constructor(clock: Clock, socket: string, options: DevicePluginOptions | undefined) {
    this.options = options ?? { preStartRequired: false, getPreferredAllocationAvailable: false };
    this.channel = new Channel(`unix://${socket}`, { clock });
  }

  /** Calls `changed` with each new device list. Resolves when the connection closes. */
  async watch(changed: (devices: Device[]) => void): Promise<void> {
    try {
      for await (const { devices } of this.channel.replies(DevicePluginService.listAndWatch, {})) {
        changed(devices);
      }
    } catch {
      // The plugin has exited or the kubelet has closed the connection. The caller treats both
      // alike.
    }
  }

  async allocate(devicesIDs: string[]): Promise<ContainerAllocateResponse> {
    const request = { containerRequests: [{ devicesIDs }] };
    const { containerResponses } = await this.channel.call(DevicePluginService.allocate, request, {
      timeoutMs: ALLOCATE_TIMEOUT_MS,
    });
    return containerResponses[0] ?? { envs: {}, mounts: [], devices: [], annotations: {} };
  }

  /** Returns the devices that the plugin would choose, or an empty list if it has no preference. */
  async prefer(
    availableDeviceIDs: string[],
    mustIncludeDeviceIDs: string[],
    allocationSize: number,
  ): Promise<string[]> {
    if (!this.options.getPreferredAllocationAvailable) return [];
    const request = {
      containerRequests: [{ availableDeviceIDs, mustIncludeDeviceIDs, allocationSize }],
    };
    const reply = await this.channel.call(DevicePluginService.getPreferredAllocation, request, {
      timeoutMs: ALLOCATE_TIMEOUT_MS,
    });
    return reply.containerResponses[0]?.deviceIDs ?? [];
  }

  async preStart(devicesIDs: string[]): Promise<void> {
    if (!this.options.preStartRequired) return;
    await this.channel.call(
      DevicePluginService.preStartContainer,
      { devicesIDs },
      { timeoutMs: PRE_START_TIMEOUT_MS },
    );
  }

  close(): void {
    this.channel.close();
  }
}
