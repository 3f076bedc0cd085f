import { getGateway } from "./network.ts";
import type { CloudDoc } from "./schema.ts";
import { type CloudSpec, type ClusterSpec, SpecError } from "./spec.ts";

export const DEFAULT_ZONES = ["eu-1a", "eu-1b", "eu-1c"];
const DEFAULT_GROUPS = [{ name: "pool", max: 5 }];

/**
 * The ports of the cloud's HTTP API and of its gRPC API for cluster-autoscaler. Pods reach both at
 * the nodes' gateway.
 */
export const CLOUD_PORTS = { api: 8770, autoscaler: 8771 };

/** Returns the address (host:port) of the cloud API for nodes and pods. */
export const cloudAddress = ({ network }: Pick<ClusterSpec, "network">): string =>
  `${getGateway(network, "IPv4")}:${CLOUD_PORTS.api}`;

/**
 * Checks that the zones have valid and distinct names.
 * @throws SpecError
 */
export function validateZones(zones: readonly string[]): void {
  const invalid = zones.find(
    (zone, i) => !/^[a-z]([-a-z0-9]{0,30}[a-z0-9])?$/.test(zone) || zones.indexOf(zone) !== i,
  );
  if (invalid !== undefined) {
    throw new SpecError(
      `--cloud: "${invalid}" is not a valid zone name; use distinct names such as eu-1a,eu-1b`,
    );
  }
}

/** Applies defaults to the field `cloud`. The region of zones such as eu-1a is eu-1. */
export function applyCloudDefaults({
  region,
  zones = DEFAULT_ZONES,
  nodeGroups = DEFAULT_GROUPS,
}: CloudDoc): CloudSpec {
  return {
    region: region ?? /^(.*\d)[a-z]$/.exec(zones[0]!)?.[1] ?? "region-1",
    zones,
    nodeGroups: nodeGroups.map(
      ({ name, min = 0, max, type = "small" }) => `${name}=${min}:${max}:${type}`,
    ),
  };
}
