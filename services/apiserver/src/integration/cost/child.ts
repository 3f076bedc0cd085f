// Runs the cost fuzzer in a separate process, so that no other work is measured. Prints its result
// as JSON. Usage: child.ts search PLAN_AS_JSON | child.ts measure ID SIZE_BYTES
import { readFileSync, writeFileSync } from "node:fs";
import { readJson } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { ValidationThread } from "../../registry/validation/thread.ts";
import { measure } from "./measure.ts";
import { getInput, search } from "./search.ts";

const memoryMb = (field: string): number =>
  Math.round(
    Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync("/proc/self/status", "utf8"))![1]) /
      1024,
  );

async function measureWithMemory(id: string, sizeBytes: number): Promise<object> {
  const input = getInput(id);
  // Warm up the JIT, as in a running server.
  await measure(input, 16 * 1024);
  let beforeMb = 0;
  const onReady = () => {
    globalThis.gc?.();
    // This resets the peak to the current size (Linux only).
    writeFileSync("/proc/self/clear_refs", "5");
    beforeMb = memoryMb("VmRSS");
  };
  const cost = await measure(input, sizeBytes, { onReady });
  const addedMb = memoryMb("VmHWM") - beforeMb;

  const validationThread = new ValidationThread(systemClock);
  const { blockMs } = await measure(input, sizeBytes, { validationThread });
  validationThread.stop();
  return { id, name: input.name, ...cost, blockMs, memoryMb: addedMb };
}

const [command, first = "", second] = process.argv.slice(2);
const result =
  command === "search"
    ? await search(readJson(first))
    : await measureWithMemory(first, Number(second));
process.stdout.write(JSON.stringify(result));
