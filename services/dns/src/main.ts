import { readFileSync } from "node:fs";
import { ConfigMaps } from "@flotilla/api";
import { raceTimeout, unlessErrorCode } from "@flotilla/base";
import {
  API_FAILOVER_FLAG,
  type ClientConfig,
  configureComponent,
  createClient,
  createEventRecorder,
  createInformerFactory,
  inClusterConfig,
  loadKubeconfig,
} from "@flotilla/client";
import { type FlagSpecs, type Page, runMain, servePages } from "@flotilla/process";
import { createDns } from "./app.ts";
import { watchCorefile } from "./corefile-watch.ts";
import { clusterInformers } from "./informers.ts";
import { createMetrics } from "./metrics.ts";
import { parseNameServers, withPort } from "./resolv-conf.ts";
import { listen } from "./server.ts";
import { createExchange } from "./upstream.ts";

const FLAGS = {
  ...API_FAILOVER_FLAG,
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig; empty: the pod's own service account",
  },
  server: {
    type: "string",
    default: "https://10.96.0.1",
    help: "API server URL, used if no kubeconfig is given",
  },
  domain: { type: "string", default: "cluster.local", help: "the cluster's domain" },
  ttl: { type: "int", default: 30, help: "TTL of the cluster's records in seconds" },
  "bind-address": { type: "list", default: ["0.0.0.0"], help: "addresses to listen on" },
  port: { type: "int", default: 53, help: "port to listen on, UDP and TCP" },
  upstream: {
    type: "list",
    default: [],
    help: "upstream nameservers for external names, host or host:port; default: those of --resolv-conf",
  },
  "resolv-conf": {
    type: "string",
    default: "/etc/resolv.conf",
    help: "file that lists the upstream nameservers",
  },
  "corefile-local-files": {
    type: "bool",
    default: true,
    help: "let the Corefile read files other than /etc/hosts and those in its ConfigMap",
  },
  "health-port": { type: "int", default: 8080, help: "port of /health; 0: none" },
  "ready-port": { type: "int", default: 8181, help: "port of /ready; 0: none" },
  "metrics-port": { type: "int", default: 9153, help: "port of /metrics; 0: none" },
} satisfies FlagSpecs;

/**
 * How long to wait for the Corefile. Without permission to read it, the server works with the
 * default.
 */
const CONFIG_WAIT_MS = 2_000;
const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const readFile = (path: string) => readFileSync(path, "utf8");

await runMain(
  "dns",
  "Serves DNS for the cluster's Services and pods, and forwards all other queries.",
  FLAGS,
  async (flags, deps) => {
    const { log, clock } = deps;
    const client = createClient(
      { ...deps, readFile },
      {
        ...configureComponent(clientConfig(flags.kubeconfig, flags.server), flags, deps),
        userAgent: "dns",
      },
    );
    const factory = createInformerFactory({ ...deps, client });
    const informers = clusterInformers(factory);
    const metrics = createMetrics();

    const addresses = [...new Set(flags["bind-address"])];
    const upstreams =
      flags.upstream.length > 0
        ? flags.upstream.map(withPort)
        : systemServers(flags["resolv-conf"], addresses);
    const config = { domain: flags.domain, ttlSeconds: flags.ttl, upstreams };

    const readForCorefile = (path: string) => {
      if (flags["corefile-local-files"] || path === "/etc/hosts") return readFile(path);
      throw new Error(`${path} is not in the ConfigMap, and --corefile-local-files is off`);
    };
    const dns = createDns(
      { ...deps, informers, metrics, exchange: createExchange(clock), readFile: readForCorefile },
      config,
    );

    const configMaps = factory.informer(ConfigMaps, {
      namespace: "kube-system",
      fieldSelector: "metadata.name=coredns",
    });
    watchCorefile(
      {
        log,
        metrics,
        configMaps,
        events: createEventRecorder({ ...deps, client }, { component: "kube-dns" }),
      },
      dns,
    );

    const stopped = new AbortController();
    factory.start(stopped.signal);
    const closers: (() => unknown)[] = [
      await serveEndpoint(flags["health-port"], "/health", async () => ({ code: 200, body: "OK" })),
      await serveEndpoint(flags["ready-port"], "/ready", async () =>
        dns.ready() ? { code: 200, body: "OK" } : { code: 503, body: "kubernetes" },
      ),
      await serveEndpoint(flags["metrics-port"], "/metrics", async () => ({
        code: 200,
        body: await metrics.registry.metrics(),
      })),
    ];

    // Listen only once all services are known. Otherwise the answer for an existing name could be
    // NXDOMAIN.
    const configured = raceTimeout(clock, CONFIG_WAIT_MS, configMaps.synced());
    void Promise.all([dns.synced(), configured]).then(async () => {
      if (stopped.signal.aborted) return;
      for (const address of addresses) {
        closers.push((await listen(dns.handle, address, flags.port, { clock, log })).close);
      }
      log.info("serving", { domain: flags.domain, addresses, port: flags.port, upstreams });
    });

    return {
      async stop() {
        stopped.abort();
        await Promise.all(closers.map((close) => close()));
        client.close();
      },
    };
  },
);

function clientConfig(kubeconfig: string, server: string): ClientConfig {
  if (kubeconfig) return loadKubeconfig(kubeconfig, readFile);
  return inClusterConfig(
    { readFile },
    { server, caFile: `${SERVICE_ACCOUNT}/ca.crt`, tokenFile: `${SERVICE_ACCOUNT}/token` },
  );
}

function systemServers(path: string, localAddresses: string[]): string[] {
  // Without the file, every external name gets SERVFAIL.
  return parseNameServers(unlessErrorCode(["ENOENT"], () => readFile(path)) ?? "", localAddresses);
}

/**
 * Serves one HTTP endpoint on its own port, unless the port is 0. Returns a function that closes
 * it.
 */
async function serveEndpoint(
  port: number,
  only: string,
  respond: () => Promise<Page>,
): Promise<() => void> {
  if (port === 0) return () => {};
  const server = await servePages(undefined, port, async (path) =>
    path === only ? respond() : undefined,
  );
  return server.close;
}
