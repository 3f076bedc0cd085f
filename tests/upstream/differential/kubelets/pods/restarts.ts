// Pods whose containers exit, with each restart policy.
import {
  container,
  each,
  exec,
  exitsOnSigterm,
  FOREVER,
  IGNORES_SIGTERM,
  init,
  once,
  type Pods,
  pod,
  sidecar,
} from "./build.ts";

const POLICIES = { always: "Always", "on-failure": "OnFailure", never: "Never" };
const other = (script: string, more: object = {}) => container(script, { name: "other", ...more });
const rule = (action: string, operator: string, ...values: number[]) => ({
  restartPolicy: "Never",
  restartPolicyRules: [{ action, exitCodes: { operator, values } }],
});
const shared = { volumes: [{ name: "v", emptyDir: {} }] };
const mount = { volumeMounts: [{ name: "v", mountPath: "/v" }] };
/**
 * Returns a script that exits with this code at its first start, and does something else at the
 * second.
 */
const first = (code: number, then: string) =>
  `test -e /v/x || { touch /v/x; sleep 1; exit ${code}; }; ${then}`;

/** What is tried with each policy of the pod. */
const WITH_EACH_POLICY: Pods = {
  "one-fails": { containers: [container("exit 0"), other("exit 1")] },
  "init-fails-once": pod(FOREVER, { ...shared, initContainers: [init(first(1, "exit 0"), mount)] }),
  "init-without-a-program": pod(FOREVER, {
    initContainers: [init("", { command: ["/no-such-program"] })],
  }),
  "sidecar-ends-once": pod(FOREVER, {
    ...shared,
    initContainers: [sidecar(first(0, FOREVER), mount)],
  }),
  "deadline-in-init": pod(FOREVER, { activeDeadlineSeconds: 12, initContainers: [init(FOREVER)] }),
  "own-policy-never": pod("exit 1", {}, { restartPolicy: "Never" }),
  "own-policy-always": pod(first(0, FOREVER), shared, { restartPolicy: "Always", ...mount }),
  "not-alive": pod(
    exitsOnSigterm(0),
    {},
    { livenessProbe: { ...exec("exit 1"), periodSeconds: 2, failureThreshold: 1 } },
  ),
};

export const RESTARTS: Pods = {
  ...Object.fromEntries(
    Object.entries(WITH_EACH_POLICY).flatMap(([name, spec]) =>
      Object.entries(each(name, POLICIES, (restartPolicy) => ({ ...spec, restartPolicy }))),
    ),
  ),
  "rule-does-not-match": once("exit 1", rule("Restart", "In", 42)),
  "rule-for-other-codes": {
    ...once(first(1, "exit 0"), { ...rule("Restart", "NotIn", 0), ...mount }),
    ...shared,
  },
  "rule-of-an-init-container": pod(FOREVER, {
    ...shared,
    initContainers: [init(first(42, "exit 1"), { ...rule("Restart", "In", 42), ...mount })],
  }),
  "rule-restarts-all": {
    ...shared,
    restartPolicy: "Never",
    initContainers: [init("exit 0")],
    containers: [
      other(FOREVER),
      container(first(42, FOREVER), { ...rule("RestartAllContainers", "In", 42), ...mount }),
    ],
  },
  "sidecar-before-init": pod(FOREVER, { initContainers: [sidecar(FOREVER), init("exit 0")] }),
  "sidecar-after-init-that-fails": {
    ...once(FOREVER),
    initContainers: [init("exit 1"), sidecar(FOREVER)],
  },
  "sidecar-before-init-that-fails": {
    ...once(FOREVER),
    initContainers: [sidecar(FOREVER), init("sleep 1; exit 1")],
  },
  "sidecar-ends-badly": { ...once("sleep 1"), initContainers: [sidecar(exitsOnSigterm(9))] },
  "sidecar-is-deaf": {
    ...once("sleep 1"),
    terminationGracePeriodSeconds: 2,
    initContainers: [sidecar(IGNORES_SIGTERM)],
  },
  "init-without-an-image": pod(FOREVER, {
    initContainers: [init("exit 0", { image: "x:1", imagePullPolicy: "Never" })],
  }),
  "init-without-its-secret": pod(FOREVER, {
    initContainers: [init("exit 0", { envFrom: [{ secretRef: { name: "nothing" } }] })],
  }),
  "init-leaves-a-message": pod(FOREVER, {
    initContainers: [init("printf done > /dev/termination-log")],
  }),
  "message-of-the-last-run": pod(
    `printf before > /dev/termination-log; ${first(1, FOREVER)}`,
    shared,
    mount,
  ),
  "message-and-log": once("echo log; printf file > /dev/termination-log; exit 1", {
    terminationMessagePolicy: "FallbackToLogsOnError",
  }),
  "highest-exit-code": once("exit 255"),
  "both-fail": { restartPolicy: "Never", containers: [container("exit 1"), other("exit 2")] },
  "no-grace-period": pod(IGNORES_SIGTERM, { terminationGracePeriodSeconds: 1 }),
  "log-of-a-success": once("echo fine", { terminationMessagePolicy: "FallbackToLogsOnError" }),
  "log-without-a-line-break": once("printf half; exit 1", {
    terminationMessagePolicy: "FallbackToLogsOnError",
  }),
};
