import { SHELL_WRAPPER } from "@flotilla/supervisor";
import type { Sandbox } from "./sandbox.ts";

/**
 * The command prefix that drops CAP_SYS_TIME and CAP_SYS_MODULE. Nodes share the host's clock and
 * kernel modules. Without these capabilities, `date -s` and `modprobe` fail on a node and in its
 * pods.
 */
const WITHOUT_HOST_CAPABILITIES = ["setpriv", "--bounding-set=-sys_time,-sys_module", "--"];

/** Returns the command prefix that runs a process in some namespaces of a node's process 1. */
export const enterNamespaces = (initPid: number, flags: readonly string[]): string[] => [
  ...WITHOUT_HOST_CAPABILITIES,
  "nsenter",
  `--target=${initPid}`,
  ...flags,
  "--",
];

/**
 * Returns the command prefix that runs a service on the node. In a PID namespace, the service's
 * parent is a shell, because nsenter(1) would stop itself when the service is paused.
 */
export const enterAsService = (sandbox: Sandbox): string[] =>
  sandbox.hasPidNamespace ? [...sandbox.enter(["--no-fork"]), ...SHELL_WRAPPER] : sandbox.enter();
