import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import {
  CLOUD_PORTS,
  type ClusterSpec,
  componentEnv,
  getGateway,
  getHostAddress,
  type Install,
  loadBalancerRanges,
  nodeCommand,
} from "@flotilla/cluster-spec";
import { replaceFile } from "@flotilla/process";
import { Supervised } from "@flotilla/supervisor";
import type { Driver } from "../nodes/index.ts";

/** Returns the token for the cloud API, generating it on the first call. */
export function cloudToken({ cloud }: Layout, random: Random): string {
  const file = join(cloud, "token");
  if (!existsSync(file)) {
    mkdirSync(cloud, { recursive: true, mode: 0o700 });
    replaceFile(file, Buffer.from(random.bytes(24)).toString("base64url"), 0o600);
  }
  return readFileSync(file, "utf8");
}

/**
 * Creates the simulated cloud's process. It runs in the node network, where pods reach it at the
 * gateway address.
 */
export function createCloud(
  layout: Layout,
  spec: () => ClusterSpec,
  deps: { clock: Clock; random: Random; log: Logger; driver: Driver; install: Install },
): Supervised {
  const { driver, install } = deps;

  return new Supervised(
    {
      component: "cloud",
      argv: () => {
        const { cloud, network } = spec();
        return [
          ...driver.enterGateway(),
          ...nodeCommand(install, "cloud"),
          `--address=${getGateway(network, "IPv4")}`,
          `--port=${CLOUD_PORTS.api}`,
          `--autoscaler-port=${CLOUD_PORTS.autoscaler}`,
          `--data-dir=${layout.cloud}`,
          `--token-file=${join(layout.cloud, "token")}`,
          `--nodes-dir=${join(layout.state, "nodes")}`,
          `--control-socket=${layout.controlSocket}`,
          `--services-socket=${layout.servicesSocket}`,
          `--region=${cloud!.region}`,
          `--zones=${cloud!.zones.join(",")}`,
          `--node-groups=${cloud!.nodeGroups.join(",")}`,
          `--load-balancer-addresses=${loadBalancerRanges(network)}`,
          `--visible-clients=${getHostAddress(network, "IPv4")}/32,${getHostAddress(network, "IPv6")}/128`,
        ];
      },
      env: componentEnv(install),
      logFile: join(layout.logs, "cloud.log"),
      recordFile: join(layout.run, "cloud.json"),
    },
    deps,
  );
}
