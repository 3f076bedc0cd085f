import { type Clock, sleep } from "@flotilla/base";
import { Channel, type UnaryMethod } from "@flotilla/rpc";
import { type Claim, DRAPluginService as V1 } from "@flotilla/rpc/dra";
import { type DeviceHealth, DRAResourceHealthService } from "@flotilla/rpc/dra-health";

const TIMEOUT_MS = 45_000; // upstream's limit for each call

/** The supported API versions, in order of preference. Their messages are identical. */
const VERSIONS = ["v1", "v1beta1"] as const;

/** Drivers that report the health of their devices register with this version, too. */
const HEALTH = "v1alpha1.DRAResourceHealth";
const HEALTH_RETRY_MS = 5_000;

/** The connection to a device driver that has registered. */
export class ClaimDriver {
  private readonly channel: Channel;
  private readonly version: (typeof VERSIONS)[number];
  private readonly clock: Clock;
  private readonly reportsHealth: boolean;
  private readonly closed = new AbortController();

  /**
   * Chooses an API version that the driver supports, and creates a channel to its socket.
   * @throws Error if the driver has no version that this kubelet knows
   */
  constructor(clock: Clock, name: string, socket: string, versions: readonly string[]) {
    const version = VERSIONS.find((one) => versions.includes(`${one}.DRAPlugin`));
    if (!version) {
      throw new Error(
        `none of the driver's versions is supported: ${name} has ${versions.join(", ") || "none"}`,
      );
    }
    this.version = version;
    this.clock = clock;
    this.reportsHealth = versions.includes(HEALTH);
    this.channel = new Channel(`unix://${socket}`, { clock });
  }

  async prepare(claims: Claim[]) {
    return (
      await this.channel.call(
        this.method(V1.nodePrepareResources),
        { claims },
        { timeoutMs: TIMEOUT_MS },
      )
    ).claims;
  }

  async unprepare(claims: Claim[]) {
    return (
      await this.channel.call(
        this.method(V1.nodeUnprepareResources),
        { claims },
        { timeoutMs: TIMEOUT_MS },
      )
    ).claims;
  }

  /**
   * Calls `onUpdate` with each device list from the driver, and with undefined when the stream
   * breaks.
   */
  async watchHealth(
    onUpdate: (devices: readonly DeviceHealth[] | undefined) => void,
  ): Promise<void> {
    while (this.reportsHealth && !this.closed.signal.aborted) {
      try {
        for await (const { devices } of this.channel.replies(
          DRAResourceHealthService.nodeWatchResources,
          {},
        )) {
          onUpdate(devices);
        }
      } catch {
        // The driver has exited, or the kubelet has closed the connection.
      }
      if (this.closed.signal.aborted) return;
      onUpdate(undefined);
      await sleep(this.clock, HEALTH_RETRY_MS, this.closed.signal);
    }
  }

  close(): void {
    this.closed.abort();
    this.channel.close();
  }

  private method<Q, R>(method: UnaryMethod<Q, R>): UnaryMethod<Q, R> {
    return { ...method, path: method.path.replace(".v1.", `.${this.version}.`) };
  }
}
