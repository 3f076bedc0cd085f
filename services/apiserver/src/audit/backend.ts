import type { AuditEvent } from "./event.ts";
import type { ReportLoss } from "./losses.ts";

/** Writes events to their destination, which is a log file or a webhook. */
export interface Sink {
  readonly name: "log" | "webhook";
  /**
   * Resolves when the events have been written.
   * @throws Error if they are lost.
   */
  write(events: readonly AuditEvent[]): Promise<void>;
  /** Lets in-flight writes finish for a limited time, and closes the sink. */
  close(): Promise<void>;
}

/** Takes the events of requests, and passes them on to a sink. */
export interface AuditBackend {
  /**
   * Records an audit event. Resolves to true when the request may proceed, or to false if the event
   * was lost and the request must be rejected. Never rejects, since losses are reported where they
   * happen.
   */
  record(event: AuditEvent): Promise<boolean>;
  close(): Promise<void>;
}

/**
 * Writes each event before its request proceeds. With `strict`, the request is rejected if its
 * event is lost.
 */
export function blockingBackend(sink: Sink, strict: boolean, lost: ReportLoss): AuditBackend {
  return {
    async record(event) {
      try {
        await sink.write([event]);
        return true;
      } catch (error) {
        lost(sink.name, 1, error as Error);
        return !strict;
      }
    },
    close: () => sink.close(),
  };
}
