import { join, resolve } from "node:path";
import type { Context } from "@flotilla/cluster-client/context.ts";
import type { Command } from "commander";
import { writeAssets } from "../envtest/assets.ts";
import { CONTROLLERS_VARIABLE, NODES_VARIABLE } from "../envtest/extras.ts";

/** Adds the command `envtest`, which takes the place of `setup-envtest use -p path`. */
export function envtestCommand(program: Command, context: Context): void {
  program
    .command("envtest")
    .summary("Print a directory of binaries for controller-runtime's envtest")
    .description(
      `Prints a directory with etcd, kube-apiserver and kubectl for controller-runtime's envtest. It needs neither root nor a cluster.

  KUBEBUILDER_ASSETS="$(flotilla envtest)" go test ./...

These variables in the environment of the tests add more components:

  ${CONTROLLERS_VARIABLE}   controllers to run: '*', or a list such as garbagecollector,namespace
  ${NODES_VARIABLE}         number of hollow nodes; adds the scheduler, and by default all controllers`,
    )
    .action(async () => {
      const { flotillaHome, home, dist } = context.hostEnv;
      // No cluster's name starts with a dot.
      const parent = resolve(flotillaHome ?? join(home, ".flotilla"), ".envtest");
      context.print(`${await writeAssets(parent, { node: process.execPath, dist })}\n`);
    });
}
