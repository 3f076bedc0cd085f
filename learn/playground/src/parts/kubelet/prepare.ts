import type { Container, Pod } from "@flotilla/api";
import { podDns } from "@flotilla/kubelet/containers/dns.ts";
import { hostnameOf, hostsFile } from "@flotilla/kubelet/containers/hosts.ts";
import { parseEnvFile } from "@flotilla/kubelet/env/parse-file.ts";
import { resolveEnv } from "@flotilla/kubelet/env/resolve.ts";
import { messageOf, StartError, SyncError } from "@flotilla/kubelet/errors.ts";
import type { Volume } from "@flotilla/kubelet/pods/pod.ts";
import { resolveVolume } from "@flotilla/kubelet/volumes/claims.ts";
import { type FileSources, volumeFiles } from "@flotilla/kubelet/volumes/files.ts";
import type { ApiFacts } from "@flotilla/kubelet/worker/kit.ts";
import type { Prepared } from "../../containers/contents.ts";
import type { Image } from "../../containers/image.ts";
import type { NodeContainers } from "../../containers/node-containers.ts";
import { DOMAIN, NAME_SERVER } from "../../network/names.ts";
import { File, FileTree, type Folder, type Mount } from "../../shell/files.ts";

export interface PreparePorts {
  readonly facts: ApiFacts;
  readonly containers: NodeContainers;
  readonly node: string;
  readonly address: string;
  readonly allocatable: Record<string, string>;
}

/**
 * Finds out what a container needs before it starts: its variables, and the files of its volumes. Most decisions are the kubelet's.
 * @throws StartError; SyncError if a volume can't be had yet
 */
export async function prepare(ports: PreparePorts, pod: Pod, container: Container, image: Image, podIP: string): Promise<Prepared> {
  const { facts, node, address, allocatable } = ports;
  const addresses = { podIPs: [podIP], hostIPs: [address] };
  const sources: FileSources = { objects: facts, token: facts.token, addresses, allocatable };
  const volumes = new Map<string, Volumed>();
  for (const volume of pod.spec.volumes ?? []) volumes.set(volume.name, await folderOf(ports, pod, volume, sources));
  const variables = await resolveEnv(pod, container, {
    ...{ objects: facts, services: await facts.services(pod), addresses, allocatable },
    volumes: new Map([...volumes.keys()].map((name) => [name, { path: name }])),
    async variableInFile(volume, path, key) {
      const file = new FileTree(volumes.get(volume)?.entry).find(path);
      if (!(file instanceof File)) throw new Error(`environment variable file ${path} doesn't exist`);
      return parseEnvFile(file.text).get(key);
    },
  });
  const { hostname, domain } = hostnameOf(pod, node, DOMAIN);
  const dns = podDns(pod, { dns: [NAME_SERVER], domain: DOMAIN }, { servers: [], searches: [], options: [] });
  return {
    image,
    hostname,
    searches: dns.searches,
    variables: new Map([
      ["PATH", "/usr/local/bin:/usr/bin:/bin"],
      ["HOME", "/root"],
      ["HOSTNAME", hostname],
      ...Object.entries(image.variables ?? {}),
      ...variables,
    ]),
    volumes: mountsOf(container, volumes),
    files: {
      "/etc/hostname": `${hostname}\n`,
      "/etc/hosts": hostsFile(pod, [podIP], hostname, domain, ""),
      "/etc/resolv.conf": `search ${dns.searches.join(" ")}\nnameserver ${dns.servers.join(" ")}\noptions ${dns.options.join(" ")}\n`,
    },
  };
}

/** A volume, whose folder nobody may change if it shows objects of the API. */
type Volumed = Mount & { readonly entry: Folder };

async function folderOf({ containers, facts }: PreparePorts, pod: Pod, named: Volume, sources: FileSources): Promise<Volumed> {
  try {
    const { volume } = await resolveVolume(pod, named, facts);
    const { hostPath, local, nfs, projected } = volume as Volume & { local?: { path: string } };
    const place = hostPath?.path ?? local?.path ?? (nfs && `${nfs.server}:${nfs.path}`);
    if (place !== undefined) return { entry: containers.folder("", place), readOnly: false };
    if (!(volume.configMap ?? volume.secret ?? volume.downwardAPI ?? projected))
      return { entry: containers.folder(pod.metadata.uid!, volume.name), readOnly: false };
    const tree = new FileTree();
    const wanted = projected ? { ...volume, projected: { ...projected, sources: projected.sources?.filter(hasContent) } } : volume;
    for (const [path, { data }] of await volumeFiles(pod, wanted as Volume, sources)) tree.put(path, new File(data.toString()));
    return { entry: tree.root, readOnly: true };
  } catch (error) {
    throw new SyncError("FailedMount", `MountVolume.SetUp failed for volume "${named.name}" : ${messageOf(error)}`, { cause: error });
  }
}

type Source = NonNullable<NonNullable<Volume["projected"]>["sources"]>[number];

/** This cluster has no certificates and signs no tokens, but pods have them in a volume that they didn't ask for. */
const hasContent = ({ serviceAccountToken, configMap }: Source): boolean => !serviceAccountToken && configMap?.name !== "kube-root-ca.crt";

function mountsOf({ name, volumeMounts = [] }: Container, volumes: ReadonlyMap<string, Volumed>): Map<string, Mount> {
  const mounts = new Map<string, Mount>();
  for (const { name: volume, mountPath, subPath, readOnly } of volumeMounts) {
    const found = volumes.get(volume);
    if (!found) throw new StartError("CreateContainerConfigError", `cannot find volume "${volume}" to mount into container "${name}"`);
    const tree = new FileTree(found.entry);
    const entry = subPath ? (tree.find(subPath) ?? tree.folder(subPath)) : found.entry;
    mounts.set(mountPath, { entry, readOnly: found.readOnly || readOnly === true });
  }
  return mounts;
}
