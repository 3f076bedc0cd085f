import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorMessage, unlessErrorCode, zip } from "@flotilla/base";
import {
  type ClusterDocument,
  type ClusterRecord,
  type ClusterSpec,
  checkConflicts,
  getNodeAddresses,
  nodeLayout,
  pickExported,
  SpecError,
} from "@flotilla/cluster-spec";
import { isComponentImage } from "@flotilla/cluster-spec/manifests/index.ts";
import type { Steps } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { removeTree } from "@flotilla/process";
import { formatKeyLines, parseKeyLines } from "@flotilla/rpc/etcd/key-lines";
import { loadCas } from "../certificates/index.ts";
import { loadClusterFile, type ParsedRequest, requireHostAccess } from "../config/index.ts";
import { DESCRIPTION, MANIFEST } from "./archive/format.ts";
import { clonedKeys } from "./cloned-keys.ts";
import type { SnapshotDeps } from "./deps.ts";
import { MAX_ETCD_BYTES } from "./etcd.ts";
import { type ExportFile, parseExportFile } from "./export-file.ts";
import { clusterHostAccess } from "./host-access.ts";
import { requireReadable } from "./objects.ts";
import { runUnpack, runVerify } from "./run-archive.ts";
import { usableSpaceBytes } from "./space.ts";
import { type Snapshot, snapshotPaths } from "./store.ts";

const MAX_ENTRIES = 1_000_000;
const MAX_REASONS = 20;
const NODE_ADDRESS = /\b(\d{1,3}(\.\d{1,3}){3}|fd00(:\d{0,3}){3,7})\b/g;
const MAX_CONFIG_FILE_BYTES = 2 ** 20;

export interface CloneSource {
  /** The exported file. */
  path: string;
  allowHostAccess: boolean;
  canceled: AbortSignal;
}

interface ImportOptions {
  requested: ParsedRequest;
  plan: (request: ParsedRequest) => Promise<ClusterRecord>;
  steps: Steps;
}

/**
 * Turns an exported file into the first snapshot of a cluster that doesn't exist yet. The file is
 * untrusted. If it fails, nothing remains.
 * @param requested the other options of `flotilla up`
 * @param options.plan chooses the spec of the new cluster
 * @throws UsageError, or SpecError
 */
export async function importSnapshot(
  deps: SnapshotDeps,
  { path, allowHostAccess, canceled }: CloneSource,
  { requested, plan, steps }: ImportOptions,
): Promise<Snapshot> {
  const { layout, store, clock, random } = deps;
  if (!path.startsWith("/") || !statSync(path, { throwIfNoEntry: false })?.isFile()) {
    throw new SpecError(`--from ${path}: there is no such file`);
  }
  // No snapshot can have this name, so it counts as garbage if flotillad is killed.
  const unpacked = snapshotPaths(join(layout.snapshots, ".import"));
  const invalid = (error: unknown): never => {
    throw new UsageError(printable(`${path} can't be used: ${errorMessage(error)}`), {
      cause: error,
    });
  };
  await removeTree(unpacked.directory);
  try {
    const { exported, file, keys, fileAccess } = await steps.step("import", `Reading ${path}`, () =>
      unpack(deps, path, unpacked.directory, canceled).catch(invalid),
    );
    if (store.has(exported.name)) {
      const { directory } = store.paths(exported.name);
      throw new UsageError(
        `${directory} is a snapshot of an earlier cluster; move it away, or give the clone another --name`,
      );
    }
    const { ca } = loadCas(layout, { nowMs: clock.now(), random });
    // With consent, `plan` shows the mounts.
    if (!allowHostAccess) {
      const requests = [...clusterHostAccess(file), ...summarize(fileAccess)];
      requireHostAccess(path, requests, { isAllowed: false, steps });
    }
    const planned = await plan(
      cloneRequest(
        requested,
        await loadClusterFile(exported.cluster, "/"),
        !deps.driver.capabilities.managesNodes,
      ),
    );
    const hasHostAccess = allowHostAccess && !exported.deniesHostAccess;
    const { spec, status } = hasHostAccess ? planned : denyHostAccess(planned);
    const chaos = hasHostAccess && exported.chaos && !spec.isolation;
    if (!allowHostAccess) {
      steps.info(
        "Without --allow-host-access, pods can't access this host, and claims have no size limit",
      );
    }
    if (exported.chaos && !chaos) {
      steps.info(
        "Warning: the snapshot's Chaos Mesh controller stays off, because it would run on this host",
      );
    }

    const storage = status.nodeStorage?.kind;
    const hasDisks = hasHostAccess && (storage === "disk" || storage === "volumes");
    const relocated = clonedKeys(keys, { ca: ca.cert, hasDisks });
    return await store.add(exported.name, async (paths) => {
      renameSync(unpacked.directory, paths.directory);
      writeFileSync(paths.keys, formatKeyLines(relocated));
      for (const { name } of spec.nodes) {
        mkdirSync(paths.node(name), { recursive: true });
        relocateConfigFiles(paths.node(name), relocator(exported, spec));
      }
      const registered = exported.images.map((image, index) => ({
        image: { ...image, rootfs: paths.image(index) },
        isCopied: true,
      }));
      return {
        createdMs: exported.createdMs,
        spec,
        status,
        down: [],
        chaos,
        images: { registered, pulled: [], docker: {} },
      };
    });
  } finally {
    await removeTree(unpacked.directory);
  }
}

