// etcd members, disks, networks and clocks in virtual time, for simulations and the playground.
export { type Enter, runInline, SimConnection, type Wire } from "./connection.ts";
export { Gate } from "./gate.ts";
export { SimMember } from "./member.ts";
export { CLOSE_DELAY_MS, HALF_OPEN_TIMEOUT_MS, QUIET, SimNetwork } from "./network.ts";
export { flushAllMicrotasks, Simulator, SimulatorClock } from "./simulator.ts";
