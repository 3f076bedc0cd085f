import type { Service, Stored } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import type { WorkloadRef } from "@flotilla/chaos-experiment";
import {
  guessProtocol,
  isOperation,
  OPERATION_ACTIONS,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import type { ApiClient } from "@flotilla/client";
import type { FaultName } from "@flotilla/faults";
import { readWorkloads } from "../copies/workloads.ts";
import { isBuiltIn } from "../model/application.ts";
import { requestService } from "../plan/entry-points.ts";
import { describeAction, describeSubject, podFault } from "./compose.ts";
import { type Inventory, readInventory } from "./inventory.ts";

/** A user's application: a Service and the workloads behind it, or a single workload. */
export interface App {
  name: string;
  /** A human-readable description, such as "Service web". */
  text: string;
  namespace: string;
  /** The labels of the pods to hit. */
  labels: Record<string, string>;
  workloads: WorkloadRef[];
  /** Where HTTP requests can be sent, or why there is no such port. */
  http: HttpPort | { whyNot: string };
  inventory: Inventory;
}

interface HttpPort {
  service: string;
  port: number;
}

/** The answers to `flotilla chaos new` when the target is an application. */
export interface AppAnswers {
  name: string;
  app: App;
  /** The HTTP path to request. */
  path: string;
  action: FaultName;
  duration: string;
  /** The longest acceptable outage for clients. */
  gap: string;
  recovery: string;
}

export const APP_ACTIONS: FaultName[] = [
  "pod-kill",
  "pause",
  "isolate",
  "delay",
  ...OPERATION_ACTIONS,
];

function findHttpPort(found: Stored<Service>): App["http"] {
  const service = found.metadata.name;
  const { clusterIP = "None", ports = [] } = found.spec ?? {};
  if (clusterIP === "None") return { whyNot: `the Service ${service} is headless` };
  const request = requestService(found);
  if (request) return { service, port: request.backend.port };
  const others = ports.map((port) => `${port.port} is ${guessProtocol(port)}`).join(", ");
  return {
    whyNot: `the Service ${service} has no HTTP port (${others}; if that is wrong, set appProtocol: http on the port)`,
  };
}

/**
 * Finds the applications of a namespace by the names of its workloads and Services. If both have
 * the same name, it means the Service.
 */
export async function findApps(api: ApiClient, namespace: string): Promise<Record<string, App>> {
  const placement = { namespaces: new Map([[namespace, namespace]]) };
  const workloads = (await readWorkloads(api, placement, [])).filter(isBuiltIn);
  const inventory = await readInventory(api, namespace);
  const services: App[] = [];
  for (const service of inventory.services) {
    const name = service.metadata.name;
    const selector = service.spec?.selector ?? {};
    // A Service without a selector has no known pods.
    if (Object.keys(selector).length === 0) continue;

    const behind = workloads.filter(({ services }) =>
      services.some(({ metadata }) => metadata.name === name),
    );
    services.push({
      name,
      text: `Service ${name}`,
      namespace,
      labels: selector,
      workloads: behind,
      http: findHttpPort(service),
      inventory,
    });
  }

  const byWorkload = workloads.map((workload): App => {
    const selectingServices = services.filter(({ workloads }) => workloads.includes(workload));
    const { kind, name } = workload;
    return {
      name,
      text: `${kind} ${name}`,
      namespace,
      labels: workload.object.spec.template.metadata?.labels ?? {},
      workloads: [workload],
      http: onlyHttpPort(selectingServices),
      inventory,
    };
  });

  return Object.fromEntries([...byWorkload, ...services].map((app) => [app.name, app]));
}

/**
 * Returns the HTTP port of the only candidate. It never guesses which of several Services the user
 * means.
 */
function onlyHttpPort(services: readonly App[]): App["http"] {
  if (hasLength(services, 1)) return services[0].http;
  if (services.length === 0) return { whyNot: "no Service selects its pods" };
  return {
    whyNot: `several Services select its pods (${services.map(({ name }) => name).join(", ")}; choose one with --app)`,
  };
}

/** Describes what the experiment will hit and check, so that no choice is made silently. */
export function describeApp({ text, namespace, http }: App, path: string): string {
  const hit = `No workload checks its data, because no database or message broker was recognized or chosen.\nThe experiment targets a pod of the ${text}`;
  if (!("whyNot" in http)) {
    return `${hit}, and sends HTTP requests for ${path} to port ${http.port} of the Service ${http.service}.\nTo run all ordinary operations and failures, and learn their causes: flotilla check -n ${namespace}\n`;
  }
  return `${hit}. It sends no requests, because ${http.whyNot}.\nIt only checks that the pods become ready again. To check more, add a \`command\` probe to its steadyState.\n`;
}

function requestsTo({ service: name, port }: HttpPort, namespace: string, path: string): object {
  return { name: "customers", perSecond: 50, http: { service: { namespace, name, port, path } } };
}

/** Generates an experiment that injects a fault into one pod of an application under load. */
export function composeApp({
  name,
  app,
  path,
  action,
  duration,
  gap,
  recovery,
}: AppAnswers): string {
  const { namespace, labels, workloads, http } = app;
  const isReplaced = action === "pod-kill" && workloads.some(({ kind }) => kind !== "DaemonSet");

  const ready = workloads.map(({ kind, name }) => ({ name, ready: { kind, name, namespace } }));
  const pods = {
    name: "pods",
    ready: {
      kind: "Pod",
      namespace,
      labelSelector: Object.entries(labels)
        .map((pair) => pair.join("="))
        .join(),
    },
  };
  const load = "whyNot" in http ? [] : [requestsTo(http, namespace, path)];
  const subject = describeSubject(action, `a pod of ${namespace}/${app.name}`);

  return writeExperiment(name, {
    description: `${subject.replace(/^./, (first) => first.toUpperCase())} ${describeAction(action)}${duration ? ` for ${duration}` : ""}.`,
    proxyMode: "nftables",
    steadyState: ready.length > 0 ? ready : [pods],
    load,
    faults: podFault(action, duration, { namespaces: [namespace], labelSelectors: labels }),
    expect: {
      ...(load.length > 0 ? { longestGap: gap } : {}),
      ...(load.length > 0 && isOperation(action) ? { failedRequests: 0 } : {}),
      ...(isReplaced ? { rescheduling: recovery } : {}),
      recovery,
    },
  });
}
