// Drills run their scripts in Flotilla's own shell and kubectl, on real clusters too. A script
// therefore behaves the same everywhere, and the dozens of kubectl calls of a setup or a check
// start no process.
import type { Clock, Random } from "@flotilla/base";
import type { Connection, Context } from "@flotilla/kubectl";
import {
  FileTree,
  KUBECONFIG,
  kubectlProgram,
  PROGRAMS,
  Processes,
  type Program,
  runScript,
  type System,
} from "@flotilla/shell";
import type { DrillEnvironment } from "./environment.ts";
import { policiesBlock } from "./policies-block.ts";

/**
 * The User-Agent of the drill's own requests. The timeline omits them, so it shows only the
 * learner's.
 */
export const USER_AGENT = "flotilla";

export interface ShellDeps {
  clock: Clock;
  random: Random;
  connect(context: Context): Connection;
  /** Returns an administrator's kubeconfig with this default namespace. */
  kubeconfig(namespace: string): string;
  /** The `flotilla` command. */
  flotilla: Program;
  reportBug: System["reportBug"];
}

/**
 * Returns an implementation of `DrillEnvironment.scripts`. Each script gets a new file system, with
 * the application's manifests in `~/manifests`.
 */
export function drillShell({
  connect,
  kubeconfig,
  flotilla,
  ...deps
}: ShellDeps): DrillEnvironment["scripts"] {
  const programs = [
    kubectlProgram({ ...deps, connect: (context) => withUserAgent(connect(context)) }),
    flotilla,
    policiesBlock,
    ...PROGRAMS,
  ];
  const program = (name: string) => programs.find(({ names }) => names.includes(name));
  return (namespace, variables, manifests = {}) => ({
    run(script, signal) {
      const files = new FileTree();
      for (const dir of ["/tmp", "/root/.kube", "/root/manifests"]) files.mkdirAll(dir);
      files.write(KUBECONFIG, kubeconfig(namespace));
      for (const [name, text] of Object.entries(manifests)) {
        files.write(`/root/manifests/${name}`, text);
      }

      return runScript(
        { ...deps, hostname: "localhost", files, processes: new Processes(), program },
        script,
        variables,
        signal,
      );
    },
  });
}

function withUserAgent(connection: Connection): Connection {
  const { upgrade } = connection;
  const own = { "user-agent": USER_AGENT };
  return {
    request: (request) =>
      connection.request({ ...request, headers: { ...request.headers, ...own } }),
    close: () => connection.close(),
    ...(upgrade && {
      upgrade: (path, headers, protocols) => upgrade(path, { ...headers, ...own }, protocols),
    }),
  };
}
