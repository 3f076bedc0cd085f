import type {
  ActionReply,
  EditRequest,
  ObjectKind,
  ObjectList,
  Outcome,
  PodEntry,
} from "@flotilla/recording";

const KINDS: ObjectKind[] = [
  { type: "v1/configmaps", kind: "ConfigMap", group: "", namespaced: true },
  { type: "apps/v1/deployments", kind: "Deployment", group: "apps", namespaced: true },
  { type: "v1/namespaces", kind: "Namespace", group: "", namespaced: false },
  { type: "v1/pods", kind: "Pod", group: "", namespaced: true },
  { type: "v1/secrets", kind: "Secret", group: "", namespaced: true },
  { type: "v1/services", kind: "Service", group: "", namespaced: true },
];
const CONFLICT = "Operation cannot be fulfilled on deployments.apps: the object has been modified";

const renderYaml = (type: string, name: string, version: number, fields: string) =>
  `apiVersion: ${type.slice(0, type.lastIndexOf("/"))}\nkind: ${KINDS.find((kind) => kind.type === type)!.kind}\nmetadata:\n  name: ${name}\n  namespace: default\n  resourceVersion: "${version}"\n${fields}`;

/**
 * The objects of a fake cluster. Like a real API server, it rejects stale updates and negative
 * replicas.
 */
export class FakeObjects {
  private version = 100;
  private replicas = 2;
  private paused = false;

  kinds = (): ObjectKind[] => KINDS;

  list(type: string): ObjectList {
    const names =
      type === "v1/namespaces"
        ? ["default", "kube-system"]
        : type === "v1/configmaps"
          ? []
          : ["web", "api"];
    const rows = names.map((name) => ({
      namespace: "default",
      name,
      cells: [name, `${this.replicas}/2`, "3m"],
    }));
    return { columns: ["Name", "Ready", "Age"], rows, more: false };
  }

  yaml(type: string, name: string, { revealSecret = false } = {}): string {
    if (type === "v1/secrets") {
      return renderYaml(
        type,
        name,
        7,
        `data:\n  password: ${revealSecret ? "aGVsbG8=" : "5 bytes"}\n`,
      );
    }
    return renderYaml(
      type,
      name,
      this.version,
      `spec:\n  replicas: ${this.replicas}\n  paused: ${this.paused}\n`,
    );
  }

  /** Simulates a concurrent update by another user. */
  pause(): void {
    this.version++;
    this.paused = true;
  }

  edit({ before, text }: EditRequest): Outcome<ActionReply> {
    const replicas = Number(/replicas: (.*)/.exec(text)?.[1]);
    const invalid = {
      field: "spec.replicas",
      message: `Invalid value: ${replicas}: must be greater than or equal to 0`,
    };
    if (replicas < 0) {
      return {
        problem: {
          message: `Deployment.apps "web" is invalid: ${invalid.field}: ${invalid.message}`,
          causes: [invalid],
        },
      };
    }

    if (!before.includes(`"${this.version}"`)) {
      const latest = this.yaml("apps/v1/deployments", "web");
      const merged = {
        before: latest,
        text: latest.replace(/replicas: .*/, `replicas: ${replicas}`),
      };
      return {
        problem: { message: CONFLICT, causes: [{ field: "spec.paused", message: "true" }], merged },
      };
    }

    this.version++;
    this.replicas = replicas;
    return {
      done: {
        command: "kubectl edit deployments.apps web -n default",
        message: "deployment.apps/web edited",
      },
    };
  }

  apply(text: string): Outcome<ActionReply> {
    if (/^ +kind:/m.test(text)) {
      return {
        problem: {
          message: "Nested mappings are not allowed in compact mappings at line 1, column 7",
        },
      };
    }
    const names = [...text.matchAll(/name: (.*)/g)].map(([, name]) => `configmap/${name} applied`);
    return { done: { command: "kubectl apply --server-side -f FILE", message: names.join(", ") } };
  }
}

/** Returns the object of a pod with two containers, which share one of its two volumes. */
export function buildFakePod(name: string, entry: PodEntry | undefined): object {
  const logs = (mountPath: string) => ({ name: "logs", mountPath });
  const containers = [
    {
      name: "app",
      image: "shop/app:v1",
      ports: [{ containerPort: 80 }],
      volumeMounts: [logs("/var/log"), { name: "settings", mountPath: "/etc/app" }],
    },
    { name: "shipper", image: "shop/shipper:v1", volumeMounts: [logs("/logs")] },
  ];
  const volumes = [
    { name: "logs", emptyDir: {} },
    { name: "settings", configMap: { name: "app" } },
  ];
  const state = entry?.ready ? { running: {} } : { waiting: { reason: entry?.status } };
  const containerStatuses = containers.map((container) => ({ name: container.name, state }));
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec: { containers, volumes },
    status: { containerStatuses },
  };
}
