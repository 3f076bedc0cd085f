/** A building of the cloud with a power supply of its own. */
export interface Zone {
  /** Such as "eu-1a". */
  id: string;
  region: string;
}

export type InstanceState = "running" | "stopped";

/** A virtual machine. */
export interface Instance {
  /** Such as "i-0f3a9c21". An instance that is made again has another id, also if its name is the same. */
  id: string;
  /** The name of its host, which is also that of its node. */
  name: string;
  /** Its size, such as "small". "host" has everything that the computer under the cloud has. */
  type: string;
  region: string;
  zone: string;
  state: InstanceState;
  /** One for each IP family of the cluster. */
  addresses: string[];
  /** The node group that has made it. Empty: none. */
  group: string;
}

export interface NewInstance {
  name?: string;
  zone?: string;
  type?: string;
}

/** Several instances of the same kind, whose number can be changed. */
export interface NodeGroup {
  id: string;
  min: number;
  max: number;
  /** How many instances it should have. */
  target: number;
  type: string;
}

/** What a load balancer does with one of its ports. */
export interface Listener {
  protocol: "TCP" | "UDP";
  port: number;
  /** The port of the instances to which it leads. */
  instancePort: number;
}

export interface LoadBalancerSpec {
  listeners: Listener[];
  /** Ids of the instances that get the connections. */
  instances: string[];
  /** An instance gets connections as long as it answers `GET /healthz` on this port with 200. */
  healthPort: number;
  /** Ranges of clients that may connect. Empty: all. */
  sourceRanges: string[];
  /** How long the connections of a client go to the same instance, in seconds. 0: they don't have to. */
  affinity_s: number;
  /** Whether the instances see the address of the client. */
  keepsClientAddress: boolean;
  /** One address of each of these families. */
  ipFamilies: ("IPv4" | "IPv6")[];
  /** An address that it should have, if it is free. */
  address?: string;
}

export interface LoadBalancer extends LoadBalancerSpec {
  id: string;
  /** The addresses at which clients reach it. */
  addresses: string[];
}

/** Leads packets for a range of pods to the instance on which they run. */
export interface Route {
  /** The id of the instance and the range: "i-0f3a9c21/10.244.1.0-24". */
  id: string;
  instance: string;
  destination: string;
}

export type VolumeState = "available" | "attached" | "detaching";

/** A disk that keeps its data without any instance. */
export interface Volume {
  /** Such as "vol-5b21c0de". */
  id: string;
  /** Chosen by the client. A second request with the same name returns the same volume. */
  name: string;
  size_bytes: number;
  /** Only instances of this zone can use it. */
  zone: string;
  state: VolumeState;
  /** The instance to which it is attached. Empty: none. */
  instance: string;
}

export interface NewVolume {
  name: string;
  size_bytes: number;
  zone?: string;
}

/** Something that doesn't work in the cloud. */
export type CloudFault = FaultDescription & {
  id: string;
  /** How often it has taken effect. */
  struck: number;
};

export type FaultDescription =
  /** The API answers only so many requests in a minute, and refuses the others with 429. */
  | { kind: "throttled"; requestsPerMinute: number }
  /** The volume stays "detaching". Empty: all volumes do. */
  | { kind: "stuck-detach"; volume: string };

/** What each path of the API serves: `GET /v1/instances` returns `{ "items": [Instance …] }`, `GET /v1/instances/ID` one of them. */
export interface Resources {
  zones: Zone;
  instances: Instance;
  "node-groups": NodeGroup;
  "load-balancers": LoadBalancer;
  routes: Route;
  volumes: Volume;
  faults: CloudFault;
}
export type ResourceName = keyof Resources;

/** What the API answers to a request that fails. */
export interface ErrorBody {
  error: { code: ErrorCode; message: string };
}

/** The codes of errors, with their HTTP status. */
export const ERROR_STATUS = {
  BadRequest: 400,
  Unauthorized: 401,
  NotFound: 404,
  Conflict: 409,
  Throttled: 429,
  Internal: 500,
  Unavailable: 503,
} as const;
export type ErrorCode = keyof typeof ERROR_STATUS;

export class CloudError extends Error {
  override name = "CloudError";
  readonly code: ErrorCode;
  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}
