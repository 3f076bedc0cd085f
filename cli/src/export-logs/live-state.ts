/**
 * The state that only a running cluster can report. Each function rejects if its source is down or
 * hangs.
 */
import {
  Events,
  type KubeObject,
  Nodes,
  type Pod,
  Pods,
  type ResourceType,
  Secrets,
} from "@flotilla/api";
import { type Clock, raceTimeout, readJson, withTimeout } from "@flotilla/base";
import { Control } from "@flotilla/cluster-client/control.ts";
import { withApi } from "@flotilla/cluster-client/why/with-api.ts";
import type { Layout } from "@flotilla/cluster-spec";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { stringify } from "yaml";
import { valuesOfSecrets } from "./redact.ts";

const TIMEOUT_MS = 10_000;
const MAX_OBJECTS = 2000;

/**
 * Returns the status of nodes and components. It doesn't start flotillad, because that would change
 * what is being reported.
 */
export async function daemonStatus(clock: Clock, { controlSocket }: Layout): Promise<string> {
  if (!(await acceptsConnections(controlSocket))) throw new Error("flotillad is not running");
  const control = new Control(new Channel(`unix://${controlSocket}`, { clock }));
  try {
    const status = await raceTimeout(clock, TIMEOUT_MS, control.call(ControlService.status, {}));
    if (!status) throw new Error("flotillad doesn't respond");
    return stringify(status);
  } finally {
    control.close();
  }
}

/**
 * Keeps what explains a pod's state. Its environment, commands, probes and annotations often
 * contain credentials.
 */
export function summarizePod({ metadata, spec, status }: Pod): object {
  const {
    name,
    namespace,
    uid,
    labels,
    ownerReferences,
    creationTimestamp,
    deletionTimestamp,
    finalizers,
  } = metadata;
  const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  // A termination message is the container's own output.
  const withoutOutput = (key: string, value: unknown) =>
    key === "terminated" ? { ...Object(value), message: undefined } : value;

  return {
    metadata: {
      name,
      namespace,
      uid,
      labels,
      ownerReferences,
      creationTimestamp,
      deletionTimestamp,
      finalizers,
    },
    spec: {
      nodeName: spec?.nodeName,
      runtimeClassName: spec?.runtimeClassName,
      containers: containers.map(({ name, image, resources }) => ({ name, image, resources })),
    },
    status: readJson(JSON.stringify(status ?? {}, withoutOutput)),
  };
}

/**
 * Returns nodes, pods and events as YAML by file name, and the values of Secrets, which must be
 * redacted everywhere.
 */
export function apiState(
  clock: Clock,
  { state }: Layout,
): Promise<{ files: Record<string, string>; secrets: string[] }> {
  return withApi(clock, state, ({ api }) =>
    withTimeout(clock, TIMEOUT_MS, async (signal) => {
      const list = async <T extends KubeObject>(type: ResourceType<T>) =>
        (await api.list(type, { limit: MAX_OBJECTS, signal })).items;
      const [nodes, pods, events, secrets] = await Promise.all([
        list(Nodes),
        list(Pods),
        list(Events),
        api.list(Secrets, { signal }),
      ]);

      const toYaml = (items: readonly object[]) =>
        stringify(items, (key, value) => (key === "managedFields" ? undefined : value), {
          lineWidth: 0,
        });
      return {
        files: {
          "nodes.yaml": toYaml(nodes),
          "pods.yaml": toYaml(pods.map(summarizePod)),
          "events.yaml": toYaml(events),
        },
        secrets: valuesOfSecrets(secrets.items),
      };
    }),
  );
}
