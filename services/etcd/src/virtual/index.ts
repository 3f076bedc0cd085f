// etcd members, disks, networks and clocks in virtual time, for simulations and the playground.
export { atOnce, type Enter, SimConnection, type Wire } from "./connection.ts";
export { Gate } from "./gate.ts";
export { SimMember } from "./member.ts";
export { HANG_UP_MS, QUIET, SILENT_MS, SimNetwork } from "./network.ts";
export { allTurns, Simulator, SimulatorClock } from "./simulator.ts";
