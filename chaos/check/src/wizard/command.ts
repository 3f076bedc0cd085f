import { existsSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { createInterface } from "node:readline/promises";
import { errorMessage } from "@flotilla/base";
import { connectApi } from "@flotilla/chaos-runner";
import { formatRunCommand } from "@flotilla/chaos-runner/commands";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { getAdminKubeconfig } from "@flotilla/cluster-client/context-files.ts";
import {
  type CommonOptions,
  readSettings,
  type Settings,
} from "@flotilla/cluster-client/settings.ts";
import { AnswerError } from "./answer-error.ts";
import { findApps } from "./app.ts";
import { create, type FlagValues, type Prompt } from "./wizard.ts";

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
  const apps = (namespace: string) => findClusterApps(context, settings, namespace);
  const { name, text, note } = await create(provided, prompt, apps).finally(() =>
    terminal?.close(),
  );

  const path = options.file ? resolve(options.file) : `${name}.yaml`;
  if (existsSync(path)) throw new AnswerError(`${path} already exists`);
  writeFileSync(path, text, { flag: "wx" });
  print(`${note}Wrote ${path}. Run it with: ${formatRunCommand(hostEnv, settings)} ${path}\n`);
  context.printErr(formatFileHint(hostEnv, resolve(path)));
}

async function findClusterApps({ clock }: Context, settings: Settings, namespace: string) {
  const kubeconfig = getAdminKubeconfig(settings);
  if (!existsSync(kubeconfig)) {
    throw new AnswerError(
      "a cluster is required to look up your application; create one with: flotilla up",
    );
  }

  const api = connectApi(clock, kubeconfig);
  try {
    return await findApps(api, namespace);
  } catch (cause) {
    throw new AnswerError(`failed to list the cluster's applications: ${errorMessage(cause)}`, {
      cause,
    });
  } finally {
    api.close();
  }
}
