/** An availability zone: a failure domain with its own power supply. */
export interface Zone {
  /** The zone's ID, such as "eu-1a". */
  id: string;
  region: string;
}

export type InstanceState = "running" | "stopped";

/** A virtual machine. */
export interface Instance {
  /**
   * The instance's ID, such as "i-0f3a9c21". A recreated instance gets a new ID, even if its name
   * is the same.
   */
  id: string;
  /** The instance's hostname, which is also its node name. */
  name: string;
  /** The instance type, such as "small". The type "host" has all resources of the host. */
  type: string;
  region: string;
  zone: string;
  state: InstanceState;
  /** One for each IP family of the cluster. */
  addresses: string[];
  /** The node group that created it, or "". */
  group: string;
}

export interface NewInstance {
  name?: string;
  zone?: string;
  type?: string;
}

/** A resizable group of instances of the same type. */
export interface NodeGroup {
  id: string;
  min: number;
  max: number;
  /** The desired number of instances. */
  target: number;
  type: string;
}

/** A port of a load balancer. */
export interface Listener {
  protocol: "TCP" | "UDP";
  port: number;
  /** The instance port to which it forwards. */
  instancePort: number;
}

export interface LoadBalancerSpec {
  listeners: Listener[];
  /** IDs of the backend instances. */
  instances: string[];
  /** An instance receives connections while `GET /healthz` on this port returns 200. */
  healthPort: number;
  /** CIDRs of the clients that may connect. If empty, all may. */
  sourceRanges: string[];
  /** Client IP affinity timeout in seconds. 0 disables affinity. */
  affinitySeconds: number;
  /** Whether the client's source IP is preserved. */
  preserveClientIp: boolean;
  /** The load balancer gets one address of each of these families. */
  ipFamilies: ("IPv4" | "IPv6")[];
  /** The requested address, which must be free. */
  address?: string;
}

export interface LoadBalancer extends LoadBalancerSpec {
  id: string;
  /** The load balancer's frontend addresses. */
  addresses: string[];
}

/** Routes a pod CIDR to the instance that runs those pods. */
export interface Route {
  /** Derived from the instance ID and the CIDR. */
  id: string;
  instance: string;
  destination: string;
}

export type VolumeState = "available" | "attached" | "detaching";

/** A persistent disk, whose lifetime is independent of any instance. */
export interface Volume {
  /** The volume's ID, such as "vol-5b21c0de". */
  id: string;
  /** Chosen by the client. A second request with the same name returns the same volume. */
  name: string;
  sizeBytes: number;
  /** The volume's zone. Only instances in this zone can use the volume. */
  zone: string;
  state: VolumeState;
  /** The instance to which it is attached, or "". */
  instance: string;
}

export interface NewVolume {
  name: string;
  sizeBytes: number;
  zone?: string;
}

/** A fault injected into the cloud. */
export type CloudFault = FaultDescription & {
  id: string;
  /** How often it has taken effect. */
  hits: number;
};

export type FaultDescription =
  /** The API serves this many requests per minute, and rejects the rest with 429. */
  | { kind: "throttled"; requestsPerMinute: number }
  /** The volume is stuck in "detaching". If empty, all volumes are. */
  | { kind: "stuck-detach"; volume: string };

/**
 * What each path of the API serves: `GET /v1/instances` returns `{ "items": [Instance …] }`,
 * `GET /v1/instances/ID` one of them.
 */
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

/** The body of an error response. */
export interface ErrorBody {
  error: { code: ErrorCode; message: string };
}

/** Error codes and their HTTP status codes. */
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
