// Pods whose statuses and events depend on the kubelet. Each one shows a single behavior.
import { BUSYBOX } from "../../support/images.ts";
import type { Json } from "../api.ts";

const container = (script: string, more: object = {}): Json => ({ name: "c", image: BUSYBOX, command: ["sh", "-c", script], ...more });
const FOREVER = "trap 'exit 0' TERM; while :; do sleep 0.2; done";
const pod = (script: string, spec: object = {}, more: object = {}): Json => ({ containers: [container(script, more)], ...spec });
const once = (script: string, more: object = {}): Json => pod(script, { restartPolicy: "Never" }, more);
const init = (script: string, more: object = {}): Json => ({ ...container(script, more), name: (more as Json).name ?? "i" });
const probed = (kind: string, probe: object, script = FOREVER): Json =>
  pod(script, {}, { [kind]: { periodSeconds: 1, failureThreshold: 2, ...probe } });
const exec = (script: string): object => ({ exec: { command: ["sh", "-c", script] } });
const sidecar = (script: string, more: object = {}): Json => init(script, { name: "side", restartPolicy: "Always", ...more });
const mounted = (volume: object, mount: object = {}): Json =>
  pod(FOREVER, { volumes: [{ name: "v", ...volume }] }, { volumeMounts: [{ name: "v", mountPath: "/v", ...mount }] });
const environment = (...env: object[]): Json => pod(FOREVER, {}, { env: env.map((each, i) => ({ name: `E${i}`, ...each })) });

