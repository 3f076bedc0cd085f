// Lists what an experiment would do on the host. Nodes share the host's kernel and files, so some
// pods count too.
import { realpathSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, resolve } from "node:path";
import type { Pod, PodSpec } from "@flotilla/api";
import type { HttpChaos } from "../kinds/http-chaos.ts";
import type { Role } from "./roles.ts";
import type { ExperimentWithoutFaults, HttpTarget } from "./types.ts";
import type { ClientWorkloadSpec } from "./workload-types.ts";

/**
 * The namespace whose pods may have the host's root directory, and whose Secrets and
 * ServiceAccounts control the cluster.
 */
const SYSTEM_NAMESPACE = "kube-system";
const CONFINED_VOLUME_FIELDS = new Set([
  "name",
  "configMap",
  "downwardAPI",
  "emptyDir",
  "ephemeral",
  "persistentVolumeClaim",
  "projected",
  "secret",
]);
const SAFE_METHODS = ["GET", "HEAD", "OPTIONS"];
const READABLE_BY_OTHERS = 0o004;

type Client = Pick<ClientWorkloadSpec, "command" | "image" | "namespace" | "env" | "files">;

export interface HostAccess {
  /** The path of the field, such as "spec.checks[0]". */
  field: string;
  /** What the field does, such as "runs on the host". */
  effect: string;
  /** The command, the path or the spec. It comes from the file, so it must be escaped. */
  detail: unknown;
}

/**
 * Finds everything in an experiment that can reach the host.
 * @param path the path of the experiment file
 * @param listCandidates returns the pods in which a role's command would run
 * @throws Error if a file of a workload doesn't exist
 */
export async function findHostAccess(
  { spec }: ExperimentWithoutFaults,
  path: string,
  listCandidates: (role: Role) => Promise<Pod[]>,
): Promise<HostAccess[]> {
  const found: HostAccess[] = [];
  const add = (field: string, effect: string, detail: unknown) =>
    found.push({ field: `spec.${field}`, effect, detail });
  const addPod = (field: string, namespace: string, privileges: string[], detail: unknown) => {
    const all = new Set([
      ...(namespace === SYSTEM_NAMESPACE ? [`access to ${SYSTEM_NAMESPACE}`] : []),
      ...privileges,
    ]);
    if (all.size > 0) add(field, `runs in a pod with ${[...all].join(", ")}`, detail);
  };

  for (const field of ["steadyState", "beforeFaults", "checks"] as const) {
    for (const [i, { command }] of (spec[field] ?? []).entries()) {
      if (command) add(`${field}[${i}]`, "runs on the host", command);
    }
  }

  for (const [i, { job }] of spec.checks.entries()) {
    const pod = job?.spec.template?.spec;
    if (!job || !pod) continue;
    // Its roles may allow it to create a privileged pod.
    const account = pod.serviceAccountName || pod.serviceAccount ? ["a ServiceAccount"] : [];
    addPod(`checks[${i}]`, job.namespace, [...listPrivileges(pod), ...account], pod);
  }

  const addClient = (field: string, { command, image, namespace, env, files = [] }: Client) => {
    addPod(field, namespace, command && !image ? ["the host's files"] : [], {
      image,
      command,
      env,
    });
    for (const file of files) {
      const target = realpathSync(resolve(dirname(path), file));
      if (!isCompanion(target, path)) {
        add(field, "copies a file of the host into a pod and the report", target);
      }
    }
  };
  for (const [i, workload] of spec.workloads.entries()) addClient(`workloads[${i}]`, workload);
  for (const [i, { container }] of spec.load.entries()) {
    if (!container) continue;
    const { k6, files = [] } = container;
    addClient(`load[${i}]`, { ...container, files: k6 ? [k6, ...files] : files });
  }

  for (const [i, role] of spec.roles.entries()) {
    if (!role.command) continue;
    const privileges = (await listCandidates(role))
      .map(({ spec }) => spec)
      .filter((spec) => spec !== undefined)
      .flatMap((spec) => listPrivileges(spec));
    addPod(`roles[${i}]`, role.namespace, privileges, role.command);
  }

  for (const field of ["steadyState", "load"] as const) {
    for (const [i, { http }] of spec[field].entries()) {
      const kind = http && findUnsafeRequests(http);
      if (kind && mayLeaveCluster(http)) {
        add(`${field}[${i}]`, `sends ${kind} requests from the host`, http);
      }
    }
  }

  for (const [i, template] of (spec.faults?.templates ?? []).entries()) {
    const { task, statusCheck, upgrade, operation } = template;
    if (task) {
      addPod(
        `faults.templates[${i}]`,
        "default",
        listPrivileges({ containers: [task.container], volumes: task.volumes ?? [] }),
        task,
      );
    }
    if (statusCheck?.http.method === "POST") {
      add(`faults.templates[${i}]`, "sends a POST request from the host", statusCheck.http);
    }
    if (upgrade && isAbsolute(upgrade.to)) {
      add(`faults.templates[${i}]`, "runs the programs in a directory of the host", upgrade.to);
    }
    if (operation?.images || operation?.manifests) {
      add(`faults.templates[${i}]`, "changes pods, which may have access to the host", operation);
    }

    for (const step of [template, template.schedule]) {
      const { tls } = (step?.["httpChaos"] ?? {}) as Partial<HttpChaos>;
      if (tls?.secretNamespace === SYSTEM_NAMESPACE) {
        add(`faults.templates[${i}]`, `uses a Secret of ${SYSTEM_NAMESPACE}`, tls);
      }
    }
  }
  return found;
}

