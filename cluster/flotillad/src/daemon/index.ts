/**
 * What `flotilla up`, `start`, `stop` and `down` do, one after another, and how flotillad itself is kept running. Start with `daemon.ts`, then
 * `up/wait-ready.ts`.
 */
export { Daemon, type DaemonPorts } from "./daemon.ts";
export { removeCluster } from "./remove/remove.ts";
export { becomeSole, soleName } from "./singleton-lock.ts";
export { createWatchdog } from "./watchdog.ts";