/** The specs of the pods by their names. */
export const PODS: Readonly<Record<string, Json>> = {
  runs: pod(FOREVER),
  succeeds: once("exit 0"),
  fails: once("exit 3"),
  "ends-and-starts-again": pod("exit 0"),
  crashes: pod("exit 1"),
  "fails-once": {
    ...pod(
      "test -e /v/x || { touch /v/x; exit 1; }",
      { restartPolicy: "OnFailure", volumes: [{ name: "v", emptyDir: {} }] },
      {
        volumeMounts: [{ name: "v", mountPath: "/v" }],
      },
    ),
  },
  "one-of-two-ends": { restartPolicy: "Never", containers: [container("exit 0"), { ...container(FOREVER), name: "other" }] },
  "killed-by-itself": once("sh -c 'kill -9 $$'"),
  "too-much-memory": once("x=a; while :; do x=$x$x; done", { resources: { limits: { memory: "20Mi" } } }),
  "too-late": pod(FOREVER, { activeDeadlineSeconds: 3 }),

  "message-in-a-file": once("printf bad > /dev/termination-log; exit 2"),
  "message-of-success": once("printf good > /dev/termination-log"),
  "message-in-the-log": once("echo one; echo two; exit 2", { terminationMessagePolicy: "FallbackToLogsOnError" }),
  "message-too-long": once("seq 2000 > /dev/termination-log; exit 2"),
  "log-too-long": once("seq 2000; exit 2", { terminationMessagePolicy: "FallbackToLogsOnError" }),
  "message-elsewhere": once("printf there > /tmp/m; exit 2", { terminationMessagePath: "/tmp/m" }),

  "init-succeeds": pod(FOREVER, { initContainers: [init("exit 0"), init("exit 0", { name: "j" })] }),
  "init-fails": pod(FOREVER, { restartPolicy: "Never", initContainers: [init("exit 1"), init("exit 0", { name: "j" })] }),
  "init-crashes": pod(FOREVER, { initContainers: [init("exit 1"), init("exit 0", { name: "j" })] }),
  "init-runs": pod(FOREVER, { initContainers: [init(FOREVER), init("exit 0", { name: "j" })] }),
  "sidecar-ends-with-its-pod": { ...once("sleep 1"), initContainers: [sidecar(FOREVER)] },
  "sidecar-crashes": pod(FOREVER, { initContainers: [sidecar("exit 1")] }),
  "sidecar-never-started": pod(FOREVER, {
    initContainers: [sidecar(FOREVER, { startupProbe: { ...exec("exit 1"), periodSeconds: 1, failureThreshold: 100 } })],
  }),
  "sidecar-not-ready": pod(FOREVER, { initContainers: [sidecar(FOREVER, { readinessProbe: { ...exec("exit 1"), periodSeconds: 1 } })] }),

  "not-ready": probed("readinessProbe", exec("echo no; exit 1")),
  "ready-by-exec": probed("readinessProbe", exec("exit 0")),
  "probe-without-program": probed("readinessProbe", { exec: { command: ["/no-such-program"] } }),
  "probe-too-slow": probed("readinessProbe", { ...exec("sleep 5"), timeoutSeconds: 1 }),
  "nobody-listens": probed("readinessProbe", { tcpSocket: { port: 81 } }),
  "nobody-answers": probed("readinessProbe", { httpGet: { port: 81, path: "/x" } }),
  "no-such-page": probed("readinessProbe", { httpGet: { port: 80, path: "/x" } }, "exec httpd -f -p 80 -h /www"),
  "no-grpc": probed("readinessProbe", { grpc: { port: 81 } }),
  "not-alive": probed("livenessProbe", { ...exec("echo dead; exit 1"), terminationGracePeriodSeconds: 1 }),
  "never-started": probed("startupProbe", exec("exit 1")),
  "gate-closed": pod(FOREVER, { readinessGates: [{ conditionType: "example.com/gate" }] }),

  "no-such-image": pod(FOREVER, {}, { image: "flotilla-test/nothing:1" }),
  "image-is-never-pulled": pod(FOREVER, {}, { image: "flotilla-test/nothing:1", imagePullPolicy: "Never" }),
  "image-without-a-name": pod(FOREVER, {}, { image: "Not/An:Image:Name" }),
  "no-such-program": pod(FOREVER, {}, { command: ["/no-such-program"] }),
  "no-such-program-once": once(FOREVER, { command: ["/no-such-program"] }),
  "no-such-folder": pod(FOREVER, {}, { command: ["true"], workingDir: "/bin/sh" }),
  "no-such-config-map": environment({ valueFrom: { configMapKeyRef: { name: "nothing", key: "k" } } }),
  "no-such-key": environment({ valueFrom: { secretKeyRef: { name: "present", key: "nothing" } } }),
  "no-such-environment": pod(FOREVER, {}, { envFrom: [{ secretRef: { name: "nothing" } }] }),
  "optional-environment": environment({ valueFrom: { configMapKeyRef: { name: "nothing", key: "k", optional: true } } }),
  "must-not-be-root": pod(FOREVER, { securityContext: { runAsNonRoot: true } }),
  "another-user": pod(FOREVER, { securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 3000, supplementalGroups: [4000] } }),
  "no-such-volume": mounted({ configMap: { name: "nothing" } }),
  "no-such-volume-key": mounted({ secret: { secretName: "present", items: [{ key: "nothing", path: "x" }] } }),
  "no-such-host-path": mounted({ hostPath: { path: "/no/such/folder", type: "Directory" } }),
  "no-such-claim": mounted({ persistentVolumeClaim: { claimName: "nothing" } }),
  "bad-sub-path": mounted({ emptyDir: {} }, { subPathExpr: "$(NOTHING)" }),

  "post-start-fails": pod(FOREVER, {}, { lifecycle: { postStart: exec("echo why; exit 4") } }),
  "pre-stop-fails": pod(FOREVER, {}, { lifecycle: { preStop: exec("echo why; exit 4") } }),
  "pre-stop-too-long": pod(FOREVER, { terminationGracePeriodSeconds: 2 }, { lifecycle: { preStop: exec("sleep 60") } }),
  "deaf-to-signals": pod("trap '' TERM; while :; do sleep 0.2; done", { terminationGracePeriodSeconds: 2 }),
  "ends-badly": pod("trap 'exit 7' TERM; while :; do sleep 0.2; done"),

  guaranteed: pod(FOREVER, {}, { resources: { limits: { cpu: "100m", memory: "50Mi" } } }),
  burstable: pod(FOREVER, {}, { resources: { requests: { cpu: "10m" }, limits: { memory: "50Mi" } } }),
  "too-large": pod(FOREVER, {}, { resources: { requests: { cpu: "1000" } } }),
  "wrong-node": pod(FOREVER, { nodeSelector: { disk: "ssd" } }),
  "unsafe-setting": pod(FOREVER, { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "65536" }] } }),
  "network-of-the-node": pod(FOREVER, { hostNetwork: true }),
  "restarted-for-its-exit-code": once("exit 42", {
    restartPolicy: "Never",
    restartPolicyRules: [{ action: "Restart", exitCodes: { operator: "In", values: [42] } }],
  }),
};
