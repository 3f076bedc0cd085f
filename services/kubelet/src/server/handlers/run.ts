import { findRunning, type RuntimeHandlerDeps } from "../find.ts";
import { type Handler, HttpError, TEXT } from "../http.ts";

/**
 * Serves POST /run, which runs a command and returns its output. The parameter `cmd` contains the
 * command's arguments, separated by spaces.
 */
export const runHandler =
  (components: RuntimeHandlerDeps): Handler =>
  async ({ params, query }, response) => {
    const command = query.get("cmd") ?? "";
    const { id } = await findRunning(components, params);
    const { stdout, stderr, exitCode } = await components.workerDeps.runtime.execSync(
      id,
      command.split(" "),
      0,
    );
    const output = Buffer.concat([stdout, stderr]);
    if (exitCode !== 0) {
      throw new HttpError(500, `command '${command}' exited with ${exitCode}: ${output}`);
    }
    response.writeHead(200, { "Content-Type": TEXT }).end(output);
  };
