import type { Clock, Random, Tracer } from "@flotilla/base";
import { Channel, Code, type Dial, hotPathDial, RpcError, type TlsFiles } from "@flotilla/rpc";

/** What upstream's API server sets, in storagebackend/factory. */
const KEEPALIVE = { idleMs: 30_000, timeoutMs: 10_000 };
/** The defaults of gRPC (doc/connection-backoff.md), which clientv3 leaves alone. */
const BACKOFF = { initialMs: 1_000, factor: 1.6, jitter: 0.2, maxMs: 120_000 };
const CONNECT_TIMEOUT_MS = 20_000;

export interface EndpointConfig {
  tls: TlsFiles;
  /**
   * The shortcut `etcd-failover`: leave a member after 1 to 5 s of silence, reconnect without
   * backoff, and repeat writes whose outcome is unknown. Upstream's client does none of this.
   */
  failover?: boolean;
  /** Opens the connections. By default they use real sockets. */
  dial?: Dial | undefined;
  /** The source of randomness. Without it, the backoff has no jitter. */
  random?: Random;
  tracer?: Tracer | undefined;
}

/**
 * The connection to one etcd member. As in grpc-go, a lost connection is replaced at once, and each
 * attempt that fails delays the next one more. There is no backoff before the first connection,
 * because etcd and the API server start at the same time.
 */
export class Endpoint {
  readonly address: string;
  readonly channel: Channel;
  private readonly clock: Clock;
  private readonly config: EndpointConfig;
  /** The attempts that have failed since the last connection. Undefined if there never was one. */
  private failures: number | undefined;
  private backoff: { untilMs: number; error: RpcError } | undefined;

  constructor(address: string, config: EndpointConfig, clock: Clock) {
    this.address = address;
    this.clock = clock;
    this.config = config;

    const { tls, tracer, failover, dial = hotPathDial } = config;
    const policy = failover
      ? { dial }
      : { dial: this.trackAttempts(dial), keepalive: KEEPALIVE, closeAfterTimeout: false };
    const target = address.includes("://") ? address : `http://${address}`;
    this.channel = new Channel(target, { clock, tls, tracer, ...policy });
  }

  /**
   * Returns the error of the last attempt during the backoff, and undefined otherwise. `channel`
   * must not be used during the backoff.
   */
  get backoffError(): RpcError | undefined {
    const { backoff } = this;
    return backoff && this.clock.monotonic() < backoff.untilMs ? backoff.error : undefined;
  }

  private trackAttempts(dial: Dial): Dial {
    return (target, tls, events) => {
      let isReady = false;
      const timeout = this.clock.setTimeout(
        () => connection.close(new Error(`no connection within ${CONNECT_TIMEOUT_MS} ms`)),
        CONNECT_TIMEOUT_MS,
      );

      const connection = dial(target, tls, {
        onReady: () => {
          timeout.cancel();
          isReady = true;
          this.failures = 0;
          events.onReady?.();
        },
        onShutdown: (error) => {
          timeout.cancel();
          if (!isReady) this.backOff(error);
          events.onShutdown(error);
        },
      });
      return connection;
    };
  }

  private backOff({ message }: Error): void {
    if (this.failures === undefined) return;

    const { initialMs, factor, jitter, maxMs } = BACKOFF;
    const { random } = this.config;
    const spread = random && this.failures > 0 ? jitter * (2 * random.next() - 1) : 0;
    const delayMs = Math.min(initialMs * factor ** this.failures, maxMs) * (1 + spread);

    this.failures++;
    this.backoff = {
      untilMs: this.clock.monotonic() + delayMs,
      error: new RpcError(Code.UNAVAILABLE, message),
    };
  }
}
