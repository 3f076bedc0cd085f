import { gatewayOf } from "./network.ts";
import { type CloudSpec, type ClusterSpec, SpecError } from "./spec.ts";

const DEFAULT_ZONES = ["eu-1a", "eu-1b", "eu-1c"];
const DEFAULT_GROUPS = ["pool=0:5:small"];

/** The port of the cloud's HTTP API, and that of its gRPC interface for cluster-autoscaler. Pods reach both at the machines' gateway. */
export const CLOUD_PORTS = { api: 8770, autoscaler: 8771 };

/** The address (host:port) of the cloud's API for machines and pods. */
export const cloudAddress = ({ network }: Pick<ClusterSpec, "network">): string => `${gatewayOf(network, "IPv4")}:${CLOUD_PORTS.api}`;

/** What a cluster file says about the cloud. */
export interface CloudDoc {
  region?: string;
  zones?: string[];
  nodeGroups?: { name: string; min?: number; max: number; type?: string }[];
}

/** Completes the description of a cloud with defaults. The region of zones such as eu-1a is eu-1. @throws SpecError */
export function cloudOf({ region, zones = DEFAULT_ZONES, nodeGroups }: Partial<CloudSpec>): CloudSpec {
  const wrong = zones.find((zone, i) => !/^[a-z]([-a-z0-9]{0,30}[a-z0-9])?$/.test(zone) || zones.indexOf(zone) !== i);
  if (wrong !== undefined) throw new SpecError(`--cloud: "${wrong}" is not a valid zone name; use distinct names such as eu-1a,eu-1b`);
  return { region: region ?? /^(.*\d)[a-z]$/.exec(zones[0]!)?.[1] ?? "region-1", zones, nodeGroups: nodeGroups ?? DEFAULT_GROUPS };
}

/** Reads the field `cloud` of a cluster file. */
export const cloudFrom = ({ region, zones, nodeGroups }: CloudDoc): CloudSpec =>
  cloudOf({
    ...(region ? { region } : {}),
    ...(zones ? { zones } : {}),
    ...(nodeGroups ? { nodeGroups: nodeGroups.map(({ name, min = 0, max, type = "small" }) => `${name}=${min}:${max}:${type}`) } : {}),
  });
