import { sleep } from "@flotilla/base";
import { parseOptions, UsageError } from "@flotilla/shell";
import type { ContainerProgram } from "../image.ts";

const MIN_INTERVAL_SECONDS = 0.01;
const MAX_SECONDS = 86_400;
/** How long ping waits for the last reply by default. */
const LINGER_SECONDS = 10;

/** BusyBox's ping: `ping [-q] [-c COUNT] [-i SECONDS] [-W SECONDS] [-w SECONDS] HOST`. */
export const ping: ContainerProgram = {
  names: ["ping"],
  async run(process, api) {
    const { given, rest } = parseOptions(process, "4nqc:i:W:w:");
    const getNumber = (letter: string, fallback: number) => {
      const text = given.get(letter);
      if (text !== undefined && !(Number(text) > 0 && Number(text) <= MAX_SECONDS)) {
        throw new UsageError(`invalid number '${text}'`);
      }
      return Number(text ?? fallback);
    };
    const count = getNumber("c", Number.POSITIVE_INFINITY);
    const intervalMs = Math.max(MIN_INTERVAL_SECONDS, getNumber("i", 1)) * 1000;
    const lingerMs = getNumber("W", LINGER_SECONDS) * 1000;
    const deadlineMs = getNumber("w", 0) * 1000;
    const [host] = rest;
    if (host === undefined) {
      throw new UsageError(
        "usage: ping [-q] [-c COUNT] [-i SECONDS] [-W SECONDS] [-w SECONDS] HOST",
      );
    }
    const [address] = api.resolve(host);
    const { output, system } = process;
    const { clock } = system;
    output.write(`PING ${host} (${address}): 56 data bytes\n`);

    const stopped = new AbortController();
    const stop = () => stopped.abort();
    process.traps.set("INT", stop);
    process.onExit(stop);
    const deadline = deadlineMs > 0 ? clock.setTimeout(stop, deadlineMs) : undefined;
    const stats = { sent: 0, received: 0, minMs: Number.POSITIVE_INFINITY, maxMs: 0, sumMs: 0 };
    while (stats.sent < count && !stopped.signal.aborted) {
      const sequence = stats.sent++;
      const sentMs = clock.monotonic();
      api.ping(address, () => {
        if (stopped.signal.aborted) return;
        const timeMs = clock.monotonic() - sentMs;
        stats.minMs = Math.min(stats.minMs, timeMs);
        stats.maxMs = Math.max(stats.maxMs, timeMs);
        stats.sumMs += timeMs;
        if (!given.has("q")) {
          output.write(
            `64 bytes from ${address}: seq=${sequence} ttl=64 time=${timeMs.toFixed(3)} ms\n`,
          );
        }
        if (++stats.received >= count) stop();
      });
      await process.unlessKilled(
        sleep(clock, stats.sent < count ? intervalMs : lingerMs, stopped.signal),
      );
    }
    deadline?.cancel();

    const { sent, received, minMs, maxMs, sumMs } = stats;
    const loss = Math.floor((100 * (sent - received)) / sent);
    output.write(
      `\n--- ${host} ping statistics ---\n${sent} packets transmitted, ${received} packets received, ${loss}% packet loss\n`,
    );
    if (received === 0) return 1;
    output.write(
      `round-trip min/avg/max = ${[minMs, sumMs / received, maxMs].map((ms) => ms.toFixed(3)).join("/")} ms\n`,
    );
    return 0;
  },
};
