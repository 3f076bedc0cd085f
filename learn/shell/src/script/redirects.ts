import { absolute } from "../files.ts";
import type { Streams } from "../process.ts";
import { DISCARD, Input, type Output } from "../streams.ts";
import { expandOne, type Values } from "./expand.ts";
import type { Session } from "./session.ts";
import type { Redirect } from "./syntax.ts";

/** Output streams by file descriptor. */
type Outputs = Record<number, Output> & Record<1 | 2, Output>;

/**
 * Returns the streams of a command with redirects such as "> file" and "2>&1".
 * @throws FileError
 */
export async function applyRedirects(
  redirects: readonly Redirect[],
  streams: Streams,
  shell: Session & Values,
): Promise<Streams> {
  let input = streams.input;
  const outputs: Outputs = { 1: streams.output, 2: streams.errors };
  for (const { from, kind, target } of redirects) {
    const text = await expandOne(target, shell);
    if (kind === "<<") {
      input = Input.of(text);
    } else if (kind === "&") {
      outputs[from] = text === "-" ? DISCARD : (outputs[Number(text)] ?? DISCARD);
    } else if (kind === "<") {
      input =
        text === "/dev/null" ? Input.of("") : Input.of(shell.files.read(absolute(text, shell.dir)));
    } else {
      outputs[from] = outputTo(shell, text, kind === ">>", outputs);
    }
  }
  return { input, output: outputs[1], errors: outputs[2] };
}

function outputTo(
  { process, files, dir }: Session & Values,
  name: string,
  isAppend: boolean,
  outputs: Outputs,
): Output {
  const path = absolute(name, dir);
  const [, standard] = /^\/dev\/std(out|err)$/.exec(path) ?? [];
  if (standard) return outputs[standard === "out" ? 1 : 2];
  // The stdout of a container's main process is its log.
  const [, number, stream] = /^\/proc\/(\d+)\/fd\/([12])$/.exec(path) ?? [];
  const other = number === undefined ? undefined : process.system.processes.get(Number(number));
  if (other) return stream === "1" ? other.output : other.errors;
  if (isAppend) {
    files.append(path, "");
  } else {
    files.write(path, "");
  }
  return { write: (text) => files.append(path, text) };
}
