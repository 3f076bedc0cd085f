import { METRICS_CONTENT_TYPE } from "@flotilla/base/prometheus.ts";
import { streamLog } from "@flotilla/cri/log-file.ts";
import { HealthMetrics, healthPage, type ZPages } from "@flotilla/process";
import type { KubeletConfig } from "../../config.ts";
import type { Kubelet } from "../../kubelet.ts";
import { type Handler, HttpError, respond, TEXT } from "../http.ts";
import type { Route } from "../routes.ts";
import { configzHandler } from "./config.ts";
import { containerLogsHandler } from "./logs.ts";
import { podsHandler, runningPodsHandler } from "./pods.ts";
import { runHandler } from "./run.ts";
import { commandHandler, portForwardHandler } from "./streams.ts";
import { systemLogsHandler } from "./system-logs.ts";

const READ = ["GET", "HEAD"];
const STREAM = ["GET", "POST"];

/** Returns all routes of the kubelet server. The paths with a UID are legacy forms. */
export function createRoutes(
  kubelet: Kubelet,
  config: KubeletConfig,
  metrics: readonly Route[],
  zPages: ZPages,
): Route[] {
  const { components } = kubelet;
  const exec = commandHandler(components, "exec");
  const attach = commandHandler(components, "attach");
  const portForward = portForwardHandler(components);
  const run = runHandler(components);
  const health = new HealthMetrics();

  const routes: Route[] = [
    { methods: READ, path: "/healthz", handler: healthChecks(health) },
    { methods: READ, path: "/healthz/:check", handler: healthChecks(health) },
    { methods: READ, path: "/pods", handler: podsHandler(components) },
    { methods: READ, path: "/runningpods", handler: runningPodsHandler(components.workerDeps) },
    { methods: READ, path: "/configz", handler: configzHandler(config) },
    ...metrics,
    {
      methods: READ,
      path: "/metrics/slis",
      handler: async (_, response) => respond(response, METRICS_CONTENT_TYPE, await health.text()),
    },
    {
      methods: READ,
      path: "/logs/*",
      handler: systemLogsHandler(config.podLogsDirectory, config.enableSystemLogQuery),
    },
    {
      methods: READ,
      path: "/containerLogs/:namespace/:pod/:container",
      handler: containerLogsHandler(components, streamLog),
    },
    { methods: STREAM, path: "/exec/:namespace/:pod/:container", upgrade: exec },
    { methods: STREAM, path: "/exec/:namespace/:pod/:uid/:container", upgrade: exec },
    { methods: STREAM, path: "/attach/:namespace/:pod/:container", upgrade: attach },
    { methods: STREAM, path: "/attach/:namespace/:pod/:uid/:container", upgrade: attach },
    { methods: STREAM, path: "/portForward/:namespace/:pod", upgrade: portForward },
    { methods: STREAM, path: "/portForward/:namespace/:pod/:uid", upgrade: portForward },
    { methods: ["POST"], path: "/run/:namespace/:pod/:container", handler: run },
    { methods: ["POST"], path: "/run/:namespace/:pod/:uid/:container", handler: run },
    { methods: READ, path: "/statusz", handler: zPage(zPages, () => routes) },
    { methods: READ, path: "/flagz", handler: zPage(zPages, () => routes) },
  ];
  return routes;
}

const zPage =
  (zPages: ZPages, routes: () => readonly Route[]): Handler =>
  async ({ request, path }, response) => {
    const paths = routes().map((route) => route.path);
    const { code, body, type = TEXT } = zPages.page(path, request.headers.accept, paths)!;
    if (code !== 200) throw new HttpError(code, body);
    respond(response, type, body);
  };

/**
 * Serves upstream's health checks. Those detect a blocked log or sync loop, and not the state of the
 * runtime. Here, either would block the whole process, including this response.
 */
const healthChecks = (metrics: HealthMetrics): Handler => {
  const checks = ["ping", "log", "syncloop"].map((name) => ({ name, check: () => undefined }));
  return async ({ path, query }, response) => {
    const { code, body } = healthPage(path, checks, query, metrics);
    if (code !== 200) throw new HttpError(code, body);
    respond(response, TEXT, body);
  };
};
