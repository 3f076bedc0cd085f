import { spawn } from "node:child_process";
import { join } from "node:path";
import { ControlService, type NodeShellReply } from "@flotilla/rpc/control";
import { Command } from "commander";
import { type Context, withControl } from "../context.ts";
import { common } from "./common.ts";

/** Adds the commands that run a process on a node: etcdctl and ssh. */
export function nodeExecCommands(program: Command, context: Context): void {
  program
    .command("etcdctl [arguments...]")
    .summary("Run etcdctl against the cluster's etcd")
    .description(
      "Runs etcdctl on a control plane node, with the endpoints and certificates of the cluster's etcd:\n\n  etcdctl endpoint status -w table\n  etcdctl get /registry/namespaces --prefix --keys-only",
    )
    .allowUnknownOption()
    .helpOption(false)
    .action((_, __, command: Command) => {
      const { selector, rest } = clusterOptions(command.args);
      return withControl(context, selector, async ({ control }) => {
        const { nodes } = await control.call(ControlService.status, {});
        const node = nodes.find(({ role, state }) => role === "control-plane" && state === "running")?.name;
        if (!node) throw new Error("no control plane node is running; see: flotilla status");
        const enter = await control.call(ControlService.nodeShell, { node });
        // Entering a rootless cluster resets the working directory.
        const etcdctl = ["env", `--chdir=${process.cwd()}`, process.execPath, join(context.hostEnv.dist, "etcdctl.mjs")];
        process.exitCode = await runOnNode({ ...enter, argv: enter.etcdctlArgv }, [...etcdctl, ...rest], context.hostEnv.path);
      });
    });

  const ssh = common(program.command("ssh <node> [command...]"))
    .summary("Run a shell or a command on a node")
    .passThroughOptions()
    .action((node: string, rest: string[], before) => {
      const { command, options } = splitOptions(ssh, rest);
      return withControl(context, { ...before, ...options }, async ({ control }) => {
        const enter = await control.call(ControlService.nodeShell, { node });
        process.exitCode = await runOnNode(enter, command, context.hostEnv.path);
      });
    });
}

/**
 * Separates flotilla's own options from the command to run. In `ssh worker1 --name b ls -l`, options before `ls` are flotilla's,
 * and everything after it belongs to the command.
 */
function splitOptions(ssh: Command, rest: string[]): { command: string[]; options: object } {
  const parser = common(new Command("ssh"))
    .argument("[command...]")
    .passThroughOptions()
    .copyInheritedSettings(ssh)
    .action(() => {});
  parser.parse(rest, { from: "user" });
  const explicit = Object.entries(parser.opts()).filter(([name]) => parser.getOptionValueSource(name) === "cli");
  return { command: parser.args, options: Object.fromEntries(explicit) };
}

/** Extracts `--name` and `--state-dir`, which select the cluster, from an etcdctl command line. */
function clusterOptions(args: readonly string[]): { selector: { name?: string; stateDir?: string }; rest: string[] } {
  const rest = [...args];
  const take = (option: string): string | undefined => {
    const end = rest.indexOf("--");
    const at = rest.findIndex((arg, i) => (end < 0 || i < end) && (arg === option || arg.startsWith(`${option}=`)));
    if (at < 0) return undefined;
    const [arg, next] = rest.splice(at, rest[at] === option ? 2 : 1);
    return arg === option ? next : arg?.slice(option.length + 1);
  };
  const name = take("--name");
  const stateDir = take("--state-dir");
  return { selector: { ...(name && { name }), ...(stateDir && { stateDir }) }, rest };
}

/** Runs a command on a node, attached to the user's terminal. Resolves to its exit code. */
function runOnNode(enter: NodeShellReply, command: string[], path: string): Promise<number> {
  const inner = command.length === 0 ? [enter.shell] : command.length === 1 ? [enter.shell, "-c", ...command] : command;
  const [program, ...args] = [...enter.argv, ...inner];
  return new Promise((resolve, reject) => {
    const child = spawn(program!, args, {
      stdio: "inherit",
      cwd: enter.workdir,
      env: { ...enter.env, PATH: path, TERM: "xterm-256color" },
    });
    // The command on the node handles Ctrl-C.
    process.on("SIGINT", () => {});
    child.on("error", reject);
    child.on("exit", (code, signal) => resolve(code ?? (signal ? 130 : 1)));
  });
}
