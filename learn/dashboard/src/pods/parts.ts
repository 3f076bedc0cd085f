// Reads what a pod consists of from its API object.

/** The fields of a Pod that are drawn. */
export interface PodObject {
  spec?: {
    initContainers?: ContainerSpec[];
    containers?: ContainerSpec[];
    /** Each has its name, and one more field that is named after its type. */
    volumes?: ({ name: string } & Record<string, unknown>)[];
  };
  status?: { initContainerStatuses?: ContainerStatus[]; containerStatuses?: ContainerStatus[] };
}

interface ContainerSpec {
  name: string;
  image?: string;
  restartPolicy?: string;
  ports?: { containerPort: number }[];
  volumeMounts?: { name: string; mountPath: string }[];
}

interface ContainerStatus {
  name: string;
  state?: {
    running?: object;
    waiting?: { reason?: string };
    terminated?: { reason?: string; exitCode: number };
  };
}

export interface Container {
  name: string;
  role: "init" | "sidecar" | "main";
  image: string;
  /** As in `kubectl describe pod`, such as "Running". It is empty until the kubelet reports one. */
  state: string;
  ports: number[];
  mounts: { volume: string; path: string }[];
}

export interface Volume {
  name: string;
  /** The field of the spec, such as "emptyDir". */
  type: string;
  /** The name of its claim, ConfigMap or Secret, or its path on the node. */
  source: string;
}

/** Nearly every pod has this volume, which the API server adds for its token. */
const TOKEN_VOLUME = /^kube-api-access-/;
const SOURCE_FIELDS = ["claimName", "secretName", "name", "path"];

export function listContainers({ spec, status }: PodObject): Container[] {
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const describe = (container: ContainerSpec, role: Container["role"]): Container => {
    const { name, image = "", ports = [], volumeMounts = [] } = container;
    const { running, waiting, terminated } = statuses.find((s) => s.name === name)?.state ?? {};
    return {
      name,
      role,
      image,
      state: running ? "Running" : ((waiting ?? terminated)?.reason ?? ""),
      ports: ports.map(({ containerPort }) => containerPort),
      mounts: volumeMounts
        .filter((mount) => !TOKEN_VOLUME.test(mount.name))
        .map((mount) => ({ volume: mount.name, path: mount.mountPath })),
    };
  };

  return [
    ...(spec?.initContainers ?? []).map((container) =>
      describe(container, container.restartPolicy === "Always" ? "sidecar" : "init"),
    ),
    ...(spec?.containers ?? []).map((container) => describe(container, "main")),
  ];
}

export const listVolumes = ({ spec }: PodObject): Volume[] =>
  (spec?.volumes ?? [])
    .filter(({ name }) => !TOKEN_VOLUME.test(name))
    .map(({ name, ...rest }) => {
      const [type = "", fields = {}] = Object.entries(rest)[0] ?? [];
      const values = SOURCE_FIELDS.map((field) => (fields as Record<string, unknown>)[field]);
      return { name, type, source: values.find((value) => typeof value === "string") ?? "" };
    });

/**
 * Splits the scheduler's message into its first clause, and its reasons for rejecting nodes. It only
 * says how many nodes each reason applies to. What follows about preemption is left out.
 */
export function splitSchedulerMessage(message: string): { summary: string; reasons: string[] } {
  const [, summary = message, reasons] =
    /^(\d+\/\d+ nodes are available): (.*?)\.(?: |$)/s.exec(message) ?? [];
  return { summary, reasons: reasons?.split(/, (?=\d+ )/) ?? [] };
}
