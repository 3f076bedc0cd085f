import { command } from "../../command.ts";
import { CommandError, throwAll } from "../../errors.ts";
import { bool, text } from "../../flags/flag.ts";
import { alignColumns, TABLE } from "../../print/tab-writer.ts";
import { checkCount, getKubeconfigPath, readConfig, writeConfig } from "./file.ts";

export const currentContext = command({
  name: "current-context",
  summary: "Display the current context",
  usage: "",
  flags: {},
  async run(call) {
    const { "current-context": name } = await readConfig(call);
    if (name === "") throw new CommandError("current-context is not set");
    call.print(`${name}\n`);
  },
});

export const getContexts = command({
  name: "get-contexts",
  summary: "Show one or all contexts",
  usage: "[(-o|--output=)name)]",
  examples: [
    ["kubectl config get-contexts", "All contexts"],
    ["kubectl config get-contexts my-context", "One of them"],
  ],
  flags: {
    "no-headers": bool("Don't print headers."),
    output: text("name shows only the names.", "o"),
  },
  async run(call) {
    const { args, flags, print } = call;
    if (!["", "name"].includes(flags.output)) {
      throw new CommandError(
        `--output ${flags.output} is not available in kubectl config get-contexts; resetting to default output format`,
      );
    }

    const { contexts, "current-context": current } = await readConfig(call);
    const all = contexts ?? [];
    const missing = args.filter((name) => !all.some((each) => each.name === name));
    const shown = all.filter(({ name }) => args.length === 0 || args.includes(name));

    if (flags.output === "name") {
      for (const { name } of shown) print(`${name}\n`);
    } else {
      const head = flags["no-headers"]
        ? []
        : [["CURRENT", "NAME", "CLUSTER", "AUTHINFO", "NAMESPACE"]];
      const rows = shown.map(({ name, context: { cluster, user, namespace } }) => [
        name === current ? "*" : "",
        name,
        cluster,
        user,
        namespace,
      ]);
      print(
        alignColumns(
          [...head, ...rows]
            .map((cells) => `${cells.map((cell) => cell ?? "").join("\t")}\n`)
            .join(""),
          TABLE,
        ),
      );
    }

    throwAll(missing.map((name) => new CommandError(`context ${name} not found`)));
  },
});

export const useContext = command({
  name: "use-context",
  aliases: ["use"],
  summary: "Set the current context",
  usage: "CONTEXT_NAME",
  flags: {},
  async run(call) {
    const [name = ""] = call.args;
    checkCount(call, call.args.length === 1);
    const config = await readConfig(call);
    if (!config.contexts?.some((each) => each.name === name)) {
      throw new CommandError(`no context exists with the name: ${JSON.stringify(name)}`);
    }
    await writeConfig(call, { ...config, "current-context": name });
    call.print(`Switched to context ${JSON.stringify(name)}.\n`);
  },
});

export const setContext = command({
  name: "set-context",
  summary: "Change a context, or add one",
  usage:
    "[NAME | --current] [--cluster=cluster_nickname] [--user=user_nickname] [--namespace=namespace]",
  examples: [
    [
      "kubectl config set-context --current --namespace=shop",
      "Work in the namespace shop from now on",
    ],
  ],
  flags: {
    cluster: text("The cluster of the context."),
    current: bool("Modify the current context."),
    namespace: text("The namespace of the context.", "n"),
    user: text("The user of the context."),
  },
  async run(call) {
    const { args, flags, given, print } = call;
    checkCount(call, args.length <= 1);
    const config = await readConfig(call);
    const name = flags.current ? config["current-context"] : (args[0] ?? "");
    if (flags.current && args.length > 0) {
      throw new CommandError("you cannot specify both a context name and --current");
    }
    if (name === "") {
      throw new CommandError(
        flags.current
          ? "no current context is set"
          : "you must specify a non-empty context name or --current",
      );
    }
    const before = config.contexts?.find((each) => each.name === name);
    const changes = Object.fromEntries(
      (["cluster", "user", "namespace"] as const)
        .filter((key) => given(key))
        .map((key) => [key, flags[key]]),
    );
    const context = { cluster: "", user: "", ...before?.context, ...changes };
    const others = (config.contexts ?? []).filter((each) => each !== before);
    await writeConfig(call, { ...config, contexts: [...others, { name, context }] });
    print(`Context ${JSON.stringify(name)} ${before ? "modified" : "created"}.\n`);
  },
});

export const renameContext = command({
  name: "rename-context",
  summary: "Rename a context",
  usage: "CONTEXT_NAME NEW_NAME",
  flags: {},
  async run(call) {
    const [from = "", to = ""] = call.args;
    checkCount(call, call.args.length === 2);
    const config = await readConfig(call);
    const contexts = config.contexts ?? [];
    const failed = `cannot rename the context ${JSON.stringify(from)}`;
    if (!contexts.some(({ name }) => name === from)) {
      throw new CommandError(`${failed}, it's not in ${getKubeconfigPath(call)}`);
    }
    if (contexts.some(({ name }) => name === to)) {
      throw new CommandError(
        `${failed}, the context ${JSON.stringify(to)} already exists in ${getKubeconfigPath(call)}`,
      );
    }
    const renamed = contexts.map((each) => (each.name === from ? { ...each, name: to } : each));
    const current = config["current-context"] === from ? to : config["current-context"];
    await writeConfig(call, { ...config, contexts: renamed, "current-context": current });
    call.print(`Context ${JSON.stringify(from)} renamed to ${JSON.stringify(to)}.\n`);
  },
});

/** Defines `config get-clusters` or `config get-users`. */
const namesCommand = (list: "clusters" | "users") =>
  command({
    name: `get-${list}`,
    summary: `Show the names of all ${list}`,
    usage: "",
    flags: {},
    async run(call) {
      call.print(
        ["NAME", ...((await readConfig(call))[list] ?? []).map(({ name }) => name)]
          .map((name) => `${name}\n`)
          .join(""),
      );
    },
  });

/** Defines `config delete-cluster`, `config delete-context` or `config delete-user`. */
const deleteCommand = (what: "cluster" | "context" | "user") =>
  command({
    name: `delete-${what}`,
    summary: `Remove a ${what}`,
    usage: "NAME",
    flags: {},
    async run(call) {
      const [name] = call.args;
      checkCount(call, call.args.length === 1);
      const config = await readConfig(call);
      const list = `${what}s` as const;
      const left = (config[list] ?? []).filter((each) => each.name !== name);
      if (left.length === (config[list]?.length ?? 0)) {
        throw new CommandError(`cannot delete ${what} ${name}, not in ${getKubeconfigPath(call)}`);
      }
      if (what === "context" && config["current-context"] === name) {
        call.printErr(
          'warning: this removed your active context, use "kubectl config use-context" to select a different one\n',
        );
      }
      await writeConfig(call, { ...config, [list]: left });
      call.print(`deleted ${what} ${name} from ${getKubeconfigPath(call)}\n`);
    },
  });

export const LISTS = [namesCommand("clusters"), namesCommand("users")];
export const DELETIONS = [
  deleteCommand("cluster"),
  deleteCommand("context"),
  deleteCommand("user"),
];
