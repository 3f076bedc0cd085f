import { type Image, ImageSpec, ImageServiceService as Images } from "@flotilla/rpc/cri";
import type { Command } from "commander";
import type { Session } from "./deps.ts";
import {
  type Format,
  formatOption,
  formatStructured,
  type ListOptions,
  listCommand,
  printList,
  size,
} from "./output.ts";

/** Returns the repository and the tag of each of an image's names. */
function splitImageNames({ repoTags, repoDigests }: Image): string[][] {
  if (repoTags.length === 0) return [[repoDigests[0]?.split("@")[0] ?? "<none>", "<none>"]];
  return repoTags.map((name) => /^(.*):([^:/]+)$/.exec(name)?.slice(1) ?? [name, "<none>"]);
}

/**
 * Adds crictl's image commands. With Docker and the process runtime, all nodes and the host share
 * their images. So there is no `rmi`.
 */
export function addImageCommands(program: Command, session: Session): void {
  const { call, print } = session;

  listCommand(
    program.command("images [repository]").aliases(["image", "img"]).summary("List images"),
  ).action(async (repository: string | undefined, options: ListOptions) => {
    // The runtime's own filter would add the tag "latest" to a repository.
    const part = repository === "ls" ? "" : (repository ?? "");
    const response = await call(Images.listImages, { filter: undefined });
    const images = response.images
      .filter((image) => splitImageNames(image).some((name) => name.join(":").includes(part)))
      .toSorted((a, b) => String(splitImageNames(a)).localeCompare(String(splitImageNames(b))));
    printList(session, options, {
      ids: images.map(({ id }) => id),
      response: { images },
      rows: (id) => [
        ["IMAGE", "TAG", "IMAGE ID", "SIZE"],
        ...images.flatMap((each) =>
          splitImageNames(each).map((name) => [...name, id(each.id), size(each.size, 3)]),
        ),
      ],
    });
  });

  program
    .command("inspecti <image...>")
    .summary("Return the status of one or more images")
    .addOption(formatOption(["json", "yaml"], "json"))
    .action(async (names: string[], { output }: { output: Format }) => {
      for (const name of names) {
        const { image } = await call(Images.imageStatus, {
          image: ImageSpec.create({ image: name }),
          verbose: false,
        });
        if (!image) throw new Error(`no such image "${name}" present`);
        print(formatStructured({ status: image }, output));
      }
    });

  program
    .command("pull <image>")
    .summary("Pull an image from a registry")
    .action(async (image: string) => {
      const { imageRef } = await call(Images.pullImage, {
        image: ImageSpec.create({ image }),
        auth: undefined,
        sandboxConfig: undefined,
      });
      print(`Image is up to date for ${imageRef}\n`);
    });
}
