import { Steps, streamHandler, unaryHandler } from "@flotilla/control";
import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/control";
import type { Daemon } from "../daemon/index.ts";
import { containerdPaths } from "../nodes/index.ts";
import { ContainerdImages } from "./containerd-images.ts";
import { copyImages } from "./copy-images.ts";
import { Images } from "./images.ts";

const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);

/** Creates the handlers of the image RPCs. */
export function imageHandlers(daemon: Daemon): Handlers<typeof ControlService> {
  const { clock } = daemon.deps;

  const images = () => {
    const cluster = daemon.cluster();
    const running = cluster.all().filter((node) => node.state === "running");
    const sockets = running.map(({ name }) => containerdPaths(cluster.layout.node(name)).socket);
    const containerd = new ContainerdImages(sockets, { clock, path: daemon.deps.install.path });
    return new Images(
      cluster.layout,
      daemon.deps,
      cluster.spec.runtime === "containerd" ? containerd : undefined,
    );
  };

  return {
    addImage: unaryHandler((request) => images().add(request)),
    listImages: unaryHandler(async () => ({ images: await images().list() })),
    removeImage: unaryHandler(async (request) => {
      await images().remove(request.name);
      return {};
    }),
    pullImage: streamHandler(async ({ name }, send) => {
      const steps = new Steps(clock, send);
      const image = await steps.step("pull", `Pulling ${name}`, (report) =>
        images().pull(name, ({ doneBytes, totalBytes }) => {
          if (totalBytes > 0) {
            report(`Pulling ${name}: ${megabytes(doneBytes)} of ${megabytes(totalBytes)} MB`);
          }
        }),
      );
      steps.info(image.digest);
    }),
    loadImages: unaryHandler(async ({ path }) => ({ images: await images().load(path) })),
    copyImages: streamHandler((request, send) =>
      copyImages(daemon.snapshots.layout, daemon.deps, request, new Steps(clock, send)),
    ),
    pruneImages: unaryHandler(() => images().prune()),
  };
}
