import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { table } from "@flotilla/base";
import { display } from "@flotilla/cluster-client/command-context.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import type { Control } from "@flotilla/cluster-client/control.ts";
import { dockerConfigDir } from "@flotilla/cluster-client/docker-context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { collect, common } from "@flotilla/portable-commands/common.ts";
import { ControlService, type Image } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { isStdin, withInputFile } from "../input-file.ts";

/** Adds the commands image add, pull, load, ls, rm and prune. */
export function imageCommands(program: Command, context: Context): void {
  const image = program.command("image").summary("Manage the cluster's images");

  common(image.command("add <image>"))
    .summary(
      "add a directory or tar archive as an image, except for the host's Docker and containerd",
    )
    .requiredOption(
      "--path <path>",
      "root filesystem: a directory or a tar archive, which is copied",
    )
    .option("--entrypoint <word>", "an element of the entrypoint; can be repeated", collect, [])
    .option("--cmd <word>", "a default argument; can be repeated", collect, [])
    .option("--env <KEY=value>", "an environment variable; can be repeated", collect, [])
    .option("--workdir <dir>", "working directory of the process", "")
    .action((name: string, options) =>
      withControl(context, options, async ({ control }) => {
        const request = {
          path: resolve(options.path),
          image: {
            name,
            rootfs: "",
            entrypoint: options.entrypoint,
            cmd: options.cmd,
            env: environment(options.env),
            workdir: options.workdir,
            id: "",
            digest: "",
            sizeBytes: 0,
          },
        };
        const added = await control.call(ControlService.addImage, request);
        context.print(`${added.name}\n`);
      }),
    );

  common(image.command("pull <image>"))
    .summary("pull an image into the cluster's runtime, which may be this host's Docker")
    .action((name: string, options) =>
      withControl(context, options, async ({ control }) => {
        const endpoint = await findDockerEndpoint(control);
        if (endpoint) {
          process.exitCode = await docker(context.hostEnv, endpoint, "pull", name);
        } else {
          await control.callWithProgress(ControlService.pullImage, { name }, display(context));
        }
      }),
    );

  common(image.command("ls"))
    .summary("list the cluster's images, except for those in the host's Docker")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        const { images } = await control.call(ControlService.listImages, {});
        if (settings.output === "json") {
          context.print(`${JSON.stringify(images, null, 2)}\n`);
        } else {
          context.print(table([["IMAGE", "ID", "SIZE", "ROOT"], ...images.map(row)]));
        }
      }),
    );

  common(image.command("rm <image>"))
    .summary("remove an image, unless it is in the host's Docker")
    .action((name: string, options) =>
      withControl(context, options, async ({ control }) => {
        await control.call(ControlService.removeImage, { name });
      }),
    );

  common(image.command("prune"))
    .summary("remove pulled and loaded images that no container uses, in any cluster")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        const reply = await control.call(ControlService.pruneImages, {});
        if (settings.output === "json") return context.print(`${JSON.stringify(reply, null, 2)}\n`);
        context.print(
          `${reply.names.map((name) => `${name}\n`).join("")}Freed ${size(reply.freedBytes)}\n`,
        );
      }),
    );

  common(image.command("load <archive>"))
    .summary(
      "load an archive of `docker save` or an OCI layout: into the cluster's runtime, which may be this host's Docker",
    )
    .description(
      "Loads the images in an archive. With - it reads standard input: `docker save IMAGE | flotilla image load -`.",
    )
    .action((archive: string, options) => {
      if (!isStdin(archive) && !existsSync(archive)) {
        throw new UsageError(
          `${archive}: there is no such file. To load an image of Docker, pipe \`docker save IMAGE\` into \`image load -\``,
        );
      }
      return withControl(context, options, ({ control, settings }) =>
        withInputFile(
          archive,
          { directory: settings.stateDir, stdin: () => process.stdin },
          (path) => load(context, control, path),
        ),
      );
    });
}

async function load(context: Context, control: Control, path: string): Promise<void> {
  const endpoint = await findDockerEndpoint(control);
  if (endpoint) {
    process.exitCode = await docker(context.hostEnv, endpoint, "load", "-i", path);
    return;
  }

  const { images } = await control.call(ControlService.loadImages, { path });
  for (const { name } of images) context.print(`Loaded image: ${name}\n`);
}

const size = (bytes: number): string =>
  bytes >= 1e9 ? `${(bytes / 1e9).toFixed(2)} GB` : `${(bytes / 1e6).toFixed(1)} MB`;

const row = ({ name, id, sizeBytes, rootfs, digest }: Image): string[] => [
  name,
  id.replace("sha256:", "").slice(0, 12),
  rootfs === "/" ? "-" : size(sizeBytes),
  rootfs || (digest ? "(pulled)" : "(loaded)"),
];

function environment(pairs: string[]): Record<string, string> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf("=");
      if (at < 1) throw new UsageError(`--env "${pair}": use KEY=value`);
      return [pair.slice(0, at), pair.slice(at + 1)];
    }),
  );
}

/**
 * Runs the host's docker command. With the Docker runtime, workers share the host's images, so this
 * is all that is needed.
 */
function docker(hostEnv: Context["hostEnv"], endpoint: string, ...args: string[]): Promise<number> {
  return new Promise((done, reject) => {
    const env = {
      PATH: hostEnv.path,
      HOME: hostEnv.home,
      DOCKER_CONFIG: dockerConfigDir(hostEnv),
      DOCKER_HOST: endpoint,
    };
    const child = spawn("docker", args, { stdio: "inherit", env });
    child.on("error", (error) => reject(new Error(`docker: ${error.message}`)));
    child.on("exit", (code) => done(code ?? 1));
  });
}

/** Resolves to the endpoint of the host's Docker engine, if that runs the cluster's pods. */
async function findDockerEndpoint(control: Control): Promise<string | undefined> {
  const { config } = await control.call(ControlService.status, {});
  return config?.dockerEndpoint || undefined;
}
