import { Simulator } from "@flotilla/etcd/virtual";
import type { LogLine } from "@flotilla/recording";

const LINES_MAX = 500;

/** A simulator that keeps the last lines that each component has logged. */
export class LoggingSimulator extends Simulator {
  private readonly lines = new Map<string, LogLine[]>();

  override note(who: string, text: string): void {
    const lines = this.lines.get(who) ?? [];
    this.lines.set(who, lines);
    lines.push({ at: Math.floor(this.epoch_ms + this.now_ms), text });
    if (lines.length > 2 * LINES_MAX) lines.splice(0, LINES_MAX);
  }

  /** Returns the last lines logged up to a given time. */
  linesOf(who: string, until = Number.POSITIVE_INFINITY): LogLine[] {
    return (this.lines.get(who) ?? []).filter(({ at }) => at <= until).slice(-LINES_MAX);
  }
}
