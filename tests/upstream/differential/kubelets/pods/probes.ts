// Pods with probes and lifecycle hooks. Most target a web server in their own container.
import {
  container,
  each,
  exec,
  FOREVER,
  IGNORES_SIGTERM,
  once,
  type Pods,
  pod,
  sidecar,
  withProbe,
} from "./build.ts";

const SERVER = `echo ok > /www/index.html; mkdir /www/dir; echo ok > /www/dir/index.html; httpd -p 80 -h /www; ${FOREVER}`;
const ports = [{ name: "web", containerPort: 80 }];
/**
 * The first probe must come after the server has started, or its failure would be an event that
 * depends on chance.
 */
const timing = { initialDelaySeconds: 2, periodSeconds: 4, timeoutSeconds: 5 };

const READINESS: Record<string, object> = {
  http: { httpGet: { port: 80 } },
  "http-by-name": { httpGet: { port: "web", path: "index.html?a=b" } },
  "http-without-such-a-name": { httpGet: { port: "nothing" } },
  "http-redirect": { httpGet: { port: 80, path: "/dir" } },
  "http-with-headers": {
    httpGet: { port: 80, httpHeaders: [{ name: "Host", value: "a.example" }] },
  },
  "https-refused": { httpGet: { port: 81, scheme: "HTTPS" } },
  tcp: { tcpSocket: { port: 80 } },
  "tcp-by-name": { tcpSocket: { port: "web" } },
  "tcp-without-such-a-name": { tcpSocket: { port: "nothing" } },
  "exec-silent": exec("exit 2"),
  "exec-with-both-outputs": exec("echo out; echo error >&2; exit 1"),
  "exec-with-a-variable": { exec: { command: ["test", "$(E)", "=", "set"] } },
};

const HOOKS: Record<string, object> = {
  exec: exec("exit 0"),
  "without-a-program": { exec: { command: ["/no-such-program"] } },
  "http-refused": { httpGet: { port: 81 } },
  sleep: { sleep: { seconds: 1 } },
  tcp: { tcpSocket: { port: 81 } },
};

const passes = { ...exec("exit 0"), periodSeconds: 3 };
const fails = { ...exec("exit 1"), periodSeconds: 3, failureThreshold: 1 };

export const PROBES: Pods = {
  ...each("ready", READINESS, (probe) =>
    pod(
      SERVER,
      {},
      { ports, env: [{ name: "E", value: "set" }], readinessProbe: { ...timing, ...probe } },
    ),
  ),
  "ready-much-later": withProbe("readinessProbe", { ...passes, initialDelaySeconds: 3600 }),
  "ready-much-later-than-started": pod(
    FOREVER,
    {},
    { startupProbe: passes, readinessProbe: { ...passes, initialDelaySeconds: 3600 } },
  ),
  "ready-after-its-start": pod(
    FOREVER,
    {},
    { startupProbe: passes, readinessProbe: passes, livenessProbe: passes },
  ),
  "ready-but-not-started": pod(
    FOREVER,
    {},
    {
      startupProbe: { ...fails, failureThreshold: 1000 },
      readinessProbe: passes,
      livenessProbe: fails,
    },
  ),
  "one-of-two-not-ready": {
    containers: [container(FOREVER), container(FOREVER, { name: "other", readinessProbe: fails })],
  },
  "not-alive-and-deaf": once(IGNORES_SIGTERM, {
    livenessProbe: { ...fails, terminationGracePeriodSeconds: 1 },
  }),
  "not-started-once": once(FOREVER, { startupProbe: fails }),
  "sidecar-started": pod(FOREVER, {
    initContainers: [sidecar(FOREVER, { startupProbe: passes, readinessProbe: passes })],
  }),
  ...each("post-start", HOOKS, (postStart) => once(FOREVER, { lifecycle: { postStart } })),
  ...each("pre-stop", HOOKS, (preStop) => pod(FOREVER, {}, { lifecycle: { preStop } })),
};
