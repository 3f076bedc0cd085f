import { Simulator } from "@flotilla/etcd/virtual";
import type { LogLine } from "@flotilla/recording";

const MAX_LINES = 500;

/** A simulator that keeps the last lines that each component has logged. */
export class LoggingSimulator extends Simulator {
  private readonly lines = new Map<string, LogLine[]>();
  private readonly listeners = new Map<string, Set<(text: string) => void>>();

  override note(who: string, text: string): void {
    const lines = this.lines.get(who) ?? [];
    this.lines.set(who, lines);
    lines.push({ at: Math.floor(this.epochMs + this.nowMs), text });
    if (lines.length > 2 * MAX_LINES) lines.splice(0, MAX_LINES);
    for (const listener of this.listeners.get(who) ?? []) listener(text);
  }

  /** Calls `listener` with each new line of a component. Returns a function that unsubscribes. */
  follow(who: string, listener: (text: string) => void): () => void {
    const listeners = this.listeners.get(who) ?? new Set();
    this.listeners.set(who, listeners.add(listener));
    return () => void listeners.delete(listener);
  }

  /** Returns the last lines logged up to a given time. */
  listLines(who: string, until = Number.POSITIVE_INFINITY): LogLine[] {
    return (this.lines.get(who) ?? []).filter(({ at }) => at <= until).slice(-MAX_LINES);
  }
}
