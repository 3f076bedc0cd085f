// A DNS server whose cluster has 1,000 services, for the benchmark of the same name. Prints its
// port.
import { EndpointSlices, Namespaces, Services } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { createDns, createExchange, createMetrics, listen } from "@flotilla/dns";
import { clusterInformers } from "@flotilla/dns/cluster-zone";
import { systemClock } from "@flotilla/process";

const api = new FakeApiClient(systemClock);
api.seed(Namespaces, { metadata: { name: "default" } });
for (let i = 0; i < 1000; i++) {
  const clusterIP = `10.96.${i >> 8}.${i & 255}`;
  const metadata = { namespace: "default", name: `svc-${i}` };
  api.seed(Services, {
    metadata,
    spec: { clusterIP, clusterIPs: [clusterIP], ports: [{ port: 80 }] },
  });
  api.seed(EndpointSlices, {
    metadata,
    addressType: "IPv4",
    endpoints: [{ addresses: [`10.244.${i >> 8}.${i & 255}`] }],
  });
}
const deps = { clock: systemClock, random: seededRandom(1), log: silentLogger, client: api };
const factory = createInformerFactory(deps);
const exchange = createExchange(systemClock);
const dns = createDns(
  {
    ...deps,
    informers: clusterInformers(factory),
    exchange,
    metrics: createMetrics(),
    readFile: () => "",
  },
  { domain: "cluster.local", ttlSeconds: 30, upstreams: [] },
);
factory.start(new AbortController().signal);
await dns.synced();
const startedAt = process.cpuUsage();
const { port } = await listen(dns.handle, "127.0.0.1", 0, deps);
process.stdout.write(`${port}\n`);
process.on("SIGTERM", () => {
  const { user, system } = process.cpuUsage(startedAt);
  process.stdout.write(`${(user + system) / 1000}\n`, () => process.exit());
});
