import type { Devices } from "../devices/manager.ts";
import type { Host } from "../host/host.ts";

const NO_DEVICES: Devices = {
  async start() {},
  async stop() {},
  async allocate() {},
  prepare: async () => [],
  report: () => ({ capacity: {}, allocatable: {} }),
  available: () => [],
  assigned: () => [],
  health: () => [],
};

type Hardware = Pick<
  Host,
  "machineInfo" | "oomScoreAdjMin" | "network" | "startSlots" | "createDevices" | "createPlugins"
>;

/**
 * Returns what all simulated hosts have in common: no devices, no CSI or DRA plugins, and a pod
 * network that is always ready.
 */
export const simulatedHardware = (node: string): Hardware => ({
  machineInfo: {
    hostname: node,
    machineID: node,
    systemUUID: node,
    bootID: node,
    kernelVersion: "6.1",
    osImage: "simulated",
    operatingSystem: "linux",
    architecture: "amd64",
    swapBytes: 0,
    appArmor: false,
  },
  oomScoreAdjMin: -1000,
  network: { problem: () => undefined, serves: () => true, async update() {} },
  // Starting a container takes no CPU here, so any number can start at once.
  startSlots: { tryAcquire: () => () => {} },
  createDevices: () => NO_DEVICES,
  createPlugins: () => undefined,
});
