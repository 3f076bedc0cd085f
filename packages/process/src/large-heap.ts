import { getHeapStatistics, setFlagsFromString } from "node:v8";

/**
 * With the flags below, the heap and the buffers together are limited to twice the heap's limit.
 * That must exceed what etcd can store.
 */
const MIN_LIMIT_BYTES = 3 * 2 ** 30;
/**
 * A smaller heap is collected quickly. Its process keeps its flags, because a change invalidates
 * the compile cache that it saves.
 */
const MIN_USED_BYTES = 256 * 2 ** 20;
const CHECK_INTERVAL_MS = 10_000;

/**
 * Lets buffers count toward the usual thresholds of garbage collection, once the heap is large. By
 * default, V8 starts a full collection after every 64 MB of new buffers, and then makes each
 * further allocation of a buffer mark the heap for milliseconds. With a heap of a gigabyte, that
 * stalls a busy server for a second or two, every ten seconds.
 *
 * A process with a low limit keeps the default, because it would collect continuously once its
 * buffers exceed twice that limit.
 */
export function tuneLargeHeap(): void {
  if (getHeapStatistics().heap_size_limit < MIN_LIMIT_BYTES) return;
  const check = setInterval(() => {
    if (getHeapStatistics().used_heap_size < MIN_USED_BYTES) return;
    clearInterval(check);
    setFlagsFromString("--external-memory-accounted-in-global-limit");
    // With a high limit, V8 would let the memory grow to up to four times what is in use before it
    // collects.
    setFlagsFromString("--heap-growing-percent=120");
  }, CHECK_INTERVAL_MS).unref();
}
