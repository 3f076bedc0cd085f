import { createWriteStream } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { type Clock, type Logger, waitFor } from "@flotilla/base";
import { type DaemonApiVersions, negotiateApiVersion } from "@flotilla/oci/docker-api-version.ts";

interface DockerVersion extends DaemonApiVersions {
  Version: string;
  KernelVersion?: string;
}

interface DockerInfo {
  OperatingSystem: string;
  CgroupDriver: string;
  DockerRootDir: string;
  SecurityOptions?: string[] | null;
}

/** The subset of the Docker Engine API that flotillad and the node agent call directly. */
export interface Docker {
  ping(): Promise<boolean>;
  /**
   * Returns the daemon's version and settings. `info` is undefined if the daemon supports none of
   * our API versions.
   */
  describe(): Promise<{ version: DockerVersion; info: DockerInfo | undefined }>;
  ids(labels: readonly string[]): Promise<string[]>;
  /** Returns an image's ID, or undefined if there is no image with this name. */
  imageId(name: string): Promise<string | undefined>;
  /** Writes an image to an archive, as `docker save` does. */
  saveImage(name: string, file: string): Promise<void>;
  kill(id: string): Promise<void>;
  pause(id: string): Promise<void>;
  unpause(id: string): Promise<void>;
  remove(id: string): Promise<void>;
  /** Removes the images with this label that no container uses. */
  pruneImages(label: string): Promise<void>;
}

const TIMEOUT_MS = 10_000;
/**
 * The timeout for removing containers and images. Docker deletes a container's files before it
 * responds, which is slow on a loaded host.
 */
const REMOVE_TIMEOUT_MS = 60_000;
/** The maximum number of concurrent requests to Docker. With hundreds, all of them time out. */
const CONCURRENCY = 8;
/** How long `removeContainers` keeps retrying. */
const REMOVAL_MS = 180_000;

/**
 * Creates a client for a Docker daemon.
 * @param endpoint a unix socket, written as in DOCKER_HOST: unix:///var/run/docker.sock
 */
export function createDocker(endpoint: string): Docker {
  const socketPath = endpoint.replace(/^unix:\/\//, "");

  const send = (
    method: string,
    path: string,
    timeout = TIMEOUT_MS,
  ): Promise<{ code: number; body: string }> =>
    new Promise((resolve, reject) => {
      const req = request({ socketPath, method, path, timeout }, (response) => {
        let body = "";
        response.setEncoding("utf8").on("data", (chunk) => (body += chunk));
        response.on("end", () => resolve({ code: response.statusCode ?? 0, body }));
      });
      req.on("timeout", () =>
        req.destroy(new Error(`docker ${method} ${path}: no response in ${timeout} ms`)),
      );
      req.on("error", reject);
      req.end();
    });

  const get = async <T>(path: string): Promise<T> => {
    const { code, body } = await send("GET", path);
    if (code !== 200) throw new Error(`docker: GET ${path}: ${code} ${body}`);
    return JSON.parse(body);
  };

  let apiVersion: string | undefined;
  const call = async (method: string, path: string, timeout?: number) => {
    apiVersion ??= negotiateApiVersion(await get("/version"));
    if (!apiVersion) {
      throw new Error(`Docker at ${endpoint} supports none of Flotilla's API versions`);
    }
    const response = await send(method, `/v${apiVersion}${path}`, timeout);
    if (response.code === 400) apiVersion = undefined; // the daemon may have been upgraded
    return response;
  };

  return {
    async describe() {
      const version = await get<DockerVersion>("/version");
      apiVersion = negotiateApiVersion(version);
      return {
        version,
        info: apiVersion ? await get<DockerInfo>(`/v${apiVersion}/info`) : undefined,
      };
    },
    ping: () =>
      send("GET", "/_ping").then(
        ({ code }) => code === 200,
        () => false,
      ),
    async ids(labels) {
      const filters = encodeURIComponent(JSON.stringify({ label: labels }));
      const { code, body } = await call("GET", `/containers/json?all=true&filters=${filters}`);
      if (code !== 200) throw new Error(`docker: list containers: ${code} ${body}`);
      return (JSON.parse(body) as { Id: string }[]).map((container) => container.Id);
    },
    async imageId(name) {
      const { code, body } = await call("GET", `/images/${encodeURIComponent(name)}/json`);
      return code === 200 ? (JSON.parse(body) as { Id: string }).Id : undefined;
    },
    async saveImage(name, file) {
      const path = `/images/${encodeURIComponent(name)}/get`;
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request({ socketPath, path }, resolve).on("error", reject).end();
      });
      if (response.statusCode !== 200) {
        throw new Error(`docker: save ${name}: ${response.statusCode} ${await text(response)}`);
      }
      await pipeline(response, createWriteStream(file));
    },
    async kill(id) {
      await call("POST", `/containers/${id}/kill?signal=SIGKILL`);
    },
    async pause(id) {
      await call("POST", `/containers/${id}/pause`);
    },
    async unpause(id) {
      await call("POST", `/containers/${id}/unpause`);
    },
    async remove(id) {
      const { code, body } = await call(
        "DELETE",
        `/containers/${id}?force=true&v=true`,
        REMOVE_TIMEOUT_MS,
      );
      if (code >= 400 && code !== 404 && code !== 409) {
        throw new Error(`docker: remove ${id}: ${code} ${body}`);
      }
    },
    async pruneImages(label) {
      const filters = encodeURIComponent(JSON.stringify({ dangling: ["false"], label: [label] }));
      const { code, body } = await call(
        "POST",
        `/images/prune?filters=${filters}`,
        REMOVE_TIMEOUT_MS,
      );
      if (code !== 200) throw new Error(`docker: remove images: ${code} ${body}`);
    },
  };
}

/** Runs `act` on all containers with these labels. Errors are logged and don't stop the others. */
export async function eachContainer(
  { docker, log }: { docker: Docker; log: Logger },
  labels: readonly string[],
  act: (id: string) => Promise<void>,
): Promise<void> {
  const failed = (error: unknown) =>
    log.warn("could not reach Docker containers", { labels, error });
  const ids = await docker.ids(labels).catch((error) => {
    failed(error);
    return [];
  });
  const next = ids.values();
  await Promise.all(
    Array.from({ length: CONCURRENCY }, async () => {
      for (const id of next) await act(id).catch(failed);
    }),
  );
}

/**
 * Removes all containers that have these labels, and waits until Docker doesn't list them any more.
 */
export async function removeContainers(
  deps: { clock: Clock; docker: Docker; log: Logger },
  labels: readonly string[],
): Promise<void> {
  const { clock, docker, log } = deps;
  let left = 0;
  await waitFor(clock, { timeoutMs: REMOVAL_MS, intervalMs: 250 }, async () => {
    await eachContainer(deps, labels, (id) => docker.remove(id));
    const remaining = await docker.ids(labels).catch((error) => {
      log.warn("could not check whether Docker has removed all containers", { labels, error });
      return [];
    });
    left = remaining.length;
    return left === 0;
  });
  if (left > 0) log.warn("Docker has not removed all containers", { labels, left });
}
