// Usage: workload.mjs SETTINGS, which are JSON. The experiment runner starts it in a workload's
// pods.
import { createInterface } from "node:readline";
import type { ModelName } from "@flotilla/checkers";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { CLIENTS } from "./index.ts";
import { serve } from "./serve.ts";
import { expand } from "./variables.ts";

interface Settings {
  client: keyof typeof CLIENTS;
  /** The client's configuration, whose type depends on `client`. */
  config: never;
  model: ModelName;
  singlePrimary: boolean;
  timeoutMs: number;
}

const withVariables = (_key: string, value: unknown) =>
  typeof value === "string" ? expand(value, process.env) : value;
const { client, config, model, singlePrimary, timeoutMs }: Settings = JSON.parse(
  process.argv[2] ?? "",
  withVariables,
);
const connect = await CLIENTS[client]();
const context = { model, singlePrimary, client: Number(process.env["FLOTILLA_CLIENT"] ?? 0) };
await serve(createInterface({ input: process.stdin }), {
  clock: systemClock,
  timeoutMs,
  connect: (first, signal) => connect(config, { ...context, first, signal }),
  print: (line) => void process.stdout.write(`${line}\n`),
});
// A library may still be waiting for a server that doesn't respond.
process.stdout.write("", () => process.exit(0));
