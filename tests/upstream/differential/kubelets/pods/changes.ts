// Pods that are changed while they run.
import { BUSYBOX } from "../../../../support/images.ts";
import type { Json } from "../../api.ts";
import { container, FOREVER, init, type Pods, pod, sidecar } from "./build.ts";

/** A strategic merge patch. */
export interface Change {
  subresource?: "resize" | "status" | "ephemeralcontainers";
  patch: object;
}

const withLimits = (cpu: string, memory: string) => ({
  resources: { requests: { cpu: "5m", memory: "20Mi" }, limits: { cpu, memory } },
});
const onlyCpu = (cpu: string) => ({ resources: { requests: { cpu: "5m" }, limits: { cpu } } });
const sized = (more: object = {}) => pod(FOREVER, {}, { ...withLimits("200m", "40Mi"), ...more });
const inSpec = (spec: object): Change => ({ patch: { spec } });
const resize = (spec: object): Change => ({ subresource: "resize", patch: { spec } });
const resizeTo = (more: object) => resize({ containers: [{ name: "c", ...more }] });
const debug = (script: string, more: object = {}): Change => ({
  subresource: "ephemeralcontainers",
  patch: { spec: { ephemeralContainers: [container(script, { name: "debug", ...more })] } },
});
const gate = (status: string): [Json, Change] => [
  pod(FOREVER, { readinessGates: [{ conditionType: "example.com/gate" }] }),
  {
    subresource: "status",
    patch: { status: { conditions: [{ type: "example.com/gate", status }] } },
  },
];
const absent = { image: "x:1", imagePullPolicy: "Never" };
const image = (name: string, list = "containers", of = "c") =>
  inSpec({ [list]: [{ name: of, image: name }] });
const restartsForMemory = {
  resizePolicy: [{ resourceName: "memory", restartPolicy: "RestartContainer" }],
};
const labels = {
  volumes: [
    {
      name: "v",
      downwardAPI: { items: [{ path: "labels", fieldRef: { fieldPath: "metadata.labels" } }] },
    },
  ],
};
const UNTIL_LABELLED =
  "until grep -q . /v/labels; do sleep 1; done; cat /v/labels > /dev/termination-log";

const CASES: Record<string, [Json, Change]> = {
  "image-fixed": [pod(FOREVER, {}, absent), image(BUSYBOX)],
  "image-broken": [pod(FOREVER, {}, { imagePullPolicy: "Never" }), image(absent.image)],
  "image-by-another-name": [pod(FOREVER), image(`docker.io/${BUSYBOX}`)],
  "image-of-a-pod-that-never-restarts": [
    pod(FOREVER, { restartPolicy: "Never" }),
    image(`docker.io/${BUSYBOX}`),
  ],
  "image-of-init-fixed": [
    pod(FOREVER, { initContainers: [init("exit 0", absent)] }),
    image(BUSYBOX, "initContainers", "i"),
  ],
  "image-of-init-that-has-ended": [
    pod(FOREVER, { initContainers: [init("exit 0")] }),
    image(absent.image, "initContainers", "i"),
  ],
  "image-of-a-sidecar": [
    pod(FOREVER, { initContainers: [sidecar(FOREVER)] }),
    image(`docker.io/${BUSYBOX}`, "initContainers", "side"),
  ],
  deadline: [pod(FOREVER), inSpec({ activeDeadlineSeconds: 1 })],
  annotation: [pod(FOREVER), { patch: { metadata: { annotations: { a: "1" } } } }],
  "deadline-shortened": [
    pod(FOREVER, { activeDeadlineSeconds: 3600 }),
    inSpec({ activeDeadlineSeconds: 1800 }),
  ],
  labels: [
    pod(
      UNTIL_LABELLED,
      { restartPolicy: "Never", ...labels },
      { volumeMounts: [{ name: "v", mountPath: "/v" }] },
    ),
    { patch: { metadata: { labels: { b: "2", a: "1" } } } },
  ],
  "gate-opened": gate("True"),
  "gate-closed": gate("False"),
  "debugger-runs": [pod(FOREVER), debug(FOREVER)],
  "debugger-fails": [pod(FOREVER), debug("exit 3")],
  "debugger-with-a-target": [
    pod(FOREVER),
    debug("cat /proc/1/comm > /dev/termination-log", { targetContainerName: "c" }),
  ],
  "debugger-without-an-image": [pod(FOREVER), debug(FOREVER, absent)],
  "debugger-during-init": [pod(FOREVER, { initContainers: [init(FOREVER)] }), debug(FOREVER)],
  larger: [sized(), resizeTo(withLimits("300m", "50Mi"))],
  smaller: [sized(), resizeTo(withLimits("100m", "30Mi"))],
  "larger-with-a-restart": [sized(restartsForMemory), resizeTo(withLimits("200m", "50Mi"))],
  "larger-without-a-restart": [sized(restartsForMemory), resizeTo(withLimits("300m", "40Mi"))],
  "larger-sidecar": [
    pod(FOREVER, { initContainers: [sidecar(FOREVER, withLimits("200m", "40Mi"))] }),
    resize({ initContainers: [{ name: "side", ...withLimits("300m", "50Mi") }] }),
  ],
  "larger-after-init": [
    pod(FOREVER, { initContainers: [init("exit 0")] }, onlyCpu("200m")),
    resizeTo(onlyCpu("300m")),
  ],
  "larger-before-its-start": [sized(absent), resizeTo(withLimits("300m", "50Mi"))],
  "larger-as-a-whole": [
    pod(FOREVER, withLimits("200m", "40Mi")),
    resize(withLimits("300m", "50Mi")),
  ],
};

const named = Object.entries(CASES).map(([name, [spec, change]]) => ({
  name: `changed-${name}`,
  spec,
  change,
}));

export const CHANGED: Pods = Object.fromEntries(named.map(({ name, spec }) => [name, spec]));

/** What is done to these pods after they have started, by their names. */
export const CHANGES: ReadonlyMap<string, Change> = new Map(
  named.map(({ name, change }) => [name, change]),
);
