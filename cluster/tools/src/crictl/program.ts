import { errorMessage } from "@flotilla/base";
import { RuntimeServiceService as Runtime } from "@flotilla/rpc/cri";
import { Command, CommanderError } from "commander";
import { addContainerCommands } from "./containers.ts";
import type { CrictlDeps, Session } from "./deps.ts";
import { addImageCommands } from "./images.ts";
import { type Format, formatOption, formatStructured, parseInfo } from "./output.ts";
import { addPodCommands } from "./pods.ts";

/**
 * Runs one command line of crictl (sigs.k8s.io/cri-tools), and resolves to the exit code. It has
 * the commands for troubleshooting a node. A node's shell only uses it if the host doesn't have
 * upstream's, which few distributions package.
 */
export async function runCrictl(deps: CrictlDeps, argv: readonly string[]): Promise<number> {
  const program = new Command("crictl")
    .description("Client for CRI")
    .option(
      "-r, --runtime-endpoint <endpoint>",
      "Endpoint of the CRI runtime service (default: from /etc/crictl.yaml)",
    )
    .enablePositionalOptions()
    .exitOverride()
    .configureOutput({ writeOut: deps.print, writeErr: deps.printErr });

  const endpoint = () =>
    (
      program.opts<{ runtimeEndpoint?: string }>().runtimeEndpoint ?? deps.defaultEndpoint()
    ).replace(/^\//, "unix:///");
  const session: Session = {
    ...deps,
    call: (method, request) => deps.call(endpoint(), method, request),
  };
  for (const add of [addContainerCommands, addPodCommands, addImageCommands, addRuntimeCommands]) {
    add(program, session);
  }

  try {
    await program.parseAsync([...argv], { from: "user" });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    deps.printErr(`FATA[0000] ${errorMessage(error)}\n`);
    return 1;
  }
}

function addRuntimeCommands(program: Command, { call, print }: Session): void {
  program
    .command("info")
    .summary("Display information of the container runtime")
    .addOption(formatOption(["json", "yaml"], "json"))
    .action(async ({ output }: { output: Format }) => {
      const { info, ...rest } = await call(Runtime.status, { verbose: true });
      print(formatStructured({ ...rest, ...parseInfo(info) }, output));
    });
  program
    .command("version")
    .summary("Display runtime version information")
    .action(async () => {
      const { version, runtimeName, runtimeVersion, runtimeApiVersion } = await call(
        Runtime.version,
        { version: "v1" },
      );
      print(
        `Version:  ${version}\nRuntimeName:  ${runtimeName}\nRuntimeVersion:  ${runtimeVersion}\nRuntimeApiVersion:  ${runtimeApiVersion}\n`,
      );
    });
}
