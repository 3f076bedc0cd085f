import { join } from "node:path";
import { type Clock, joinHostPort, type Logger, type Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import {
  type ClusterSpec,
  componentEnv,
  type Install,
  isIPv6Only,
  listControlPlanes,
  nodeCommand,
} from "@flotilla/cluster-spec";
import { type InheritedDescriptor, Supervised } from "@flotilla/supervisor";
import { type Driver, getMirrorAddress } from "../nodes/index.ts";

/**
 * Creates the relay's process, which load balances the API servers and forwards connections from
 * the host into the cluster network.
 * @param listen opens the socket for the API port on the host
 */
export function createRelay(
  layout: Layout,
  spec: () => ClusterSpec,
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
    spec().apiPort === 6443 &&
    bindAddress === "0.0.0.0" &&
    !isIPv6Only(spec().network);

  return new Supervised(
    {
      component: "relay",
      argv: () => [
        ...driver.enterGateway(),
        ...nodeCommand(install, "relay"),
        "--listen-fd=3",
        ...(coversLoadBalancer() ? [] : [`--listen=${joinHostPort(spec().loadBalancer, 6443)}`]),
        `--backends=${listControlPlanes(spec())
          .map(({ address }) => `${address}:6443`)
          .join(",")}`,
        `--forward-socket=${layout.forwardSocket}`,
        `--dns-listen=${joinHostPort(spec().loadBalancer, 53)}`,
        `--dns-socket=${layout.dnsSocket}`,
        ...(spec().runtime === "containerd"
          ? [
              `--registry-listen=${getMirrorAddress(spec().network)}`,
              `--registry-socket=${layout.mirrorSocket}`,
            ]
          : []),
        `--services-socket=${layout.servicesSocket}`,
      ],
      env: componentEnv(install),
      logFile: join(layout.logs, "relay.log"),
      recordFile: join(layout.run, "relay.json"),
      inherit: listen,
    },
    deps,
  );
}