async function unpack(
  { install }: SnapshotDeps,
  input: string,
  target: string,
  canceled: AbortSignal,
) {
  const paths = snapshotPaths(target);
  mkdirSync(target, { recursive: true, mode: 0o700 });

  // The nodes get a second copy, and base64 makes etcd's keys a third larger.
  const limits = {
    maxBytes: Math.max(0, usableSpaceBytes(target) / 2),
    maxEntries: MAX_ENTRIES,
    maxKeysBytes: 1.5 * MAX_ETCD_BYTES,
  };
  const { nodeFiles } = await runUnpack(install, { input, target, ...limits }, canceled);

  const { damage } = await runVerify(
    install,
    { directory: target, coversAttributes: false },
    canceled,
  );
  if (damage) throw new Error(`it is damaged: ${damage}`);
  rmSync(join(target, MANIFEST));

  const exported = parseExportFile(readFileSync(join(target, DESCRIPTION), "utf8"));
  const keys = parseKeyLines(readFileSync(paths.keys));
  requireReadable(keys);
  // Loaded lazily, because nothing else in flotillad needs the validation of all kinds.
  (await import("./validate-objects.ts")).validateObjects(keys);

  const reserved = exported.images.find(({ name }) => isComponentImage(name));
  if (reserved) {
    throw new Error(`its image ${reserved.name} would replace a component of the cluster`);
  }
  const missing = exported.images.find((_, index) => !existsSync(paths.image(index)));
  if (missing) throw new Error(`it lacks the image ${missing.name}`);

  // Whether the mounts exist isn't checked until the file is trusted.
  const file = await loadClusterFile(exported.cluster, "/", () => true);
  const hasHostPorts = file.nodes?.some(({ extraPortMappings }) => extraPortMappings);
  if (!file.nodes || hasHostPorts || !isDeepStrictEqual(file, pickExported(file))) {
    throw new Error("its cluster has settings that no export has");
  }

  const fileAccess = nodeFiles.map((each) => `${each}: a file outside of the volumes`);
  return { exported, file, keys, fileAccess };
}

function denyHostAccess({ spec, status }: ClusterRecord): ClusterRecord {
  const denied: ClusterRecord = {
    spec: { ...spec, deniesHostAccess: true },
    status: { ...status },
  };
  if (status.nodeStorage?.kind === "volumes") {
    denied.status.nodeStorage = {
      kind: "directory",
      reason: "it was cloned without --allow-host-access",
    };
  }
  return denied;
}

/** Keeps a file's text from controlling the terminal. */
const printable = (text: string): string => text.replaceAll(/[^\P{Cc}\n]/gu, "?");

function summarize(reasons: readonly string[]): string[] {
  const more = reasons.length > MAX_REASONS ? [`and ${reasons.length - MAX_REASONS} more`] : [];
  return [...reasons.slice(0, MAX_REASONS).map((reason) => reason.slice(0, 300)), ...more];
}

/**
 * Combines the options of `flotilla up` with the exported cluster file. Pure.
 * @throws SpecError if they contradict
 */
export function cloneRequest(
  requested: ParsedRequest,
  file: ClusterDocument,
  hasFixedResources: boolean,
): ParsedRequest {
  checkConflicts(requested, { isClone: true });

  const { nodes = [] } = file;
  const { controlPlanes, workers, ...patch } = requested.patch;
  const counts = [
    { flag: "--control-planes", role: "control-plane", wanted: controlPlanes },
    { flag: "--workers", role: "worker", wanted: workers },
  ];
  for (const { flag, role, wanted } of counts) {
    const saved = nodes.filter((node) => node.role === role).length;
    if ((wanted ?? saved) !== saved) {
      throw new SpecError(
        `${flag} ${wanted} can't be combined with --from: the snapshot has ${saved} ${role} node(s)`,
      );
    }
  }

  return {
    ...requested,
    patch: { ...patch, runtime: "process" },
    // Compose sizes its containers itself.
    file: hasFixedResources
      ? { ...file, nodes: nodes.map(({ resources: _, ...node }) => node) }
      : file,
  };
}

/**
 * Returns a function that replaces the original's node addresses in a text with the clone's node
 * addresses.
 */
function relocator(
  { origin }: ExportFile,
  { nodes, network }: ClusterSpec,
): (text: string) => string {
  const addresses = new Map(
    origin.nodes.flatMap(({ name, address }) => {
      const node = nodes.find((each) => each.name === name);
      return node
        ? zip(getNodeAddresses(network, address), getNodeAddresses(network, node.address))
        : [];
    }),
  );
  return (text) => text.replaceAll(NODE_ADDRESS, (old) => addresses.get(old) ?? old);
}

/**
 * Rewrites the addresses in a node's configuration files. Edited static pod manifests and kubelet
 * configurations have the original's addresses.
 */
function relocateConfigFiles(root: string, relocate: (text: string) => string): void {
  const { manifests, kubelet } = nodeLayout(root);
  const names = unlessErrorCode(["ENOENT"], () => readdirSync(manifests)) ?? [];
  for (const file of [
    ...names.map((name) => join(manifests, name)),
    join(kubelet, "config.yaml"),
    join(kubelet, "kubeadm-flags.env"),
  ]) {
    const stats = lstatSync(file, { throwIfNoEntry: false });
    if (stats?.isFile() && stats.size <= MAX_CONFIG_FILE_BYTES) {
      writeFileSync(file, relocate(readFileSync(file, "utf8")));
    }
  }
}
