import { command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { bool } from "../../flags/flag.ts";
import { createPrinter, OUTPUT_FLAGS } from "../../print/output.ts";
import { type CompleteConfig, readConfig } from "./file.ts";

/** The fields that are redacted without --raw. */
const SECRETS = /^(token|password)$/;
const DATA = /-data$/;

export const view = command({
  name: "view",
  summary: "Show the kubeconfig",
  usage: "[flags]",
  examples: [
    ["kubectl config view --minify", "Only what belongs to the current context"],
    ["kubectl config view --raw", "With tokens and certificates"],
  ],
  flags: {
    ...OUTPUT_FLAGS,
    minify: bool("Only what belongs to the current context."),
    raw: bool("Also show tokens and certificates."),
  },
  async run(call) {
    const { flags, env, print } = call;
    const config = await readConfig(call);
    const chosen = flags.minify
      ? minifyConfig(config, flags.context || config["current-context"])
      : config;
    const shown = flags.raw ? chosen : withoutSecrets(chosen);
    print(
      (await createPrinter({ ...flags, output: flags.output || "yaml" }, env.files, [], "given"))(
        shown,
      ),
    );
  },
});

function minifyConfig(config: CompleteConfig, current: string): CompleteConfig {
  if (current === "") throw new CommandError("current-context must exist in order to minify");
  const context = config.contexts?.find(({ name }) => name === current);
  if (!context) throw new CommandError(`cannot locate context ${current}`);
  const only = <T extends { name: string }>(list: T[] | null, name: unknown): T[] | null => {
    const found = list?.filter((each) => each.name === name);
    return found?.length ? found : null;
  };
  return {
    ...config,
    clusters: only(config.clusters, context.context["cluster"]),
    users: only(config.users, context.context["user"]),
    contexts: [context],
    "current-context": current,
  };
}

function withoutSecrets(config: CompleteConfig): CompleteConfig {
  const hidden = (entry: Record<string, unknown>) =>
    Object.fromEntries(
      Object.entries(entry).map(([name, value]) => [
        name,
        DATA.test(name) ? "DATA+OMITTED" : SECRETS.test(name) ? "REDACTED" : value,
      ]),
    );
  return {
    ...config,
    clusters: config.clusters?.map((each) => ({ ...each, cluster: hidden(each.cluster) })) ?? null,
    users: config.users?.map((each) => ({ ...each, user: hidden(each.user) })) ?? null,
  };
}
