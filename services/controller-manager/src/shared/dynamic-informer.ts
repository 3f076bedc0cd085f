import type { KubeObject, ResourceType } from "@flotilla/api";
import { createInformerFactory, type Informer } from "@flotilla/client";
import type { Needs } from "../context.ts";

export interface DynamicInformer {
  informer: Informer<KubeObject>;
  /** Aborts when the informer stops. */
  signal: AbortSignal;
  stop(): void;
}

/**
 * Starts an informer for a kind that may be removed at runtime. Unlike shared informers, it can be
 * stopped on its own.
 */
export function startDynamicInformer(
  context: Needs<"client">,
  type: ResourceType<KubeObject>,
): DynamicInformer {
  const stopped = new AbortController();
  const factory = createInformerFactory(context);
  const informer = factory.informer(type);
  const stop = () => {
    context.signal.removeEventListener("abort", stop);
    stopped.abort();
  };
  context.signal.addEventListener("abort", stop, { once: true });
  if (context.signal.aborted) stop();
  factory.start(stopped.signal);
  return { informer, signal: stopped.signal, stop };
}
