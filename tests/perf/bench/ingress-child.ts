// Starts the proxy for Ingresses without an API server, with one route from the command line.
import { silentLogger } from "@flotilla/base";
import {
  Balancer,
  createHandler,
  createHttp1,
  createHttp2,
  Forwarder,
  HostTable,
  PortServers,
  type Route,
} from "@flotilla/ingress/proxy";
import { systemClock, systemRandom } from "@flotilla/process";

const [port, backend] = process.argv.slice(2) as [string, string];
const deps = { clock: systemClock, random: systemRandom, log: silentLogger };
const one = createHttp1(systemClock);
const two = createHttp2(systemClock);
const addresses = [backend];
const balancer = new Balancer(() => addresses, systemClock);
const forwarder = new Forwarder({
  ...deps,
  balancer,
  transports: { http: one, https: one, h2c: two, h2: two },
});
const handler = createHandler(
  { ...deps, forwarder, accessLog: () => {}, recordRequest: () => {} },
  { useForwardedHeaders: false },
);
const route: Route = {
  match: { path: { kind: "prefix", value: "/" } },
  rule: {
    owner: "bench",
    logged: false,
    backends: [
      { weight: 1, target: { service: "bench/web", portName: "", port: 80, protocol: "http" } },
    ],
    noTargetCode: 503,
    limits: { bodyBytes: 1 << 20, connectMs: 5_000, readMs: 60_000 },
  },
};
const routes = new HostTable<readonly Route[]>("one");
routes.at("", () => [route]);
const listeners = new HostTable<{ routes: typeof routes }>("one");
listeners.at("", () => ({ routes }));
await new PortServers(handler, deps, "127.0.0.1").update({
  entries: [
    {
      port: Number(port),
      publicPort: 80,
      certificates: undefined,
      listeners,
      notFound: { code: 404, body: "" },
    },
  ],
});
