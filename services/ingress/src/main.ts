import { readFileSync } from "node:fs";
import {
  API_FAILOVER_FLAG,
  configureComponent,
  createClient,
  inClusterConfig,
  loadKubeconfig,
} from "@flotilla/client";
import { type FlagSpecs, runMain, servePages } from "@flotilla/process";
import { createIngress } from "./app.ts";
import { createMetrics } from "./metrics.ts";

const FLAGS = {
  ...API_FAILOVER_FLAG,
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig; empty: the pod's own service account",
  },
  "apiserver-host": {
    type: "string",
    default: "https://10.96.0.1",
    help: "API server URL, used if no kubeconfig is given",
  },
  "bind-address": { type: "string", default: "0.0.0.0", help: "address to listen on" },
  "http-port": { type: "int", default: 80, help: "port for http" },
  "https-port": { type: "int", default: 443, help: "port for https" },
  "healthz-port": { type: "int", default: 10254, help: "port of /healthz and /metrics" },
  "publish-service": {
    type: "string",
    default: "kube-system/ingress",
    help: "namespace/name of the service whose address the Ingresses get",
  },
  "use-forwarded-headers": {
    type: "bool",
    default: false,
    help: "trust incoming X-Forwarded-* headers; use only behind another proxy",
  },
} satisfies FlagSpecs;

const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const readFile = (path: string) => readFileSync(path, "utf8");

await runMain(
  "ingress",
  "Routes external HTTP requests to Services, as configured by Ingresses and Gateways.",
  FLAGS,
  async (flags, deps) => {
    const access = flags.kubeconfig
      ? loadKubeconfig(flags.kubeconfig, readFile)
      : inClusterConfig(
          { readFile },
          {
            server: flags["apiserver-host"],
            caFile: `${SERVICE_ACCOUNT}/ca.crt`,
            tokenFile: `${SERVICE_ACCOUNT}/token`,
          },
        );

    const client = createClient(
      { ...deps, readFile },
      { ...configureComponent(access, flags, deps), userAgent: "flotilla-ingress" },
    );

    const metrics = createMetrics();
    const controller = createIngress(
      {
        ...deps,
        client,
        metrics,
        accessLog: bufferedLines((text) => void process.stdout.write(text)),
      },
      {
        address: flags["bind-address"],
        ports: { http: flags["http-port"], https: flags["https-port"] },
        publishService: flags["publish-service"],
        useForwardedHeaders: flags["use-forwarded-headers"],
      },
    );
    controller.start();

    const pages = await servePages(flags["bind-address"], flags["healthz-port"], async (path) => {
      if (path === "/metrics") return { code: 200, body: await metrics.registry.metrics() };
      if (path !== "/healthz") return undefined;
      return controller.ready()
        ? { code: 200, body: "ok" }
        : { code: 503, body: "routes are not synced yet" };
    });

    return {
      async stop() {
        pages.close();
        await controller.stop();
        client.close();
      },
    };
  },
);

/** Writes all lines of one turn of the event loop together, because each write to a pipe blocks. */
function bufferedLines(write: (text: string) => void): (line: string) => void {
  let lines: string[] = [];
  return (line) => {
    if (lines.length === 0) {
      setImmediate(() => {
        write(`${lines.join("\n")}\n`);
        lines = [];
      });
    }
    lines.push(line);
  };
}
