import type { CommandSession, CommonOptions } from "@flotilla/cli/portable-commands.ts";
import {
  actCommands,
  faultCommands,
  powerCommands,
  runCommands,
  serviceCommand,
  statusCommands,
  whyCommand,
} from "@flotilla/cli/portable-commands.ts";
import { runInline } from "@flotilla/etcd/virtual";
import type { Dial } from "@flotilla/rpc";
import type { Program } from "@flotilla/shell";
import type { Command } from "commander";
import { etcdctl } from "../../containers/images/etcd.ts";
import { onlyAtHome } from "../../nodes/actions.ts";
import type { Site } from "../site.ts";
import { insideMachine } from "./node-shell.ts";
import { lookPorts, sessionOf } from "./session.ts";

/** Commands that need real nodes, files or external binaries. */
const AT_HOME = ["up", "down", "image", "open", "kubeconfig", "timeline", "lab"];

const NOTHING = { stopped: async () => "this tab", started: async () => {} };

const endpointsOf = ({ cluster }: Site): string => [...cluster.members.values()].map(({ url }) => url).join(",");
const dialStore =
  ({ cluster }: Site): Dial =>
  (target, _tls, events) =>
    cluster.network.dial("http://laptop", target, events, runInline);

/** The flotilla CLI as a shell program. It runs the same commands as on a real host. */
export const flotillaProgram = (site: Site): Program => ({
  names: ["flotilla", "./flotilla"],
  async run(process) {
    const { args, input, output, errors } = process;
    if (args[0] === "etcdctl") return etcdctl(process, dialStore(site), [`--endpoints=${endpointsOf(site)}`, ...args.slice(1)]);
    let code = 0;
    const context = {
      hostEnv: { command: "flotilla", isTerminal: false },
      clock: site.clock,
      print: (text: string) => output.write(text),
      printErr: (text: string) => errors.write(text),
      selected: { cluster: "flotilla" },
      rewriteHints: (text: string) => text,
      withCluster: <T>({ output }: CommonOptions, work: (session: CommandSession) => Promise<T>) =>
        work(sessionOf(site, output === "json" ? "json" : "text")),
    };
    const add = (program: Command) => {
      statusCommands(program, context);
      actCommands(program, context);
      powerCommands(program, context, NOTHING);
      serviceCommand(program, context);
      whyCommand(program, context, { locale: undefined, withApi: (_, work) => work(lookPorts(site)) });
      faultCommands(program.command("chaos").summary("Inject a fault for a limited time"), context);
      const ssh = program.command("ssh <node> [command...]").summary("Run a command on a node").passThroughOptions();
      ssh.action(async (machine: string, words: string[]) => {
        if (words.length === 0) throw onlyAtHome("A terminal on a node");
        const command = words.length === 1 ? ["sh", "-c", ...words] : words;
        code = await insideMachine(site, machine).start(command, { input, output, errors });
      });
      for (const name of AT_HOME) {
        const command = program.command(`${name} [words...]`, { hidden: true }).allowUnknownOption();
        command.action(() => {
          throw onlyAtHome(`\`flotilla ${name}\``);
        });
      }
    };
    return (await runCommands(context, add, args)) || code;
  },
});
