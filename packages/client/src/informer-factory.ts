import type { ResourceType } from "@flotilla/api";
import type { Informer, InformerFactory, InformerOptions } from "./informer.ts";
import type { ReflectorDeps } from "./reflector.ts";
import { SharedInformer } from "./shared-informer.ts";

/**
 * Creates a factory that shares informers. Informers requested after `start` start at once, and
 * indexers of all requests are combined.
 */
export function createInformerFactory(deps: ReflectorDeps): InformerFactory {
  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
  const informers = new Map<string, SharedInformer<any>>();
  let running: AbortSignal | undefined;

  return {
    informer<T>(type: ResourceType<T>, options: InformerOptions<T> = {}): Informer<T> {
      const { namespace, labelSelector, fieldSelector } = options;
      const key = JSON.stringify([
        type.group,
        type.version,
        type.resource,
        namespace,
        labelSelector,
        fieldSelector,
      ]);

      let informer = informers.get(key);
      if (informer) {
        informer.addIndexers(options.indexers ?? {});
      } else {
        informer = new SharedInformer<T>(deps, type, options);
        informers.set(key, informer);
        if (running) informer.start(running);
      }
      return informer;
    },
    start(signal) {
      running = signal;
      for (const informer of informers.values()) informer.start(signal);
    },
    async synced() {
      await Promise.all([...informers.values()].map((i) => i.synced()));
    },
  };
}
