// A node that shares its host with others only reads the image store. A process on the host changes
// it for them, with the user's credentials, mirrors and proxies.

import { once } from "node:events";
import { createServer, type IncomingMessage, request, type Server } from "node:http";
import { type Clock, errorMessage, KeyedMutex, type Logger, readJson } from "@flotilla/base";
import { type Dial, untilAborted } from "./dial.ts";
import type { Credentials } from "./docker-config.ts";
import { ImageError, type ImageErrorKind } from "./errors.ts";
import { collectByDiskUse, type ImageGCPolicy } from "./image-gc.ts";
import { type PullConfig, pullImage } from "./pull.ts";
import { canonicalName } from "./reference.ts";
import type { ImageStore, StoredImage } from "./store.ts";

/** Adds images to a store, and removes them. */
export interface StoreWriter {
  /**
   * Pulls an image from its registry into the store.
   * @throws ImageError with containerd's message
   */
  pull(
    name: string,
    credentials: Credentials | undefined,
    signal: AbortSignal,
  ): Promise<StoredImage>;
  /** Removes an image reference. The call is idempotent. */
  remove(reference: string): Promise<void>;
  close(): void;
}

/** The kubelet's image garbage collection has the same period. */
const COLLECTION_PERIOD_MS = 5 * 60 * 1000;
const MAX_MESSAGE_BYTES = 2 ** 20;

/** Writes to the store itself. It also removes unused images when the disk is nearly full. */
export function createStoreWriter(
  store: ImageStore,
  { clock, log, dial }: { clock: Clock; log: Logger; dial: Dial },
  config: PullConfig & { collection: ImageGCPolicy },
): StoreWriter {
  const collect = async () => {
    try {
      store.markUsedImages();
      const images = await collectByDiskUse(store, clock, config.collection);
      if (images.length > 0) {
        log.info("removed unused images, since the disk is nearly full", { images });
      }
    } catch (error) {
      log.warn("could not remove unused images", { error });
    }
  };
  const timer = clock.setInterval(() => void collect(), COLLECTION_PERIOD_MS);
  // Nodes that need an image at the same time take turns, so that only the first one downloads its
  // manifest. Registries count those downloads for their rate limits.
  const pulls = new KeyedMutex();

  return {
    async pull(name, credentials, signal) {
      await collect();
      const deps = { clock, dial: untilAborted(dial, signal) };
      return pulls.runExclusive(canonicalName(name), () =>
        pullImage(store, deps, config, name, credentials),
      );
    },
    remove: async (reference) => void (await store.removeNamed(reference)),
    close: () => timer.cancel(),
  };
}

interface Call {
  image: string;
  credentials?: Credentials | undefined;
}

interface Failure {
  /** Undefined unless it is an ImageError. */
  kind: ImageErrorKind | undefined;
  message: string;
}

/** Serves a writer over HTTP: POST /pull and POST /remove. A pull ends with its connection. */
export function serveStoreWriter(writer: StoreWriter): Server {
  const handle = async (incoming: IncomingMessage, signal: AbortSignal) => {
    const { image, credentials } = await readMessage<Call>(incoming);
    if (incoming.url === "/pull") return writer.pull(image, credentials, signal);
    if (incoming.url === "/remove") return writer.remove(image);
    throw new Error(`there is no method ${incoming.url}`);
  };

  return createServer((incoming, response) => {
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    handle(incoming, closed.signal).then(
      (result) => response.end(JSON.stringify(result ?? {})),
      (error) => {
        const kind = error instanceof ImageError ? error.kind : undefined;
        const failure: Failure = { kind, message: errorMessage(error) };
        response.writeHead(500).end(JSON.stringify(failure));
      },
    );
  });
}

/** Calls the writer that `serveStoreWriter` serves on a unix socket. */
export function connectStoreWriter(socketPath: string): StoreWriter {
  async function post<T>(path: string, call: Call, signal?: AbortSignal): Promise<T> {
    const outgoing = request({ socketPath, path, method: "POST", agent: false, signal });
    outgoing.end(JSON.stringify(call));
    const [response] = await once(outgoing, "response").catch((cause) => {
      const message = signal?.aborted ? "context canceled" : errorMessage(cause);
      throw new ImageError("unavailable", message, { cause });
    });
    if (response.statusCode === 200) return readMessage<T>(response);

    const { kind, message } = await readMessage<Failure>(response);
    throw kind ? new ImageError(kind, message) : new Error(message);
  }

  return {
    pull: (image, credentials, signal) => post("/pull", { image, credentials }, signal),
    remove: async (image) => void (await post("/remove", { image })),
    close: () => {},
  };
}

async function readMessage<T>(message: IncomingMessage): Promise<T> {
  let text = "";
  for await (const chunk of message.setEncoding("utf8")) {
    text += chunk;
    if (text.length > MAX_MESSAGE_BYTES) throw new Error("the message is too long");
  }
  return readJson(text);
}
