import type { Process } from "@flotilla/shell";

/**
 * Resolves with exit code 0 shortly after SIGTERM, SIGINT or SIGQUIT, like a server that shuts down
 * gracefully.
 */
export function untilStopped(process: Process, onStop = () => {}): Promise<number> {
  return process.unlessKilled(
    new Promise((resolve) => {
      for (const signal of ["TERM", "INT", "QUIT"] as const) {
        process.traps.set(signal, () => {
          onStop();
          process.system.clock.setTimeout(() => resolve(0), SHUTDOWN_MS);
        });
      }
    }),
  );
}

const SHUTDOWN_MS = 50;

/**
 * Returns the parts of a time in UTC, as servers write them into their logs: "21", "Dec", "2026",
 * "18:00:05" and "042".
 */
export function timeParts(nowMs: number): Record<"day" | "month" | "year" | "time" | "ms", string> {
  const [, day = "", month = "", year = "", time = ""] = new Date(nowMs).toUTCString().split(" ");
  return { day, month, year, time, ms: String(nowMs % 1000).padStart(3, "0") };
}

/** Returns a time such as "21/Dec/2026:18:00:05 +0000", as web servers write it. */
export function accessTime(nowMs: number): string {
  const { day, month, year, time } = timeParts(nowMs);
  return `${day}/${month}/${year}:${time} +0000`;
}
