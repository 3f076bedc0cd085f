import { statfs } from "node:fs/promises";
import { criErrors, nanos } from "@flotilla/cri";
import type { AuthConfig, FilesystemUsage, Image } from "@flotilla/cri/messages.ts";
import type { Credentials } from "@flotilla/oci";
import { dockerCredentials } from "@flotilla/oci/registries.ts";
import type { ImageInfo, ImageInspectInfo } from "dockerode";
import {
  daemon,
  daemonMessage,
  describeFailure,
  followProgress,
  getHttpStatus,
  ignoreStatuses,
} from "./api.ts";
import type { DockerContext } from "./context.ts";

/** The TTL of the name-to-ID cache. Starting a pod needs the ID twice within this time. */
const NAME_TTL_MS = 2000;
const MAX_NAMES = 1000;

/** An image from which the daemon can create a container. */
export interface PreparedImage {
  /** The daemon's ID of the image. */
  id: string;
  /** How the container's status names the image, if not by `id`. */
  imageRef?: string;
}

/** The images of the Docker handler. All methods reject with a CriError. */
export interface Images {
  /**
   * Finds an image by its name or ID, for a pod in this namespace. Resolves to undefined if the
   * node doesn't have it.
   */
  prepare(name: string, namespace: string): Promise<PreparedImage | undefined>;
  /** Is called with the daemon's IDs of all images that pods use, when those may have changed. */
  setUsed?(ids: ReadonlySet<string>): Promise<void>;
  status(name: string): Promise<Image | undefined>;
  list(name: string): Promise<Image[]>;
  pull(name: string, auth: AuthConfig | undefined, signal: AbortSignal): Promise<string>;
  remove(name: string): Promise<void>;
  fsInfo(): Promise<FilesystemUsage[]>;
}

/** Returns the daemon's own images, which it pulls from registries itself. */
export function createImages(context: DockerContext): Images {
  const { docker } = context;
  const ids = new Map<string, { id: string; untilMs: number }>();

  const remember = (name: string, id: string) => {
    if (ids.size >= MAX_NAMES) ids.clear();
    ids.set(name, { id, untilMs: context.clock.monotonic() + NAME_TTL_MS });
  };

  const inspect = async (name: string): Promise<ImageInspectInfo | undefined> => {
    try {
      const image = await docker.getImage(name).inspect();
      remember(name, image.Id);
      remember(image.Id, image.Id);
      return image;
    } catch (error) {
      if (getHttpStatus(error) === 404 || getHttpStatus(error) === 400) return undefined;
      throw criErrors.failed(`inspect image "${name}"`, daemonMessage(error));
    }
  };

  return {
    async prepare(name) {
      const known = ids.get(name);
      const isFresh = known && known.untilMs > context.clock.monotonic();
      const id = isFresh ? known.id : (await inspect(name))?.Id;
      return id === undefined ? undefined : { id };
    },

    async status(name: string): Promise<Image | undefined> {
      const image = await inspect(name);
      return image && fromInspect(image);
    },

    async list(name: string): Promise<Image[]> {
      const filters = name ? { reference: [name] } : undefined;
      const found: ImageInfo[] = await daemon(
        "list images",
        docker.listImages(filters ? { filters: JSON.stringify(filters) } : {}),
      );
      return found.map(fromList);
    },

    async pull(name: string, auth: AuthConfig | undefined, signal: AbortSignal): Promise<string> {
      // Without a tag, Docker would pull all tags.
      const reference = /:[^/]*$|@/.test(name) ? name : `${name}:latest`;
      try {
        // The daemon doesn't store credentials. The client, such as `docker pull`, has to send
        // them.
        const credentials = auth ?? (await dockerCredentials(context.pulls.dockerConfigFile, name));
        const output = await docker.pull(reference, {
          authconfig: toDockerAuth(credentials),
          abortSignal: signal,
        }); // The daemon cancels the pull when its client disconnects.
        await followProgress(docker, output);
      } catch (error) {
        throw criErrors.failed(`failed to pull image "${name}"`, describeFailure(error));
      }
      const image = await inspect(reference);
      if (!image) throw criErrors.imageNotFound(name);
      return image.Id;
    },

    async remove(name: string): Promise<void> {
      ids.clear();
      const image = await inspect(name);
      if (!image) return;
      ids.clear();
      // Docker removes an image with several tags only after each tag was removed.
      const names =
        name === image.Id || image.Id.startsWith(name) ? (image.RepoTags ?? []) : [name];
      for (const tag of names.length > 0 ? names : [image.Id]) {
        await daemon(
          `failed to remove image "${name}"`,
          ignoreStatuses(docker.getImage(tag).remove(), [404]),
        );
      }
    },

    async fsInfo(): Promise<FilesystemUsage[]> {
      const images: ImageInfo[] = await daemon("list images", docker.listImages({}));
      const used = images.reduce((sum, image) => sum + image.Size, 0);
      // The directory may be in another virtual machine, or only accessible to root.
      const fs = await statfs(context.dockerRootDir).catch(() => undefined);
      return [
        {
          timestamp: nanos(context.clock.now()),
          fsId: { mountpoint: context.dockerRootDir },
          usedBytes: { value: used },
          inodesUsed: { value: fs ? fs.files - fs.ffree : 0 },
        },
      ];
    },
  };
}

function toDockerAuth(auth: AuthConfig | Credentials | undefined) {
  if (!auth) return undefined;
  if (!("auth" in auth)) {
    const { username, password, identityToken: identitytoken, registryToken: registrytoken } = auth;
    return { username, password, identitytoken, registrytoken, serveraddress: "" };
  }
  let { username, password } = auth;
  if (auth.auth) {
    [username = "", password = ""] = Buffer.from(auth.auth, "base64").toString().split(/:(.*)/s);
  }
  return {
    username,
    password,
    serveraddress: auth.serverAddress,
    identitytoken: auth.identityToken,
    registrytoken: auth.registryToken,
  } as { username: string; password: string; serveraddress: string };
}

const withoutPlaceholders = (tags: string[] | null | undefined) =>
  (tags ?? []).filter((tag) => !tag.startsWith("<none>"));

function fromList(image: ImageInfo): Image {
  return {
    id: image.Id,
    repoTags: withoutPlaceholders(image.RepoTags),
    repoDigests: withoutPlaceholders(image.RepoDigests),
    size: image.Size,
    uid: undefined,
    username: "",
    spec: undefined,
    // The daemon's images belong to the user, who may need even those that a pod has pulled.
    // Kubelets never collect pinned images.
    pinned: true,
  };
}

function fromInspect(image: ImageInspectInfo): Image {
  const [user = ""] = (image.Config?.User ?? "").split(":");
  const numeric = user === "" || /^\d+$/.test(user);
  return {
    id: image.Id,
    repoTags: withoutPlaceholders(image.RepoTags),
    repoDigests: withoutPlaceholders(image.RepoDigests),
    size: image.Size,
    uid: numeric ? { value: Number(user || "0") } : undefined,
    username: numeric ? "" : user,
    spec: undefined,
    pinned: true, // for the same reason as in fromList
  };
}
