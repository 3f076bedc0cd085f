import type { Clock, Random } from "@flotilla/base";
import { type Environment, type Files, kubectl } from "@flotilla/kubectl";
import { Directory, File, FileError } from "../files.ts";
import type { Process, Program } from "../process.ts";

export interface KubectlDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly connect: Environment["connect"];
  /** Switches the terminal to raw mode. Undefined without a terminal. */
  readonly terminal?: Environment["terminal"];
  /** Implements port forwarding on the host. */
  readonly forward?: Environment["forward"];
  readonly serve?: Environment["serve"];
}

/** The default kubeconfig path. The KUBECONFIG variable overrides it. */
export const KUBECONFIG = "/root/.kube/config";

/** Creates the shell's kubectl command. */
export function kubectlProgram({
  clock,
  random,
  connect,
  terminal,
  forward,
  serve,
}: KubectlDeps): Program {
  const cache = new Map<string, unknown>();

  return {
    names: ["kubectl", "k"],
    run(process) {
      const { signal, input, output, errors, variables } = process;
      const decoder = new TextDecoder();
      return kubectl(process.args, {
        clock,
        random,
        signal,
        cache,
        files: createFiles(process),
        ...(terminal && { terminal }),
        ...(forward && { forward }),
        ...(serve && { serve }),
        onBug: (error) => void process.fail(error),
        kubeconfig: variables.get("KUBECONFIG") || KUBECONFIG,
        connect,
        edit: (text) => runEditor(process, text),
        input: () => input.all(),
        stdin: readKeystrokes(process),
        print: (text) => {
          if (!signal.aborted) {
            output.write(typeof text === "string" ? text : decoder.decode(text, { stream: true }));
          }
        },
        printErr: (text) => {
          if (!signal.aborted) errors.write(text);
        },
      });
    },
  };
}

/**
 * Edits text with the command in KUBE_EDITOR or EDITOR, or with vi.
 * @throws Error if it fails
 */
async function runEditor(process: Process, text: string): Promise<string> {
  const { system, variables } = process;
  const editor = variables.get("KUBE_EDITOR") || variables.get("EDITOR") || "vi";
  const path = `/tmp/kubectl-edit-${Math.floor(system.random.next() * 1e10)}.yaml`;
  system.files.put(path, new File(text));
  try {
    const code = await process.runChild(process.child(["sh", "-c", `${editor} "$1"`, "sh", path]));
    if (code !== 0) {
      throw new Error(`there was a problem with the editor ${JSON.stringify(editor)}`);
    }
    return system.files.read(path);
  } finally {
    if (system.files.find(path)) system.files.remove(path);
  }
}

async function* readKeystrokes({ input }: Process): AsyncGenerator<Uint8Array> {
  for (let text = await input.read(); text !== undefined; text = await input.read()) {
    yield new TextEncoder().encode(text);
  }
}

function createFiles(process: Process): Files {
  const { files } = process.system;

  return {
    async read(name) {
      try {
        return new TextEncoder().encode(process.read(name));
      } catch (error) {
        if (error instanceof FileError) return undefined;
        throw error;
      }
    },
    async write(name, content) {
      files.write(
        process.path(name),
        typeof content === "string" ? content : new TextDecoder().decode(content),
      );
    },
    async mkdirAll(name) {
      files.mkdirAll(process.path(name));
    },
    async list(name) {
      const found = files.find(process.path(name));
      return found instanceof Directory ? [...found.entries.keys()].sort() : undefined;
    },
  };
}
