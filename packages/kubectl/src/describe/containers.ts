import {
  type Container,
  type ContainerStatus,
  type Pod,
  type Probe,
  quantityMilliValue,
  quantityValue,
} from "@flotilla/api";
import { quote } from "../print/go-text.ts";
import { type Description, longTime, orNone, yesNo } from "./description.ts";

const byName = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a < b ? -1 : 1;

/**
 * Writes a section that describes each container, with its status if there is one.
 * @param indent "  " inside of a pod template, where names are indented by one more space
 * @param pod whose fields the environment may refer to
 */
export function describeContainers(
  out: Description,
  title: string,
  containers: readonly Container[],
  {
    statuses = [],
    indent = "",
    pod,
  }: { statuses?: readonly ContainerStatus[] | undefined; indent?: string; pod?: Pod } = {},
): void {
  out.line(0, `${indent}${title}:${containers.length === 0 ? " <none>" : ""}`);
  for (const container of containers) {
    const status = statuses.find(({ name }) => name === container.name);
    out.line(1, `${indent && " "}${container.name}:`);
    basics(out, container, status);
    for (const [name, texts] of [
      ["Command", container.command],
      ["Args", container.args],
    ] as const) {
      if (!texts?.length) continue;
      out.line(2, `${name}:`);
      for (const line of texts.flatMap((text) => text.split("\n"))) out.line(3, line);
    }
    if (status) state(out, status);
    describeResources(out, container.resources, 2);
    if (container.livenessProbe) out.line(2, "Liveness:", probeText(container.livenessProbe));
    if (container.readinessProbe) out.line(2, "Readiness:", probeText(container.readinessProbe));
    if (container.startupProbe) out.line(2, "Startup:", probeText(container.startupProbe));
    environment(out, container, pod);
    mounts(out, container);
  }
}

function basics(
  out: Description,
  { image, ports = [], securityContext }: Container,
  status: ContainerStatus | undefined,
): void {
  if (status) out.line(2, "Container ID:", status.containerID);
  out.line(2, "Image:", image);
  if (status) out.line(2, "Image ID:", status.imageID);
  const listed = (getNumber: (port: (typeof ports)[number]) => number) =>
    ports
      .map(
        (port) => `${getNumber(port)}/${port.protocol ?? ""}${port.name ? ` (${port.name})` : ""}`,
      )
      .join(", ");
  const plural = ports.length > 1 ? "s" : "";
  out.line(2, `Port${plural}:`, orNone(listed(({ containerPort }) => containerPort)));
  out.line(2, `Host Port${plural}:`, orNone(listed(({ hostPort = 0 }) => hostPort)));
  const profile = (
    securityContext as { seccompProfile?: { type: string; localhostProfile?: string } } | undefined
  )?.seccompProfile;
  if (!profile) return;
  out.line(2, "SeccompProfile:", profile.type);
  if (profile.type === "Localhost") out.line(3, "LocalhostProfile:", profile.localhostProfile);
}

function state(out: Description, status: ContainerStatus): void {
  oneState(out, "State", status.state);
  if (status.lastState?.terminated) oneState(out, "Last State", status.lastState);
  out.line(2, "Ready:", yesNo(status.ready));
  out.line(2, "Restart Count:", status.restartCount ?? 0);
}

function oneState(
  out: Description,
  title: string,
  { running, waiting, terminated }: NonNullable<ContainerStatus["state"]> = {},
): void {
  if (running) {
    out.line(2, `${title}:`, "Running");
    out.line(3, "Started:", longTime(running.startedAt));
  } else if (terminated) {
    out.line(2, `${title}:`, "Terminated");
    out.maybe(3, "Reason:", terminated.reason);
    out.maybe(3, "Message:", terminated.message);
    out.line(3, "Exit Code:", terminated.exitCode ?? 0);
    if (terminated.signal) out.line(3, "Signal:", terminated.signal);
    out.line(3, "Started:", longTime(terminated.startedAt));
    out.line(3, "Finished:", longTime(terminated.finishedAt));
  } else {
    out.line(2, `${title}:`, "Waiting");
    out.maybe(3, "Reason:", waiting?.reason);
  }
}

export function describeResources(
  out: Description,
  resources: Container["resources"],
  level: number,
): void {
  for (const [title, list] of [
    ["Limits", resources?.limits],
    ["Requests", resources?.requests],
  ] as const) {
    const entries = Object.entries(list ?? {}).sort(byName);
    if (entries.length > 0) out.line(level, `${title}:`);
    for (const [name, quantity] of entries) out.line(level + 1, `${name}:`, String(quantity));
  }
}

