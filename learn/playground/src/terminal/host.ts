import type { Clock, Random } from "@flotilla/base";
import type { Connection } from "@flotilla/kubectl";
import {
  FileTree,
  KUBECONFIG,
  type KubectlDeps,
  kubectlProgram,
  PROGRAMS,
  Process,
  Processes,
  type Program,
  type Streams,
  type System,
} from "@flotilla/shell";

export interface HostDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly connection: Connection;
  /** The host's files, shared by all terminals. */
  readonly files: FileTree;
  readonly terminal?: KubectlDeps["terminal"];
  readonly forward?: KubectlDeps["forward"];
  readonly serve?: KubectlDeps["serve"];
  readonly reportBug: System["reportBug"];
  readonly hint?: System["hint"];
  /** Executables besides kubectl and the standard utilities. */
  readonly programs?: readonly Program[];
}

const HOME = "/root";
const NAME = "in-your-browser";

/**
 * Returns the initial files of the simulated host.
 * @param token the admin's bearer token
 */
export function hostFiles(token: string): FileTree {
  const files = new FileTree();
  for (const dir of ["/tmp", HOME, `${HOME}/.kube`]) files.mkdirAll(dir);
  const config = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: NAME, cluster: { server: `https://${NAME}:6443` } }],
    users: [{ name: "admin", user: { token } }],
    contexts: [{ name: NAME, context: { cluster: NAME, user: "admin" } }],
    "current-context": NAME,
  };
  files.write(KUBECONFIG, `${JSON.stringify(config, null, 2)}\n`);
  return files;
}

/** Returns the simulated host: a shell with kubectl and an in-memory file system. */
export function hostSystem({
  files,
  reportBug,
  hint,
  programs = [],
  connection,
  ...deps
}: HostDeps): System {
  const { clock, random } = deps;
  const all = [kubectlProgram({ ...deps, connect: () => connection }), ...programs, ...PROGRAMS];
  const program = (name: string) =>
    all.find(({ names }) => names.includes(name.replace(/^\/(usr\/)?bin\//, "")));
  return {
    clock,
    random,
    hostname: "laptop",
    files,
    processes: new Processes(),
    program,
    reportBug,
    hint,
  };
}

/** Starts a shell on the simulated host. */
export const loginOn = (system: System, streams: Streams): Process =>
  new Process({
    system,
    ...streams,
    words: ["sh"],
    dir: HOME,
    variables: new Map([
      ["HOME", HOME],
      ["PATH", "/usr/bin:/bin"],
    ]),
  });
