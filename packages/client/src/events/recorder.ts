import {
  byteLength,
  type Event,
  Events,
  isApiError,
  isNotFound,
  type KubeObject,
  type Stored,
} from "@flotilla/api";
import { type Clock, type Logger, rfc3339, rfc3339Micro, sleep, type Tracer } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import { COMBINED, EventCorrelator, type KnownEvent, type Report } from "./correlator.ts";

export interface RecorderDeps {
  client: ApiClient;
  clock: Clock;
  log: Logger;
  tracer?: Tracer | undefined;
}

/**
 * The object that an Event is about. Objects read through the client have all these fields;
 * fieldPath names a container.
 */
export interface ObjectReference {
  apiVersion?: string;
  kind?: string;
  name?: string;
  namespace?: string;
  uid?: string;
  resourceVersion?: string;
  fieldPath?: string;
}

/** What the API events.k8s.io adds to an event. */
export interface EventDetails {
  /** What the component did or tried to do, such as "Binding". */
  action: string;
  /** A second object that took part, such as the pod for which another one was preempted. */
  related?: KubeObject;
}

export interface EventRecorder {
  /**
   * Queues an event without blocking, and never throws. Events are best effort, so nothing may
   * depend on them.
   */
  event(
    object: KubeObject | ObjectReference | { metadata: object },
    type: "Normal" | "Warning",
    reason: string,
    message: string,
    details?: EventDetails,
  ): void;
  /** Resolves when everything recorded so far has been sent or dropped. */
  flush(): Promise<void>;
}

const MAX_QUEUE = 1_000;
/**
 * Maximum number of concurrent writes. It is above the scheduler's limit for binds, so that their
 * events keep up.
 */
const MAX_BATCH = 48;
const MAX_ATTEMPTS = 12;
const RETRY_MS = 1_000;
const MAX_MESSAGE_CHARS = 1_024;
const MAX_NOTE_BYTES = 1_024;
const ELLIPSIS = " ...";

interface Pending extends Report {
  reference: ObjectReference;
  atMs: number;
  details: EventDetails | undefined;
}

/**
 * The number of the next event of a process. All its recorders share it, so that they don't choose
 * the same name in the same millisecond. A process has one clock. Simulated processes share this
 * memory, but each has a clock of its own.
 */
const serials = new WeakMap<Clock, number>();

function nextSerial(clock: Clock): number {
  const serial = serials.get(clock) ?? 0;
  serials.set(clock, serial + 1);
  return serial;
}

/**
 * Creates a recorder that writes core/v1 Events from a bounded queue, those about one object in
 * order. Repeated events raise a count instead.
 * @param source the component's name, and its host if it runs on one node. `instance` names the
 *   process in events with details.
 */
