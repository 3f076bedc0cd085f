import { join } from "node:path";
import { type Clock, errorMessage, type Logger, type Random, retry } from "@flotilla/base";
import {
  type ClusterSpec,
  componentEnv,
  getGateway,
  type Install,
  type Layout,
  nodeCommand,
} from "@flotilla/cluster-spec";
import { replaceFile } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { Channel, isUnsent, type UnaryMethod } from "@flotilla/rpc";
import { HollowNodesService, type HollowState } from "@flotilla/rpc/hollow";
import { Supervised } from "@flotilla/supervisor";
import { hollowKubeconfig, loadCas } from "../certificates/index.ts";
import type { Driver } from "./driver.ts";

export const HOLLOW_COMPONENT = "hollow-nodes";
const KUBELET_PORT = 10250;
/** How long the process may take to start or to respond. */
const TIMEOUT_MS = 30_000;
const RETRY_MS = 100;

/** The process that runs all hollow nodes of a cluster. It has no state of its own. */
export interface HollowProcess {
  /** The process ID, or undefined if the process isn't running. */
  readonly pid: number | undefined;
  /** How often the process has exited unexpectedly. */
  readonly restarts: number;
  /** Starts the process, or adopts the one that an earlier flotillad has started. */
  start(spec: ClusterSpec): Promise<void>;
  stop(): Promise<void>;
  /**
   * Sends the desired state of the hollow nodes to the process.
   * @throws Error if the process doesn't respond
   */
  apply(state: HollowState): Promise<void>;
  /** Resolves to the number of nodes that aren't Ready yet. */
  starting(): Promise<number>;
}

export const hollowLogFile = (layout: Layout): string =>
  join(layout.logs, `${HOLLOW_COMPONENT}.log`);

/**
 * Creates the handle of the process that simulates hollow nodes. The process runs on the gateway,
 * where it reaches the API servers and they reach it.
 */
export function createHollowProcess(
  layout: Layout,
  deps: { clock: Clock; random: Random; log: Logger; driver: Driver; install: Install },
): HollowProcess {
  const { clock, random, driver, install } = deps;
  const kubeconfig = join(layout.run, `${HOLLOW_COMPONENT}.conf`);
  const socket = join(layout.run, "hollow.sock");
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    `--control-socket=${socket}`,
    "--count=0",
    `--port=${KUBELET_PORT}`,
  ];

  let address = "";
  const supervised = new Supervised(
    {
      component: HOLLOW_COMPONENT,
      argv: () => [
        ...driver.enterGateway(),
        ...nodeCommand(install, HOLLOW_COMPONENT),
        ...flags,
        `--node-ip=${address}`,
      ],
      env: componentEnv(install),
      logFile: hollowLogFile(layout),
      recordFile: join(layout.run, `${HOLLOW_COMPONENT}.json`),
    },
    deps,
  );

  const call = async <Q, R>(method: UnaryMethod<Q, R>, request: Q): Promise<R> => {
    const send = async () => {
      const channel = new Channel(`unix://${socket}`, { clock });
      try {
        await channel.ready(TIMEOUT_MS);
        return await channel.call(method, request, { timeoutMs: TIMEOUT_MS });
      } finally {
        channel.close();
      }
    };
    const options = { timeoutMs: TIMEOUT_MS, intervalMs: RETRY_MS, isRetriable: isUnsent };
    return retry(clock, options, send).catch((error) => {
      throw new Error(
        `${HOLLOW_COMPONENT}: ${errorMessage(error)}; see: flotilla logs ${HOLLOW_COMPONENT}`,
        { cause: error },
      );
    });
  };

  return {
    get pid() {
      return supervised.process?.pid;
    },
    get restarts() {
      return supervised.restartCount;
    },
    async start(spec) {
      const env = { nowMs: clock.now(), random };
      replaceFile(kubeconfig, hollowKubeconfig(spec, loadCas(layout, env), env), 0o600);

      // Otherwise connections to the pods of hollow nodes would leave the cluster, and hang.
      const routes = (spec.hollowPools ?? []).map(
        ({ podSubnet }) => `route replace unreachable ${podSubnet}`,
      );
      await run([...driver.enterGateway(), "ip", "-batch", "-"], { stdin: routes.join("\n") });

      address = getGateway(spec.network);
      supervised.start();
    },
    // Hollow nodes have nothing to save.
    stop: () => supervised.stop(0),
    apply: async (state) => void (await call(HollowNodesService.apply, state)),
    starting: async () => (await call(HollowNodesService.status, {})).starting,
  };
}
