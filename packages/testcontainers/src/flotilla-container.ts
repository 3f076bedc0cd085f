import { GenericContainer, Wait } from "testcontainers";
import { StartedFlotillaContainer } from "./started-container.ts";

const IMAGE = "flotilla/node:dev";
/** The container ports of the API server and the dashboard. */
const PORTS = [6443, 7069];
const MAX_START_MS = 180_000;
/** The log line that signals that all nodes are Ready and DNS is serving. */
export const IS_UP = /Cluster ".*" is up after/;

/** A whole Kubernetes cluster in one container. The default is one control plane and one worker. */
export class FlotillaContainer extends GenericContainer {
  private controlPlanes = 1;
  private workers = 1;
  private options: readonly string[] = [];

  constructor(image = IMAGE) {
    super(image);
    this.withExposedPorts(...PORTS);
    // The container creates networks and nested containers. This is the subset of privileged mode
    // that it needs.
    this.withAddedCapabilities("NET_ADMIN", "SYS_ADMIN", "SYS_NICE", "SYS_PTRACE");
    this.withSecurityOpt("apparmor=unconfined", "seccomp=unconfined", "label=disable");
    this.hostConfig.DeviceCgroupRules = ["c 10:200 rwm"]; // /dev/net/tun
    this.withWaitStrategy(Wait.forLogMessage(IS_UP));
    this.withStartupTimeout(MAX_START_MS);
  }

  /**
   * Sets the number of control plane nodes. With three, the cluster tolerates the failure of one.
   */
  withControlPlanes(count: number): this {
    this.controlPlanes = count;
    return this;
  }

  withWorkers(count: number): this {
    this.workers = count;
    return this;
  }

  /** Sets further options of `flotilla up`, such as "--failover=fast". */
  withOptions(...options: readonly string[]): this {
    this.options = options;
    return this;
  }

  override async start(): Promise<StartedFlotillaContainer> {
    this.withCommand([
      "up",
      `--control-planes=${this.controlPlanes}`,
      `--workers=${this.workers}`,
      ...this.options,
    ]);
    return new StartedFlotillaContainer(await super.start());
  }
}
