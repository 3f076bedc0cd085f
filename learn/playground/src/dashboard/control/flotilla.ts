import { isProgrammingError } from "@flotilla/base";
import type { CommandSession } from "@flotilla/cluster-client/command-context.ts";
import { resolveLanguage } from "@flotilla/cluster-client/language.ts";
import type { CommonOptions } from "@flotilla/cluster-client/settings.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import { runInline } from "@flotilla/etcd/virtual";
import {
  actCommands,
  drillCommands,
  faultCommands,
  powerCommands,
  runCommands,
  serviceCommand,
  statusCommands,
  whyCommand,
} from "@flotilla/portable-commands";
import type { Dial } from "@flotilla/rpc";
import { INTERNAL_ERROR, type Program } from "@flotilla/shell";
import type { Command } from "commander";
import { etcdctl } from "../../containers/images/etcd.ts";
import { needsRealCluster } from "../../nodes/actions.ts";
import type { Playground } from "../playground.ts";
import { nodeContainer } from "./node-shell.ts";
import { createSession, explainDeps } from "./session.ts";

/** Commands that need real nodes, files or external binaries. */
const UNSUPPORTED_COMMANDS = ["up", "down", "image", "open", "kubeconfig", "timeline", "lab"];

const POWER_HOOKS = { stopped: async () => "this tab", started: async () => {} };

const formatEndpoints = ({ cluster }: Playground): string =>
  [...cluster.members.values()].map(({ url }) => url).join(",");
const dialEtcd =
  ({ cluster }: Playground): Dial =>
  (target, _tls, events) =>
    cluster.network.dial("http://laptop", target, events, runInline);

/** Creates the flotilla CLI as a shell command. It runs the same subcommands as on a real host. */
export const flotillaProgram = (playground: Playground): Program => ({
  names: ["flotilla", "./flotilla"],
  async run(process) {
    const { args, input, output, errors } = process;
    if (args[0] === "etcdctl") {
      return etcdctl(process, dialEtcd(playground), [
        `--endpoints=${formatEndpoints(playground)}`,
        ...args.slice(1),
      ]);
    }

    let code = 0;
    const context = {
      hostEnv: { command: "flotilla", isTerminal: false },
      clock: playground.clock,
      print: (text: string) => output.write(text),
      printErr: (text: string) => errors.write(text),
      selected: { flags: [] },
      rewriteHints: (text: string) => text,
      withCluster: <T>({ output }: CommonOptions, work: (session: CommandSession) => Promise<T>) =>
        work(createSession(playground, output === "json" ? "json" : "text")).catch(
          (error: unknown) => {
            if (!isProgrammingError(error)) throw error;
            process.system.reportBug(error);
            throw new Error(INTERNAL_ERROR, { cause: error });
          },
        ),
    };

    const add = (program: Command) => {
      statusCommands(program, context);
      actCommands(program, context);
      powerCommands(program, context, POWER_HOOKS);
      serviceCommand(program, context);
      whyCommand(program, context, {
        locale: playground.language,
        isLocked: () => playground.observation.isLocked(),
        withApi: (_, work) => work(explainDeps(playground)),
      });

      drillCommands(program, async (command, options) => {
        if (!playground.drills) {
          throw new UsageError("a saved file has no drills; open the playground itself");
        }
        const { print, printErr } = context;
        const terminal = {
          json: options["output"] === "json",
          colors: false,
          program: "flotilla",
          print,
          printErr,
        };
        const language = resolveLanguage(options["language"], playground.language);
        code = await playground.drills.run(command, language, options["student"], terminal);
      });

      faultCommands(program.command("chaos").summary("Inject a fault for a limited time"), context);
      const ssh = program
        .command("ssh <node> [command...]")
        .summary("Run a command on a node")
        .passThroughOptions();
      ssh.action(async (nodeName: string, words: string[]) => {
        if (words.length === 0) throw needsRealCluster("A terminal on a node");
        const command = words.length === 1 ? ["sh", "-c", ...words] : words;
        code = await nodeContainer(playground, nodeName).start(command, { input, output, errors });
      });

      for (const name of UNSUPPORTED_COMMANDS) {
        const command = program
          .command(`${name} [words...]`, { hidden: true })
          .allowUnknownOption();
        command.action(() => {
          throw needsRealCluster(`\`flotilla ${name}\``);
        });
      }
    };

    return (await runCommands(context, add, args)) || code;
  },
});