function probeText(probe: Probe): string {
  const {
    initialDelaySeconds = 0,
    timeoutSeconds = 0,
    periodSeconds = 0,
    successThreshold = 0,
    failureThreshold = 0,
  } = probe;
  const times = `delay=${initialDelaySeconds}s timeout=${timeoutSeconds}s period=${periodSeconds}s #success=${successThreshold} #failure=${failureThreshold}`;
  if (probe.exec) return `exec [${(probe.exec.command ?? []).join(" ")}] ${times}`;
  if (probe.httpGet) {
    const { scheme = "", host = "", port, path = "" } = probe.httpGet;
    return `http-get ${scheme.toLowerCase()}://${host}:${port}${path === "" || path.startsWith("/") ? path : `/${path}`} ${times}`;
  }
  if (probe.tcpSocket) {
    return `tcp-socket ${probe.tcpSocket.host ?? ""}:${probe.tcpSocket.port} ${times}`;
  }
  if (probe.grpc) return `grpc <pod>:${probe.grpc.port} ${probe.grpc.service ?? ""} ${times}`;
  return `unknown ${times}`;
}

function environment(out: Description, container: Container, pod: Pod | undefined): void {
  const { env = [], envFrom = [] } = container;
  if (envFrom.length > 0) out.line(2, "Environment Variables from:");
  for (const { configMapRef, secretRef, prefix } of envFrom) {
    const [kind, ref] = configMapRef ? ["ConfigMap", configMapRef] : ["Secret", secretRef];
    out.line(
      3,
      ref?.name,
      `${kind}${prefix ? ` with prefix '${prefix}'` : ""}`,
      `Optional: ${ref?.optional ?? false}`,
    );
  }

  out.line(2, ...(env.length === 0 ? ["Environment:", "<none>"] : ["Environment:"]));
  for (const { name, value = "", valueFrom } of env) {
    if (!valueFrom) {
      for (const [at, line] of value.split("\n").entries()) {
        out.line(3, at === 0 ? `${name}:` : "", line);
      }
      continue;
    }

    const { fieldRef, resourceFieldRef, secretKeyRef, configMapKeyRef } = valueFrom;
    if (fieldRef) {
      out.line(
        3,
        `${name}:`,
        `${resolveFieldRef(pod, fieldRef.fieldPath)} (${fieldRef.apiVersion}:${fieldRef.fieldPath})`,
      );
    } else if (resourceFieldRef) {
      out.line(
        3,
        `${name}:`,
        `${resolveResourceFieldRef(container, resourceFieldRef)} (${resourceFieldRef.resource})`,
      );
    } else if (secretKeyRef) {
      out.line(
        3,
        `${name}:`,
        `<set to the key '${secretKeyRef.key}' in secret '${secretKeyRef.name}'>`,
        `Optional: ${secretKeyRef.optional ?? false}`,
      );
    } else if (configMapKeyRef) {
      out.line(
        3,
        `${name}:`,
        `<set to the key '${configMapKeyRef.key}' of config map '${configMapKeyRef.name}'>`,
        `Optional: ${configMapKeyRef.optional ?? false}`,
      );
    }
  }
}

/**
 * Returns the value of a field such as metadata.name or metadata.labels['app'], as the container
 * sees it.
 */
function resolveFieldRef(pod: Pod | undefined, path: string): string {
  if (!pod) return "";
  const [, map, key] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path) ?? [];
  if (key !== undefined) return pod.metadata[map as "labels"]?.[key] ?? "";
  const FIELDS: Record<string, string | undefined> = {
    "metadata.name": pod.metadata.name,
    "metadata.namespace": pod.metadata.namespace,
    "metadata.uid": pod.metadata.uid,
    "spec.nodeName": pod.spec?.nodeName,
    "spec.serviceAccountName": pod.spec?.serviceAccountName,
  };
  // Upstream's converter doesn't resolve status fields here.
  return FIELDS[path] ?? "";
}

function resolveResourceFieldRef(
  container: Container,
  { resource, divisor }: { resource: string; divisor?: string },
): string {
  const [which, ...rest] = resource.split(".");
  const name = rest.join(".");
  const quantity = container.resources?.[which as "limits" | "requests"]?.[name];
  const isCpu = name === "cpu";
  const by =
    divisor && divisor !== "0"
      ? isCpu
        ? quantityMilliValue(divisor)
        : quantityValue(divisor)
      : isCpu
        ? 1000
        : 1;
  const amount = Math.ceil((isCpu ? quantityMilliValue(quantity) : quantityValue(quantity)) / by);
  return amount === 0 && which === "limits" && (isCpu || name === "memory")
    ? "node allocatable"
    : String(amount);
}

function mounts(out: Description, { volumeMounts = [], volumeDevices = [] }: Container): void {
  out.line(2, ...(volumeMounts.length === 0 ? ["Mounts:", "<none>"] : ["Mounts:"]));
  for (const { mountPath, name, readOnly, subPath } of volumeMounts.toSorted((a, b) =>
    a.mountPath < b.mountPath ? -1 : 1,
  )) {
    out.line(
      3,
      `${mountPath} from ${name} (${readOnly ? "ro" : "rw"}${subPath ? `,path=${quote(subPath)}` : ""})`,
    );
  }
  if (volumeDevices.length === 0) return;
  out.line(2, "Devices:");
  for (const { devicePath, name } of volumeDevices.toSorted((a, b) =>
    a.devicePath < b.devicePath ? -1 : 1,
  )) {
    out.line(3, `${devicePath} from ${name}`);
  }
}