/** Names the requests of a target that may change something, such as "POST", if it has any. */
function findUnsafeRequests({ method = "GET", login, grpc, websocket }: HttpTarget) {
  if (grpc) return "gRPC";
  if (websocket) return "WebSocket";
  return [method, login?.method ?? "GET"].find((each) => !SAFE_METHODS.includes(each));
}

/**
 * Returns whether a request may leave the cluster. A path such as "//example.com/" replaces the
 * Service's address.
 */
const mayLeaveCluster = ({ service }: Pick<HttpTarget, "service">): boolean =>
  !service || service.namespace === SYSTEM_NAMESPACE || !/^\/(?![/\\\s])/.test(service.path);

/**
 * Returns whether a file looks like part of the experiment: it is next to it, and is neither hidden
 * nor private.
 */
function isCompanion(file: string, experiment: string): boolean {
  const stats = statSync(file);
  const isPublic = !basename(file).startsWith(".") && (stats.mode & READABLE_BY_OTHERS) !== 0;
  return stats.isFile() && isPublic && dirname(file) === realpathSync(dirname(experiment));
}

/** Describes each way in which a pod can reach the host. */
export function listPrivileges(spec: PodSpec): string[] {
  const contexts = [
    ...(spec.containers ?? []),
    ...(spec.initContainers ?? []),
    ...(spec.ephemeralContainers ?? []),
  ].map(({ securityContext }) => securityContext ?? {});
  const volumeFields = (spec.volumes ?? []).flatMap((volume) => Object.keys(volume));

  return [
    ...volumeFields
      .filter((field) => !CONFINED_VOLUME_FIELDS.has(field))
      .map((field) => `a volume of type ${field}`),
    ...(["hostPID", "hostIPC", "hostNetwork"] as const).filter((field) => spec[field]),
    ...(contexts.some(({ privileged }) => privileged) ? ["a privileged container"] : []),
    ...(contexts.some(({ capabilities }) => capabilities?.add?.length)
      ? ["added capabilities"]
      : []),
    ...(contexts.some(({ procMount }) => procMount === "Unmasked") ? ["an unmasked /proc"] : []),
  ];
}
