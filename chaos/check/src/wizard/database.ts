// The experiment for an application in which a database or message broker was recognized.
import { formatLabelSelector } from "@flotilla/api";
import {
  API_SERVICE,
  buildTemplate,
  durationToMs,
  workflow,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import type { FaultName } from "@flotilla/faults";
import { APP_ACTIONS, type App } from "./app.ts";
import { describeAction, describeSubject, podFault } from "./compose.ts";
import type { Recognized } from "./recognize.ts";

export interface DatabaseAnswers {
  name: string;
  app: App;
  recognized: Recognized;
  action: FaultName;
  duration: string;
  /** The longest acceptable time without an acknowledged write, or "" for no limit. */
  gap: string;
  recovery: string;
}

const ROLE = "primary";
/**
 * How long a fault lasts beyond the system's failover timeout, for the election and for clients to
 * reach the new primary.
 */
const FAILOVER_MARGIN_SECONDS = 15;
/**
 * The margin for a fault that ends with the failover. A Sentinel on a busy host may pause for 30
 * seconds (TILT).
 */
const FAILOVER_LIMIT_MARGIN_SECONDS = 90;

/** Returns the faults that apply, beginning with the one that is most likely to lose data. */
export const databaseActions = ({ replicas }: Recognized): FaultName[] =>
  replicas > 1 ? ["partition", "power-off", ...APP_ACTIONS] : ["power-off", ...APP_ACTIONS];

/**
 * Returns whether the fault must last until the failover. A partition that ends earlier tests
 * nothing.
 */
const awaitsFailover = ({ failoverSeconds }: Recognized, action: FaultName): boolean =>
  action === "partition" && failoverSeconds !== undefined;

export const proposedDuration = (recognized: Recognized, action: FaultName): string =>
  `${(recognized.failoverSeconds ?? 0) + (awaitsFailover(recognized, action) ? FAILOVER_LIMIT_MARGIN_SECONDS : FAILOVER_MARGIN_SECONDS)}s`;

/** Proposes a limit for recovery, which counts from the start of the fault. */
export const proposedRecovery = (duration: string): string =>
  `${2 + Math.ceil(durationToMs(duration || "0s") / 60_000)}m`;

/** Describes the fault in a clause, such as "the primary is partitioned from its peers for 15s". */
export function describeFault({ recognized, action, duration }: DatabaseAnswers): string {
  const pod =
    recognized.replicas === 1 ? "the server" : recognized.primary ? `the ${ROLE}` : "one server";
  const subject = describeSubject(action, pod);
  const peers = action === "partition" ? " from its peers" : "";
  const api = action === "partition" && recognized.locksInApi ? " and the Kubernetes API" : "";
  const length = awaitsFailover(recognized, action)
    ? ` until it is replaced, for at most ${duration}`
    : duration && ` for ${duration}`;
  return `${subject} ${describeAction(action)}${peers}${api}${length}`;
}

/**
 * Generates an experiment that checks the system's data under one fault. `flotilla chaos explore`
 * accepts it too.
 */
export function composeDatabase(answers: DatabaseAnswers): string {
  const { name, app, recognized, gap, recovery } = answers;
  const { namespace } = app;
  const { workload, primary, labels, env, failoverSeconds } = recognized;
  const pods = { namespace, labelSelector: formatLabelSelector({ matchLabels: labels }) };

  // While a pod is being replaced, all that exist may be ready.
  const workloads = app.workloads.map(({ kind, name }) => ({
    name,
    ready: { kind, name, namespace },
  }));
  const explore = {
    ...(!primary && { targets: [pods] }),
    ...(failoverSeconds !== undefined && {
      maxDuration: `${2 * failoverSeconds + FAILOVER_MARGIN_SECONDS}s`,
    }),
  };

  return writeExperiment(name, {
    description: `In ${namespace}/${app.name}, ${describeFault(answers)}.`,
    proxyMode: "nftables",
    steadyState: [
      ...workloads.filter((probe) => probe.name !== "pods"),
      { name: "pods", ready: { kind: "Pod", ...pods } },
    ],
    // Starting a process in each pod can take seconds on a small host.
    ...(primary && {
      roles: [
        {
          name: ROLE,
          ...pods,
          ...primary,
          ...(primary.command && { interval: "3s", timeout: "15s" }),
        },
      ],
    }),
    workloads: [{ name: "writes", namespace, ...(env.length > 0 && { env }), ...workload }],
    faults: buildFaults(answers),
    ...(Object.keys(explore).length > 0 && { explore }),
    expect: { ...(gap && { downtime: gap }), recovery },
  });
}

function buildFaults({ app, recognized, action, duration }: DatabaseAnswers): object {
  const { primary, labels, nodes, locksInApi } = recognized;
  const all = { namespaces: [app.namespace], labelSelectors: labels };
  const selector = primary ? { role: ROLE } : all;

  if (action === "power-off") {
    const target = primary ? { nodeOf: ROLE } : { address: nodes };
    return workflow(duration, buildTemplate(action, "nodes", { mode: "one", ...target }));
  }
  if (action !== "partition") return podFault(action, duration, selector);

  const target = { mode: "all", selector: primary ? { peersOf: ROLE } : all };
  const partition = {
    direction: "both",
    mode: "one",
    selector,
    target,
    ...(locksInApi && { externalTargets: [API_SERVICE] }),
  };

  return workflow(duration, {
    ...(awaitsFailover(recognized, action) && { untilFailover: ROLE }),
    ...buildTemplate(action, "pods", partition),
  });
}
