import { existsSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { createInterface } from "node:readline/promises";
import { formatRunCommand } from "@flotilla/chaos-runner/commands";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { type CommonOptions, readSettings } from "@flotilla/cluster-client/settings.ts";
import { AnswerError } from "./answer-error.ts";
import { compose } from "./compose.ts";
import { complete, type FlagValues, type Prompt } from "./wizard.ts";

export interface NewExperimentOptions extends CommonOptions, Omit<FlagValues, "name" | "duration"> {
  /** The file to write. By default, it is named after the experiment. */
  file?: string;
  /** The name of the experiment. */
  experiment?: string;
  /** The duration of the fault. */
  for?: string;
}

/**
 * Runs `flotilla chaos new`, which prompts for the missing options and writes an experiment file.
 * @throws AnswerError
 */
export async function createExperiment(
  context: Context,
  options: NewExperimentOptions,
): Promise<void> {
  const { hostEnv, print } = context;
  const settings = readSettings(options, hostEnv);
  // `options.name` is the cluster's name. An empty flag counts as missing.
  const answers = { ...options, name: options.experiment, duration: options.for };
  const provided = Object.fromEntries(Object.entries(answers).filter(([, value]) => value));

  const terminal = process.stdin.isTTY
    ? createInterface({ input: process.stdin, output: process.stdout })
    : undefined;
  const prompt: Prompt = terminal && ((question) => terminal.question(question));
  const completed = await complete(provided, prompt).finally(() => terminal?.close());

  const path = options.file ? resolve(options.file) : `${completed.name}.yaml`;
  if (existsSync(path)) throw new AnswerError(`${path} already exists`);
  writeFileSync(path, compose(completed), { flag: "wx" });
  print(`Wrote ${path}. Run it with: ${formatRunCommand(hostEnv, settings)} ${path}\n`);
  context.printErr(formatFileHint(hostEnv, resolve(path)));
}
