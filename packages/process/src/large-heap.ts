import { getHeapStatistics, setFlagsFromString } from "node:v8";

/** V8 limits the heap and the buffers together to twice the heap's limit. Twice this is far more than etcd stores by default. */
const LARGE_HEAP_BYTES = 3 * 2 ** 30;

/**
 * Lets buffers count toward the usual thresholds of garbage collection, if the heap's limit is high. By default, V8 starts a full
 * collection after every 64 MB of new buffers, and then makes each further allocation of a buffer mark the heap for milliseconds. With a
 * heap of a gigabyte, that stalls a busy server for a second or two, every ten seconds.
 *
 * A process with a low limit keeps the default, because it would collect continuously once its buffers exceed twice that limit.
 */
export function tuneLargeHeap(): void {
  if (getHeapStatistics().heap_size_limit < LARGE_HEAP_BYTES) return;
  setFlagsFromString("--external-memory-accounted-in-global-limit");
  // With such a limit, V8 would let the memory grow to up to four times what is in use before it collects.
  setFlagsFromString("--heap-growing-percent=70");
}
