// Pods that start, terminate and fail in various ways. Each tests a single behavior.
import {
  container,
  environment,
  exec,
  exitsOnSigterm,
  FOREVER,
  IGNORES_SIGTERM,
  init,
  once,
  type Pods,
  pod,
  sidecar,
  withMount,
  withProbe,
} from "./build.ts";

export const LIFECYCLE: Pods = {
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
  "one-of-two-ends": {
    restartPolicy: "Never",
    containers: [container("exit 0"), { ...container(FOREVER), name: "other" }],
  },
  "killed-by-itself": once("sh -c 'kill -9 $$'"),
  "too-much-memory": once("x=a; while :; do x=$x$x; done", {
    resources: { limits: { memory: "20Mi" } },
  }),
  "too-late": pod(FOREVER, { activeDeadlineSeconds: 3 }),

  "message-in-a-file": once("printf bad > /dev/termination-log; exit 2"),
  "message-of-success": once("printf good > /dev/termination-log"),
  "message-in-the-log": once("echo one; echo two; exit 2", {
    terminationMessagePolicy: "FallbackToLogsOnError",
  }),
  "message-too-long": once("seq 2000 > /dev/termination-log; exit 2"),
  "log-too-long": once("seq 2000; exit 2", { terminationMessagePolicy: "FallbackToLogsOnError" }),
  "message-elsewhere": once("printf there > /tmp/m; exit 2", { terminationMessagePath: "/tmp/m" }),

  "init-succeeds": pod(FOREVER, {
    initContainers: [init("exit 0"), init("exit 0", { name: "j" })],
  }),
  "init-fails": pod(FOREVER, {
    restartPolicy: "Never",
    initContainers: [init("exit 1"), init("exit 0", { name: "j" })],
  }),
  "init-crashes": pod(FOREVER, { initContainers: [init("exit 1"), init("exit 0", { name: "j" })] }),
  "init-runs": pod(FOREVER, { initContainers: [init(FOREVER), init("exit 0", { name: "j" })] }),
  "sidecar-ends-with-its-pod": { ...once("sleep 1"), initContainers: [sidecar(FOREVER)] },
  "sidecar-crashes": pod(FOREVER, { initContainers: [sidecar("exit 1")] }),
  "sidecar-never-started": pod(FOREVER, {
    initContainers: [
      sidecar(FOREVER, {
        startupProbe: { ...exec("exit 1"), periodSeconds: 3, failureThreshold: 100 },
      }),
    ],
  }),
  "sidecar-not-ready": pod(FOREVER, {
    initContainers: [sidecar(FOREVER, { readinessProbe: { ...exec("exit 1"), periodSeconds: 3 } })],
  }),

  "not-ready": withProbe("readinessProbe", exec("echo no; exit 1")),
  "ready-by-exec": withProbe("readinessProbe", exec("exit 0")),
  "probe-without-program": withProbe("readinessProbe", { exec: { command: ["/no-such-program"] } }),
  "probe-too-slow": withProbe("readinessProbe", { ...exec("sleep 5"), timeoutSeconds: 1 }),
  "nobody-listens": withProbe("readinessProbe", { tcpSocket: { port: 81 } }),
  "nobody-answers": withProbe("readinessProbe", { httpGet: { port: 81, path: "/x" } }),
  "no-such-page": withProbe(
    "readinessProbe",
    { httpGet: { port: 80, path: "/x" } },
    "exec httpd -f -p 80 -h /www",
  ),
  "no-grpc": withProbe("readinessProbe", { grpc: { port: 81 } }),
  "not-alive": withProbe("livenessProbe", {
    ...exec("echo dead; exit 1"),
    terminationGracePeriodSeconds: 1,
  }),
  "never-started": withProbe("startupProbe", exec("exit 1")),
  "gate-closed": pod(FOREVER, { readinessGates: [{ conditionType: "example.com/gate" }] }),

  "no-such-image": pod(FOREVER, {}, { image: "flotilla-test/nothing:1" }),
  "image-is-never-pulled": pod(
    FOREVER,
    {},
    { image: "flotilla-test/nothing:1", imagePullPolicy: "Never" },
  ),
  "image-without-a-name": pod(FOREVER, {}, { image: "Not/An:Image:Name" }),
  "no-such-program": pod(FOREVER, {}, { command: ["/no-such-program"] }),
  "no-such-program-once": once(FOREVER, { command: ["/no-such-program"] }),
  "no-such-dir": pod(FOREVER, {}, { command: ["true"], workingDir: "/bin/sh" }),
  "no-such-config-map": environment({
    valueFrom: { configMapKeyRef: { name: "nothing", key: "k" } },
  }),
  "no-such-key": environment({ valueFrom: { secretKeyRef: { name: "present", key: "nothing" } } }),
  "no-such-environment": pod(FOREVER, {}, { envFrom: [{ secretRef: { name: "nothing" } }] }),
  "optional-environment": environment({
    valueFrom: { configMapKeyRef: { name: "nothing", key: "k", optional: true } },
  }),
  "must-not-be-root": pod(FOREVER, { securityContext: { runAsNonRoot: true } }),
  "another-user": pod(FOREVER, {
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 1000,
      runAsGroup: 3000,
      supplementalGroups: [4000],
    },
  }),
  "no-such-volume": withMount({ configMap: { name: "nothing" } }),
  "no-such-volume-key": withMount({
    secret: { secretName: "present", items: [{ key: "nothing", path: "x" }] },
  }),
  "no-such-host-path": withMount({ hostPath: { path: "/no/such/dir", type: "Directory" } }),
  "no-such-claim": withMount({ persistentVolumeClaim: { claimName: "nothing" } }),
  "bad-sub-path": withMount({ emptyDir: {} }, { subPathExpr: "$(NOTHING)" }),

  "post-start-fails-to-connect": pod(
    FOREVER,
    {},
    { lifecycle: { postStart: { httpGet: { port: 81 } } } },
  ),
  "post-start-fails": pod(FOREVER, {}, { lifecycle: { postStart: exec("echo why; exit 4") } }),
  "pre-stop-fails": pod(FOREVER, {}, { lifecycle: { preStop: exec("echo why; exit 4") } }),
  "pre-stop-too-long": pod(
    FOREVER,
    { terminationGracePeriodSeconds: 2 },
    { lifecycle: { preStop: exec("sleep 60") } },
  ),
  "deaf-to-signals": pod(IGNORES_SIGTERM, { terminationGracePeriodSeconds: 2 }),
  "ends-badly": pod(exitsOnSigterm(7)),

  guaranteed: pod(FOREVER, {}, { resources: { limits: { cpu: "100m", memory: "50Mi" } } }),
  burstable: pod(
    FOREVER,
    {},
    { resources: { requests: { cpu: "10m" }, limits: { memory: "50Mi" } } },
  ),
  "too-large": pod(FOREVER, {}, { resources: { requests: { cpu: "1000" } } }),
  "wrong-node": pod(FOREVER, { nodeSelector: { disk: "ssd" } }),
  "unsafe-setting": pod(FOREVER, {
    securityContext: { sysctls: [{ name: "kernel.msgmax", value: "65536" }] },
  }),
  "network-of-the-node": pod(FOREVER, { hostNetwork: true }),
  "restarted-for-its-exit-code": once("exit 42", {
    restartPolicy: "Never",
    restartPolicyRules: [{ action: "Restart", exitCodes: { operator: "In", values: [42] } }],
  }),
};
