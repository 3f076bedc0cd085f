import type { Sink } from "./backend.ts";
import type { AuditEvent } from "./event.ts";
import type { ReportLoss } from "./losses.ts";

export interface TruncateOptions {
  eventMaxBytes: number;
  batchMaxBytes: number;
}

const TRUNCATED = "audit.k8s.io/truncated";

/**
 * Splits events into batches within the size limit. Oversized events are stripped of their bodies,
 * and dropped if still too large (upstream's plugin/truncate). Pure.
 */
export function fit(
  events: readonly AuditEvent[],
  { eventMaxBytes, batchMaxBytes }: TruncateOptions,
): { batches: AuditEvent[][]; tooLong: number } {
  const batches: AuditEvent[][] = [];
  let tooLong = 0;
  let sizeBytes = 0;

  for (const event of events) {
    let fitting = event;
    let bytes = measureBytes(event);
    if (bytes > eventMaxBytes && event.level.startsWith("Request")) {
      const { requestObject: _, responseObject: __, ...rest } = event;
      fitting = { ...rest, annotations: { ...event.annotations, [TRUNCATED]: "true" } };
      bytes = measureBytes(fitting);
    }
    if (bytes > eventMaxBytes) {
      tooLong++;
      continue;
    }

    let batch = batches.at(-1);
    if (!batch || sizeBytes + bytes > batchMaxBytes) {
      batch = [];
      batches.push(batch);
      sizeBytes = 0;
    }
    sizeBytes += bytes;
    batch.push(fitting);
  }

  return { batches, tooLong };
}

const measureBytes = (event: AuditEvent): number => Buffer.byteLength(JSON.stringify(event));

export function truncating(sink: Sink, options: TruncateOptions, lost: ReportLoss): Sink {
  return {
    name: sink.name,
    async write(events) {
      const { batches, tooLong } = fit(events, options);
      if (tooLong > 0) {
        lost("truncate", tooLong, new Error("event is too large even after truncating"));
      }
      for (const batch of batches) await sink.write(batch);
    },
    close: () => sink.close(),
  };
}
