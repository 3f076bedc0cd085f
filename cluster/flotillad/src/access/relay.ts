import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, joinHostPort, type Logger, type Random } from "@flotilla/base";
import { LOAD_BALANCER_GRPC_PORT } from "@flotilla/client";
import {
  type ClusterRecord,
  componentEnv,
  failoverArgs,
  getRole,
  type Install,
  isIPv6Only,
  type Layout,
  listControlPlanes,
  type NodeSpec,
  nodeCommand,
  withFlags,
} from "@flotilla/cluster-spec";
import { type InheritedDescriptor, inspect, Supervised } from "@flotilla/supervisor";
import { type Driver, getMirrorAddress } from "../nodes/index.ts";

const FIRST_FLAG = "--listen-fd=3";

/**
 * Returns the nodes behind the API's load balancer. Any blank node may become a control plane node.
 * Its health checks tell, without a restart.
 */
const listBackends = (cluster: ClusterRecord): NodeSpec[] =>
  cluster.spec.blank
    ? cluster.spec.nodes.filter((node) => getRole(cluster, node) !== "other-cluster")
    : listControlPlanes(cluster);

/**
 * Creates the relay's process, which load balances the API servers and forwards connections from
 * the host into the cluster network.
 * @param cluster is read again each time the relay starts
 * @param listen opens the socket for the API port on the host
 */
export function createRelay(
  layout: Layout,
  cluster: ClusterRecord,
  deps: {
    clock: Clock;
    random: Random;
    log: Logger;
    driver: Driver;
    install: Install;
    bindAddress: string;
  },
  listen: () => Promise<InheritedDescriptor>,
): Supervised {
  const { driver, install, bindAddress } = deps;

  // In a container that is itself the gateway, the socket for the published port may already have
  // the load balancer's address.
  const coversLoadBalancer = () =>
    !driver.capabilities.usesHostNetwork &&
    cluster.spec.apiPort === 6443 &&
    bindAddress === "0.0.0.0" &&
    !isIPv6Only(cluster.spec.network);

  return new Supervised(
    {
      component: "relay",
      argv: () => [
        ...driver.enterGateway(),
        ...nodeCommand(install, "relay"),
        FIRST_FLAG,
        ...(coversLoadBalancer()
          ? []
          : [`--listen=${joinHostPort(cluster.spec.loadBalancer, 6443)}`]),
        `--backends=${listBackends(cluster)
          .map(({ address }) => `${address}:6443`)
          .join(",")}`,
        `--grpc-listen=${joinHostPort(cluster.spec.loadBalancer, LOAD_BALANCER_GRPC_PORT)}`,
        `--api-socket=${layout.apiSocket}`,
        `--forward-socket=${layout.forwardSocket}`,
        `--dns-listen=${joinHostPort(cluster.spec.loadBalancer, 53)}`,
        `--dns-socket=${layout.dnsSocket}`,
        ...(cluster.spec.runtime === "containerd"
          ? [
              `--registry-listen=${getMirrorAddress(cluster.spec.network)}`,
              `--registry-socket=${layout.mirrorSocket}`,
            ]
          : []),
        `--services-socket=${layout.servicesSocket}`,
        ...withFlags(failoverArgs(cluster.spec, "relay"), cluster.spec.flags.relay),
      ],
      env: componentEnv(install),
      logFile: join(layout.logs, "relay.log"),
      recordFile: join(layout.run, "relay.json"),
      inherit: listen,
    },
    deps,
  );
}

/** Starts or adopts the relay. One that runs with other flags is restarted. */
export async function startRelay(relay: Supervised): Promise<void> {
  const pid = relay.process?.pid;
  const running = pid && inspect(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"));
  const argv = relay.spec.argv();
  const flags = argv.slice(argv.indexOf(FIRST_FLAG));

  if (running && !running.endsWith(`${flags.join("\0")}\0`)) await relay.stop(1000);
  relay.start();
}
