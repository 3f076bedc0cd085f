import { spawn } from "node:child_process";
import { join } from "node:path";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { noteCommand } from "@flotilla/cluster-client/drill-lock.ts";
import { execOnNode } from "@flotilla/node-agent/exec-client.ts";
import { common } from "@flotilla/portable-commands/common.ts";
import { Channel, Code, RpcError } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { Command } from "commander";

/**
 * The script that starts bash, for its line editing, if the node has it. bash saves no history,
 * because snapshots would count that as a change of the node's files.
 */
const INTERACTIVE_SHELL = "command -v bash >/dev/null && HISTFILE= exec bash --norc; exec /bin/sh";

/** Adds the commands that run a process on a node: etcdctl and ssh. */
export function nodeExecCommands(program: Command, context: Context): void {
  program
    .command("etcdctl [arguments...]")
    .summary("Run etcdctl against the cluster's etcd")
    .description(
      "Runs etcdctl on the node network, with the endpoints and certificates of the cluster's etcd:\n\n  etcdctl endpoint status -w table\n  etcdctl get /registry/namespaces --prefix --keys-only",
    )
    .allowUnknownOption()
    .helpOption(false)
    .action((_, __, command: Command) => {
      const { selector, rest } = clusterOptions(command.args);
      return withControl(context, selector, async ({ control, settings }) => {
        const { nodes } = await control.call(ControlService.status, {});
        const node = nodes.find(
          ({ role, state }) => role === "control-plane" && state === "running",
        )?.name;
        if (!node) throw new Error("no control plane node is running; see: flotilla status");
        const { etcdctlArgv } = await control.call(ControlService.nodeShell, { node });
        noteCommand(settings, { atMs: context.clock.now(), text: ["etcdctl", ...rest].join(" ") });
        // Entering a rootless cluster resets the working directory.
        const etcdctl = [
          "env",
          `--chdir=${process.cwd()}`,
          process.execPath,
          join(context.hostEnv.dist, "etcdctl.mjs"),
        ];
        process.exitCode = await runLocally(
          [...etcdctlArgv, ...etcdctl, ...rest],
          context.hostEnv.path,
        );
      });
    });

  const ssh = common(program.command("ssh <node> [command...]"))
    .summary("Run a shell or a command on a node")
    .passThroughOptions()
    .action((node: string, rest: string[], before) => {
      const { command, options } = splitOptions(ssh, rest);
      return withControl(context, { ...before, ...options }, async ({ control, settings }) => {
        const { agentSocket } = await control.call(ControlService.nodeShell, { node });
        noteCommand(settings, {
          atMs: context.clock.now(),
          text: ["ssh", node, ...command].join(" "),
        });
        process.exitCode = await runOnNode(node, agentSocket, command, context);
      });
    });
}

/**
 * Separates flotilla's own options from the command to run. In `ssh worker1 --name b ls -l`,
 * options before `ls` are flotilla's, and everything after it belongs to the command.
 */
function splitOptions(ssh: Command, rest: string[]): { command: string[]; options: object } {
  const parser = common(new Command("ssh"))
    .argument("[command...]")
    .passThroughOptions()
    .copyInheritedSettings(ssh)
    .action(() => {});
  parser.parse(rest, { from: "user" });
  const explicit = Object.entries(parser.opts()).filter(
    ([name]) => parser.getOptionValueSource(name) === "cli",
  );
  return { command: parser.args, options: Object.fromEntries(explicit) };
}

/** Extracts `--name` and `--state-dir`, which select the cluster, from an etcdctl command line. */
function clusterOptions(args: readonly string[]): {
  selector: { name?: string; stateDir?: string };
  rest: string[];
} {
  const rest = [...args];
  const take = (option: string): string | undefined => {
    const end = rest.indexOf("--");
    const at = rest.findIndex(
      (arg, i) => (end < 0 || i < end) && (arg === option || arg.startsWith(`${option}=`)),
    );
    if (at < 0) return undefined;
    const [arg, next] = rest.splice(at, rest[at] === option ? 2 : 1);
    return arg === option ? next : arg?.slice(option.length + 1);
  };
  const name = take("--name");
  const stateDir = take("--state-dir");
  return { selector: { ...(name && { name }), ...(stateDir && { stateDir }) }, rest };
}

/**
 * Runs a command on a node, as ssh does. It gets a terminal if this process has one. Resolves to
 * its exit code.
 */
async function runOnNode(
  node: string,
  agentSocket: string,
  argv: string[],
  { clock, hostEnv }: Context,
): Promise<number> {
  const { stdin, stdout, stderr } = process;
  const size = () => ({ columns: stdout.columns, rows: stdout.rows });
  const terminal = stdin.isTTY && stdout.isTTY ? size() : undefined;
  const shell = terminal ? ["/bin/sh", "-c", INTERACTIVE_SHELL] : ["/bin/sh"];
  const command = argv.length === 0 ? shell : argv.length === 1 ? ["/bin/sh", "-c", ...argv] : argv;

  const channel = new Channel(`unix://${agentSocket}`, { clock });
  const streams = {
    stdin,
    stdout: (data: Buffer) => void stdout.write(data),
    stderr: (data: Buffer) => void stderr.write(data),
  };
  const running = execOnNode(
    channel,
    { command, env: { PATH: hostEnv.path, TERM: "xterm-256color" }, terminal },
    streams,
  );

  if (terminal) {
    stdin.setRawMode(true); // the terminal on the node handles Ctrl-C and echoes
    stdout.on("resize", () => running.resize(size()));
  }

  try {
    return await running.exitCode;
  } catch (error) {
    const isLost = error instanceof RpcError && error.code === Code.UNAVAILABLE;
    throw isLost ? new Error(`the connection to ${node} was closed`, { cause: error }) : error;
  } finally {
    if (terminal) stdin.setRawMode(false);
    stdin.destroy();
    channel.close();
  }
}

/** Runs a command attached to the user's terminal. Resolves to its exit code. */
function runLocally([program = "", ...args]: string[], path: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      stdio: "inherit",
      env: { PATH: path, TERM: "xterm-256color" },
    });
    process.on("SIGINT", () => {}); // the command handles Ctrl-C
    child.on("error", reject);
    child.on("exit", (code, signal) => resolve(code ?? (signal ? 130 : 1)));
  });
}
