import type { AddressRange } from "@flotilla/base";
import type { ResourceName, Zone } from "@flotilla/cloud-api";
import type { LoadBalancerRule } from "@flotilla/forwarding";
import type { BaseDeps, Component } from "@flotilla/process";
import { type ServerTls, startServer } from "@flotilla/rpc";
import { autoscalerService } from "./autoscaler.ts";
import { Faults } from "./faults.ts";
import { type Resource, serveApi } from "./http-api.ts";
import type { Hypervisor } from "./hypervisor.ts";
import { Instances } from "./instances.ts";
import { LoadBalancers } from "./load-balancers.ts";
import { type GroupConfig, NodeGroups } from "./node-groups.ts";
import type { RecordStore } from "./records.ts";
import { Routes } from "./routes.ts";
import { type Disks, Volumes } from "./volumes.ts";

/**
 * How often to resync with the list of instances, which `flotilla up --workers` changes without a
 * cloud API request.
 */
const RESYNC_PERIOD_MS = 3000;

export interface CloudDeps extends BaseDeps {
  hypervisor: Hypervisor;
  store: RecordStore;
  disks: Disks;
  /** Sends the full set of load balancer rules to the relay. */
  publish(rules: readonly LoadBalancerRule[]): void;
  /** Replaces the routing table with these routes, from CIDR to instance address. */
  route(routes: ReadonlyMap<string, string>): Promise<void>;
}

export interface CloudConfig {
  address: string;
  /** The bearer token for the HTTP API. */
  token: string;
  /** The certificates of the gRPC server. */
  tls: ServerTls;
  /** The port of the HTTP API. 0 picks a free one. */
  port: number;
  /** The port of the gRPC server for cluster-autoscaler. */
  autoscalerPort: number;
  zones: readonly Zone[];
  groups: readonly GroupConfig[];
  loadBalancerAddresses: readonly AddressRange[];
  /** CIDRs of the clients whose source IP a load balancer can preserve. */
  visibleClients: readonly string[];
}

/** Creates the simulated cloud and serves its API. */
export async function createCloud(
  deps: CloudDeps,
  config: CloudConfig,
): Promise<Component & { port: number; autoscalerPort: number }> {
  const { clock, log, store } = deps;
  const { zones, address } = config;
  const instances = new Instances(deps, zones);
  const groups = new NodeGroups(config.groups, { instances, store, clock, log });
  const balancers = new LoadBalancers(
    { ...deps, instances },
    { pool: config.loadBalancerAddresses, visibleClients: config.visibleClients },
  );
  const routes = new Routes({ store, instances, apply: deps.route });
  const faults = new Faults(clock);
  const volumes = new Volumes({ ...deps, instances, faults }, zones[0]!.id);

  const resync = async () => {
    try {
      await balancers.publish();
      await routes.apply();
      await volumes.finishDetaching();
    } catch (error) {
      log.debug("failed to resync instances", { error });
    }
  };
  const api = await serveApi(
    createResourceHandlers({ zones, instances, groups, balancers, routes, volumes, faults }),
    () => faults.throttle(),
    {
      address,
      port: config.port,
      token: config.token,
      log,
    },
  );
  const autoscaler = await startServer({
    address: `${address}:${config.autoscalerPort}`,
    tls: config.tls,
    services: [autoscalerService(groups, zones)],
    keepalive: { clock, periodMs: 60_000 },
  });
  const timer = clock.setInterval(() => void resync(), RESYNC_PERIOD_MS);
  void resync();
  groups.fill();
  log.info("serving the cloud", { address, port: api.port, zones: zones.map(({ id }) => id) });
  return {
    port: api.port,
    autoscalerPort: autoscaler.port,
    async stop() {
      timer.cancel();
      api.close();
      await autoscaler.stop();
      await groups.stop();
      deps.hypervisor.close();
    },
  };
}

interface Backends {
  zones: readonly Zone[];
  instances: Instances;
  groups: NodeGroups;
  balancers: LoadBalancers;
  routes: Routes;
  volumes: Volumes;
  faults: Faults;
}

/** Returns the handlers for each API path. */
function createResourceHandlers({
  zones,
  instances,
  groups,
  balancers,
  routes,
  volumes,
  faults,
}: Backends): Record<ResourceName, Resource> {
  return {
    zones: { list: () => zones },
    instances: {
      list: () => instances.list(),
      create: (body) => instances.create(body),
      remove: (id) => instances.remove(id),
      actions: { start: (id) => instances.start(id), stop: (id) => instances.stop(id) },
    },
    "node-groups": {
      list: () => groups.list(),
      put: (id, body) => groups.setTarget(id, body.target),
    },
    "load-balancers": {
      list: balancers.list,
      put: (id, body) => balancers.put(id, body),
      remove: (id) => balancers.remove(id),
    },
    routes: {
      list: routes.list,
      create: (body) => routes.create(body),
      remove: (id) => routes.remove(id),
    },
    volumes: {
      list: volumes.list,
      create: (body) => volumes.create(body),
      remove: (id) => volumes.remove(id),
      actions: {
        attach: (id, body) => volumes.attach(id, String(body.instance)),
        detach: (id) => volumes.detach(id),
      },
    },
    faults: {
      list: faults.list,
      put: (id, body) => faults.put(id, body),
      remove: (id) => faults.remove(id),
    },
  };
}
