import { type Clock, Throttle } from "@flotilla/base";
import type { ApiClient } from "./client.ts";

export interface RateLimit {
  perSecond: number;
  burst: number;
}

export const rateLimitFlags = ({ perSecond, burst }: RateLimit) =>
  ({
    "kube-api-qps": {
      type: "float",
      default: perSecond,
      help: "requests per second to the API server; a negative value disables the limit",
    },
    "kube-api-burst": {
      type: "int",
      default: burst,
      help: "requests that may be sent at once before --kube-api-qps applies",
    },
  }) as const;

/**
 * Returns the rate limit that --kube-api-qps and --kube-api-burst set.
 * @throws Error if the limit would let no request pass
 */
export function readRateLimit(flags: Record<"kube-api-qps" | "kube-api-burst", number>): RateLimit {
  const { "kube-api-qps": perSecond, "kube-api-burst": burst } = flags;
  if (perSecond === 0) throw new Error("--kube-api-qps must not be 0");
  if (perSecond > 0 && burst < 1) throw new Error("--kube-api-burst must be at least 1");
  return { perSecond, burst };
}

/**
 * Delays all requests but watches, as client-go does.
 * @param signal fails the requests that are waiting, so that a former leader doesn't send them
 */
export function withRateLimit(
  client: ApiClient,
  clock: Clock,
  limit: RateLimit,
  signal?: AbortSignal,
): ApiClient {
  if (limit.perSecond < 0) return client;

  const throttle = new Throttle(clock, limit);
  const send = async <T>(request: () => Promise<T>): Promise<T> => {
    await throttle.take();
    signal?.throwIfAborted();
    return request();
  };

  return {
    followsClientGo: client.followsClientGo,
    isClusterStarting: client.isClusterStarting,
    get: (type, ...rest) => send(() => client.get(type, ...rest)),
    list: (type, ...rest) => send(() => client.list(type, ...rest)),
    watch: (type, ...rest) => client.watch(type, ...rest),
    create: (type, ...rest) => send(() => client.create(type, ...rest)),
    update: (type, ...rest) => send(() => client.update(type, ...rest)),
    updateStatus: (type, ...rest) => send(() => client.updateStatus(type, ...rest)),
    patch: (type, ...rest) => send(() => client.patch(type, ...rest)),
    createSubresource: (type, ...rest) => send(() => client.createSubresource(type, ...rest)),
    delete: (type, ...rest) => send(() => client.delete(type, ...rest)),
    deleteCollection: (type, ...rest) => send(() => client.deleteCollection(type, ...rest)),
    close: () => client.close(),
  };
}
