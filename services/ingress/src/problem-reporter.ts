import type { KubeObject } from "@flotilla/api";
import type { EventRecorder } from "@flotilla/client";

/**
 * Records problems with objects as Warning events. Each problem is recorded once, and again only if
 * it recurs after being fixed.
 */
export class ProblemReporter {
  private reported = new Map<string, ReadonlySet<string>>();
  private readonly recorder: EventRecorder;

  constructor(recorder: EventRecorder) {
    this.recorder = recorder;
  }

  report(problems: ReadonlyMap<KubeObject, readonly string[]>): void {
    const next = new Map<string, ReadonlySet<string>>();
    for (const [object, messages] of problems) {
      const before = this.reported.get(object.metadata.uid ?? "");
      for (const message of new Set(messages)) {
        if (!before?.has(message)) this.recorder.event(object, "Warning", "Rejected", message);
      }
      next.set(object.metadata.uid ?? "", new Set(messages));
    }
    this.reported = next;
  }
}