export function createEventRecorder(
  deps: RecorderDeps,
  { instance, ...source }: { component: string; host?: string; instance?: string },
): EventRecorder {
  const { client, clock, log } = deps;
  const correlator = new EventCorrelator();
  const queue: Pending[] = [];
  let sending: Promise<void> | undefined;

  const drain = async () => {
    while (queue.length > 0) await Promise.all(takeBatch(queue).map(send));
    sending = undefined;
  };

  const send = async (pending: Pending) => {
    const found = correlator.correlate(pending, pending.atMs);
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      try {
        const known = found.kind === "again" ? found.known : undefined;
        const written = known ? await incrementCount(known, pending) : undefined;
        const message = found.kind === "new" ? found.message : pending.message;
        correlator.record(
          found.key,
          knownEvent(written ?? (await client.create(Events, newEvent({ ...pending, message })))),
        );
        return;
      } catch (error) {
        // Another process has chosen the same name in the same millisecond. The next one is
        // different.
        if (isApiError(error) && error.reason === "AlreadyExists") continue;

        // The server rejected the event, so a retry is pointless. This happens in a terminating
        // namespace, for example.
        if (isApiError(error) && error.code < 500 && error.reason !== "TooManyRequests") {
          log.debug("event rejected", { reason: pending.reason, why: error.message });
          return;
        }
        await sleep(clock, RETRY_MS);
      }
    }

    log.warn("unable to write event, retry limit exceeded", { reason: pending.reason });
  };

  /**
   * Raises the count of an existing event. Returns undefined if that event has expired meanwhile.
   */
  const incrementCount = async (
    known: KnownEvent,
    pending: Pending,
  ): Promise<Stored<Event> | undefined> => {
    const fullMessage = known.isCombined ? `${COMBINED}${pending.message}` : pending.message;
    const message = pending.details ? truncateNote(fullMessage) : fullMessage;
    const body = { count: known.count + 1, lastTimestamp: rfc3339(pending.atMs), message };
    try {
      return await client.patch(
        Events,
        known.name,
        { type: "strategic", body },
        { namespace: known.namespace },
      );
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  };

  const newEvent = ({ reference, type, reason, message, atMs, details }: Pending): Event => {
    const namespace = reference.namespace || "default";
    // Upstream derives the name from nanoseconds. We only have milliseconds, so a serial number
    // makes the name unique.
    const suffix = (
      BigInt(Math.floor(atMs)) * 1_000_000n +
      BigInt(nextSerial(clock) % 1_000_000)
    ).toString(16);
    const event: Event & { message: string } = {
      metadata: { name: `${reference.name}.${suffix}`, namespace },
      involvedObject: reference,
      type,
      reason,
      message,
      source,
      count: 1,
      firstTimestamp: rfc3339(atMs),
      lastTimestamp: rfc3339(atMs),
      reportingComponent: source.component,
      reportingInstance: source.host ?? "",
    };
    return details ? withDetails(event, details, instance ?? source.component, atMs) : event;
  };

  return {
    event(object, type, reason, message, details) {
      const kept = details ? truncateNote(message) : message.slice(0, MAX_MESSAGE_CHARS);
      const reference = referenceTo(object);
      const pending = {
        reference,
        object: referenceKey(reference),
        type,
        reason,
        message: kept,
        atMs: clock.now(),
        details,
      };
      if (!correlator.allow(pending, pending.atMs)) return;
      if (queue.length >= MAX_QUEUE) return log.warn("event queue full, dropped", { reason });
      queue.push(pending);
      // The queue has the events of all objects, so sending them is not part of the caller's trace.
      sending ??= Promise.resolve().then(() =>
        deps.tracer ? deps.tracer.activate(undefined, drain) : drain(),
      );
    },
    flush: () => sending ?? Promise.resolve(),
  };
}

/**
 * Removes and returns the first events of the queue, up to the second one about the same object.
 */
function takeBatch(queue: Pending[]): Pending[] {
  const objects = new Set<string>();
  for (const { reference } of queue) {
    const object = `${reference.kind}/${reference.namespace}/${reference.name}`;
    if (objects.has(object) || objects.size === MAX_BATCH) break;
    objects.add(object);
  }
  return queue.splice(0, objects.size);
}

/**
 * Adds the fields of events.k8s.io. The older times and the count stay, although upstream leaves
 * them out. Without them, kubectl would sort the event behind those that kubelets write later in
 * the same second.
 */
function withDetails(
  event: Event & { message: string },
  { action, related }: EventDetails,
  reportingInstance: string,
  atMs: number,
): Event {
  const added = {
    action,
    eventTime: rfc3339Micro(atMs),
    reportingInstance,
    ...(related ? { related: referenceTo(related) } : {}),
  };
  return { ...event, ...added, message: truncateNote(event.message) };
}

/**
 * Shortens a message, because the API server rejects an event with an eventTime whose message has
 * too many bytes.
 */
function truncateNote(message: string): string {
  if (byteLength(message) <= MAX_NOTE_BYTES) return message;
  const { read } = new TextEncoder().encodeInto(
    message,
    new Uint8Array(MAX_NOTE_BYTES - ELLIPSIS.length),
  );
  return message.slice(0, read) + ELLIPSIS;
}

const knownEvent = ({
  metadata: { name, namespace },
  count = 1,
  message = "",
}: Stored<Event>): KnownEvent => ({
  name,
  namespace,
  count,
  isCombined: message.startsWith(COMBINED),
});

/** Builds the core/v1 ObjectReference to an object, like client-go's ref.GetReference. */
export function referenceTo(
  object: KubeObject | ObjectReference | { metadata: object },
): ObjectReference {
  const { metadata, apiVersion, kind } = object as KubeObject;
  if (!metadata) return object as ObjectReference;
  const { name, namespace, uid, resourceVersion } = metadata;
  return { kind, namespace, name, uid, apiVersion, resourceVersion };
}

function referenceKey(r: ObjectReference): string {
  return [r.kind, r.namespace, r.name, r.uid, r.fieldPath].join(" ");
}
