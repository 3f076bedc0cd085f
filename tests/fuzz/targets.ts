// The readers of the files that commands take, each with the steps that need no cluster.

import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { zstdCompressSync } from "node:zlib";
import { type Random, randomInt, randomItem } from "@flotilla/base";
import { loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import {
  buildNodes,
  type ClusterSpec,
  checkConflicts,
  DEFAULT_NETWORK,
  defaultNodes,
  describeSpec,
  planChange,
  validateSpec,
} from "@flotilla/cluster-spec";
import { parseClusterFile } from "@flotilla/cluster-spec/cluster-file.ts";
import { nodeEnvironment } from "@flotilla/cluster-tools/kubectl/environment.ts";
import { kubectl } from "@flotilla/kubectl";
import {
  dockerCredentials,
  getEndpoints,
  readRegistries,
  repositoryAt,
} from "@flotilla/oci/registries.ts";
import {
  computeDigest,
  createLayer,
  createTestImage,
  type TestEntry,
} from "@flotilla/oci/testing/images.ts";
import { systemClock, systemRandom } from "@flotilla/process";
import { readUserText } from "@flotilla/process/read-input.ts";
import { STATE_FORMAT } from "@flotilla/process/state-format.ts";
import { writeCheckFile } from "../../chaos/check/src/adapt/check-file.ts";
import { adapt } from "../../chaos/check/src/adapt/index.ts";
import { relocate } from "../../chaos/check/src/copies/relocate.ts";
import { toIdleObjects } from "../../chaos/check/src/dry-run.ts";
import { readSource } from "../../chaos/check/src/explore/experiment-file.ts";
import { readConfig } from "../../chaos/check/src/input/config.ts";
import { readManifests } from "../../chaos/check/src/input/manifests.ts";
import { readProtoFile, serializeMessage } from "../../chaos/check/src/plan/grpc.ts";
import { findHostAccess } from "../../chaos/experiment/src/file/host-access.ts";
import { readExperiment } from "../../chaos/experiment/src/file/read.ts";
import { compare } from "../../chaos/runner/src/report/compare.ts";
import { comparePage } from "../../chaos/runner/src/report/compare-page.ts";
import { readReport, readReports } from "../../chaos/runner/src/report/files.ts";
import { listReports, trend } from "../../chaos/runner/src/report/overview.ts";
import { readConfigFile } from "../../cli/src/commands/cluster-request.ts";
import { workloadFiles } from "../../cli/src/docker-cluster.ts";
import { formatInitDefaults, toInitFlags } from "../../cluster/bootstrap/src/init-config.ts";
import { addContext, removeContexts } from "../../cluster/client/src/context-files.ts";
import { dockerEndpoint } from "../../cluster/client/src/docker-context.ts";
import { currentContextIn, namespaceIn } from "../../cluster/client/src/kubeconfig-file.ts";
import { readState } from "../../cluster/flotillad/src/config/state-file.ts";
import { unpackArchive } from "../../cluster/flotillad/src/snapshots/archive/unpack.ts";
import { clonedKeys } from "../../cluster/flotillad/src/snapshots/cloned-keys.ts";
import { parseExportFile } from "../../cluster/flotillad/src/snapshots/export-file.ts";
import { requireReadable } from "../../cluster/flotillad/src/snapshots/objects.ts";
import { validateObjects } from "../../cluster/flotillad/src/snapshots/validate-objects.ts";
import { readResults } from "../../learn/exercise-runner/src/labs/commands/results.ts";
import { loadLab } from "../../learn/exercise-runner/src/labs/host/lab-dirs.ts";
import { SigningKey } from "../../learn/exercise-runner/src/labs/host/signing-key.ts";
import {
  computeDigest as digestLines,
  writeLine,
} from "../../learn/exercise-runner/src/labs/record/chain.ts";
import { verifyDrills } from "../../learn/exercise-runner/src/labs/record/drill-results.ts";
import { verifyResults } from "../../learn/exercise-runner/src/labs/record/results.ts";
import { loadArchive } from "../../packages/oci/src/archive.ts";
import { ImageStore } from "../../packages/oci/src/store.ts";
import { glob, ROOT, readText } from "../../tools/lib/repository.ts";
import { mutateBytes, mutateDocuments, mutateText } from "./mutate.ts";
import * as seeds from "./seeds.ts";

export interface Target {
  /** The arguments and options that name such a file, as `listInputs` writes them. */
  inputs: readonly string[];
  /** How many files `npm test` tries. */
  runs: number;
  needsRoot?: true;
  /**
   * Writes an input into an empty directory, and resolves to its path.
   * @param random is undefined for a valid input
   */
  write(directory: string, random: Random | undefined): string | Promise<string>;
  /** Does what the command does with the input. It may only throw errors that are for the user. */
  read(path: string): unknown;
}

const readAll = (...patterns: string[]): string[] => glob(patterns).map((path) => readText(path));

function writeFile(directory: string, name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

/** Returns the `write` of a target that reads one text file. */
const createTextFileWriter =
  (name: string, texts: readonly string[]) => (directory: string, random: Random | undefined) =>
    writeFile(
      directory,
      name,
      random ? mutateText(randomItem(random, texts), random) : (texts[0] ?? ""),
    );

/** Changes one of several files. */
function mutateOne(files: Record<string, string>, random: Random | undefined) {
  if (!random) return Object.entries(files);
  const chosen = randomItem(random, Object.keys(files));
  return Object.entries(files).map(
    ([name, text]) => [name, name === chosen ? mutateText(text, random) : text] as const,
  );
}

/** Like `mutateDocuments`, for what must remain JSON. */
function mutateValue<T>(value: T, random: Random | undefined): T {
  if (!random) return value;
  return JSON.parse(mutateDocuments(JSON.stringify(value), random, { isJson: true }));
}

const KUBECTL = {
  ...nodeEnvironment({
    clock: systemClock,
    random: systemRandom,
    signal: new AbortController().signal,
    home: "/nonexistent",
    kubeconfig: undefined,
    editor: "",
  }),
  print() {},
  printErr() {},
};

async function readApplication(path: string): Promise<void> {
  // The target is the built-in Kustomize. A real one could also fetch a mutated path as a URL.
  const kubectlBinary = "/nonexistent/kubectl";
  const source = { path, namespace: "default", release: "app", helmArgs: [], kubectlBinary };
  const manifests = await readManifests({ ...source, variables: {} }, KUBECTL);
  const input = {
    manifests,
    prerequisites: [],
    namespace: undefined,
    config: readConfig(undefined, []),
  };
  const adaptation = adapt(input, { nowMs: systemClock.now(), random: systemRandom });
  writeCheckFile(adaptation);
  const objects = toIdleObjects(adaptation.objects);
  relocate(objects, { namespaces: new Map([["default", "copy"]]), hostPrefix: "copy" });
}

const EXPERIMENTS = readAll("examples/{chaos,databases}/**/*.yaml").filter((text) =>
  /^kind: Experiment$/m.test(text),
);
const LAB_DIRECTORIES = glob("learn/labs/*/lab.yaml").map((path) => join(ROOT, dirname(path)));
const { lab: LAB } = loadLab(LAB_DIRECTORIES[0] ?? "", "en");

/** A student can sign any entries, so they are changed before they are signed. */
function writeResults(directory: string, random: Random | undefined): string {
  const key = SigningKey.open(join(directory, "key.pem"));
  const start = { atMs: 0, run: "a", student: "ana" };
  const step = LAB.spec.steps[0]?.name;
  const journals = [
    [
      { ...start, type: "started", lab: LAB.name, values: { a: 1 }, failoverShortcuts: [] },
      {
        atMs: 1,
        type: "answered",
        question: LAB.spec.steps[0]?.predict[0]?.name ?? "a",
        value: "5",
      },
      { atMs: 1, type: "hinted", step },
      { atMs: 2, type: "recorded", name: "gap", value: 2 },
      { atMs: 2, type: "done", step },
    ],
    [
      { ...start, type: "drill-started", seed: 1, level: "easy", causes: ["a"] },
      { atMs: 1, type: "hinted", sinceMs: 1, cause: "a" },
      { atMs: 2, type: "checked", sinceMs: 2 },
      { atMs: 3, type: "answered", causes: ["a"] },
    ],
  ];
  const isInEntries = random && randomInt(random, 3) > 0;
  const [run, drill] = journals.map((entries) => {
    const lines: string[] = [];
    for (const entry of [mutateValue(entries, isInEntries ? random : undefined)].flat()) {
      lines.push(writeLine(entry, digestLines(lines), key));
    }
    return lines;
  });

  const results = {
    kind: "LabResults",
    student: "ana",
    key: key.public,
    runs: [run],
    drills: [drill],
  };
  const text = JSON.stringify(results);
  return writeFile(directory, "ana.json", random && !isInEntries ? mutateText(text, random) : text);
}

async function writeImageArchive(directory: string, random: Random | undefined): Promise<string> {
  const layer = await createLayer(["app", "text"]);
  const image = createTestImage([layer], { Cmd: ["/app"], Volumes: { "/data": {} } });
  const blobs = [...image.blobs].map(
    ([digest, data]): TestEntry => [`blobs/${digest.replace(":", "/")}`, data],
  );

  const digest = computeDigest(image.manifest);
  const platform = { os: "linux", architecture: "amd64", variant: "v2" };
  const forPlatform = { digest, size: 1, platform };
  const annotations = { "org.opencontainers.image.ref.name": "app:1" };
  const inner = `sha256:${"0".repeat(64)}`;
  const saved = {
    "manifest.json": JSON.stringify([
      { Config: "c.json", RepoTags: ["app:1"], Layers: ["layer.tar"] },
    ]),
    "c.json": String(image.blobs.get(image.id)),
  };
  const layout = {
    "index.json": JSON.stringify({ manifests: [{ digest: inner, size: 1, annotations }] }),
    [`blobs/${inner.replace(":", "/")}`]: JSON.stringify({ manifests: [forPlatform, forPlatform] }),
    [`blobs/${digest.replace(":", "/")}`]: image.manifest,
  };

  const isInTar = random && randomInt(random, 5) === 0;
  const files = mutateOne(
    random ? randomItem(random, [saved, layout]) : saved,
    isInTar ? undefined : random,
  );
  const archive = await createLayer(...files, ["layer.tar", layer], ...blobs);
  return writeFile(directory, "image.tar", isInTar ? mutateBytes(archive, random) : archive);
}

const SPEC: ClusterSpec = {
  name: "a",
  nodes: defaultNodes(1, 1),
  runtime: "process",
  failover: "default",
  apiPort: 6443,
  loadBalancer: "172.30.0.1",
  dockerEndpoint: "",
  network: DEFAULT_NETWORK,
  flags: { kubelet: { v: "2" } },
};

export const TARGETS: Record<string, Target> = {
  "cluster files": {
    inputs: ["up --config", "doctor --config"],
    runs: 100,
    write: createTextFileWriter(
      "cluster.yaml",
      readAll("examples/clusters/*.yaml", "examples/clusters/*/cluster.yaml").flatMap((text) => [
        seeds.KIND_CLUSTER,
        text,
      ]),
    ),
    read(path) {
      const { text, dir } = readConfigFile(path);
      const { document: file } = parseClusterFile(text, dir, () => true);
      checkConflicts({ file, patch: {} }, {});
      const existing = { ...SPEC, nodes: file.nodes ? buildNodes(file.nodes) : SPEC.nodes };
      validateSpec(planChange({ spec: existing, status: {} }, { file, patch: {} }).spec);
    },
  },

  "cluster states": {
    inputs: ["--state-dir"],
    runs: 30,
    write: createTextFileWriter("cluster.json", [
      JSON.stringify({
        format: STATE_FORMAT,
        spec: SPEC,
        status: { memberships: { cp1: "blank" } },
        desired: "running",
        down: [],
        forwards: [],
      }),
    ]),
    read(path) {
      const { spec, status } = readState(path) ?? assert.fail("the file exists");
      describeSpec(spec);
      validateSpec(planChange({ spec, status }, { patch: {} }).spec);
    },
  },

  manifests: {
    inputs: ["check <path>", "check --from", "check --with"],
    runs: 100,
    write: createTextFileWriter(
      "app.yaml",
      readAll("examples/{check/repaired,databases/*,dockercoins}/*.yaml")
        .filter((text) => /^kind: (Deployment|StatefulSet)$/m.test(text))
        .flatMap((text) => [seeds.MANIFESTS, text]),
    ),
    read: readApplication,
  },

  kustomizations: {
    inputs: ["check <path>"],
    runs: 50,
    write(directory, random) {
      const files = { "kustomization.yaml": seeds.KUSTOMIZATION, "app.yaml": seeds.MANIFESTS };
      for (const [name, text] of mutateOne(files, random)) writeFile(directory, name, text);
      return directory;
    },
    read: readApplication,
  },

  "check files": {
    inputs: ["check --config"],
    runs: 30,
    write: createTextFileWriter("check.yaml", [seeds.CHECK_CONFIG]),
    read: (path) => readConfig({ name: path, text: readUserText(path) }, []),
  },

  "proto files": {
    inputs: ["check --config"],
    runs: 30,
    write: createTextFileWriter("shop.proto", [seeds.PROTO]),
    read: (path) => serializeMessage(readProtoFile(path), "shop.Cart/Get", { items: [{ id: 1 }] }),
  },

  experiments: {
    inputs: ["chaos run <files>", "chaos explore <file>"],
    runs: 50,
    write: createTextFileWriter("experiment.yaml", EXPERIMENTS),
    async read(path) {
      workloadFiles(path);
      const text = readUserText(path);
      const { experiment } = readSource(text, path, (file) => join("..", file));
      await findHostAccess(experiment, path, async () => []);
      readExperiment(text, path);
    },
  },

  reports: {
    inputs: ["chaos compare <a>", "chaos compare <b>", "chaos report --report"],
    runs: 50,
    write: createTextFileWriter("report.json", [seeds.REPORT]),
    read(path) {
      const reports = readReports(dirname(path), () => {});
      listReports(reports);
      trend(reports);

      const results = [readReport(path), JSON.parse(seeds.REPORT)] as const;
      compare(results, ["a", "b"]);
      comparePage(results, ["a", "b"]);
    },
  },

  labs: {
    inputs: ["lab start <lab>", "lab test <labs>"],
    runs: 30,
    write(directory, random) {
      const source = random ? randomItem(random, LAB_DIRECTORIES) : (LAB_DIRECTORIES[0] ?? "");
      const [lab = "", guide = ""] = ["lab.yaml", "en.md"].map((name) =>
        readFileSync(join(source, name), "utf8"),
      );
      const isInGuide = random && randomInt(random, 5) === 0;
      writeFile(directory, "en.md", isInGuide ? mutateBytes(Buffer.from(guide), random) : guide);
      writeFile(directory, "lab.yaml", random && !isInGuide ? mutateText(lab, random) : lab);
      return directory;
    },
    read: (path) => loadLab(path, "en"),
  },

  "lab results": {
    inputs: ["lab verify <files>"],
    runs: 40,
    write: writeResults,
    read(path) {
      const files = [readResults(path)];
      const reports = [...verifyResults(files, new Map([[LAB.name, LAB]])), ...verifyDrills(files)];
      for (const report of reports) Object.values(report).map(String);
    },
  },

  "kubeadm configurations": {
    inputs: ["init --config"],
    runs: 30,
    write: createTextFileWriter("kubeadm.yaml", [
      formatInitDefaults({ name: "a", address: "10.0.0.1", podSubnet: "a", serviceSubnet: "b" }),
    ]),
    read: (path) => toInitFlags(readUserText(path), path),
  },

  "kubeconfigs of clients": {
    inputs: ["federation join --cluster-kubeconfig", "federation unjoin --cluster-kubeconfig"],
    runs: 50,
    write: createTextFileWriter("kubeconfig", [seeds.KUBECONFIG]),
    async read(path) {
      const onBug = (error: Error) => {
        throw error;
      };
      for (const command of ["view", "view --minify", "get-contexts"]) {
        await kubectl(["config", ...command.split(" ")], { ...KUBECTL, kubeconfig: path, onBug });
      }

      const config = loadKubeconfig(path, readUserText);
      const http = createNodeHttp(config.server, config.tls);
      createRestClient({ clock: systemClock, readFile: readUserText, http }, config).close();
    },
  },

  "kubeconfigs of users": {
    inputs: ["--kubeconfig"],
    runs: 30,
    write: createTextFileWriter("kubeconfig", [seeds.KUBECONFIG]),
    async read(path) {
      const deps = { clock: systemClock, printErr() {} };
      const cluster = { name: "a", stateDir: `${path}.state`, kubeconfigFiles: [path] };
      mkdirSync(cluster.stateDir);

      namespaceIn([path], currentContextIn([path]) ?? "");
      await addContext(deps, cluster, seeds.ADMIN_KUBECONFIG, "always");
      const [warning] = await removeContexts(deps, cluster);
      if (warning) throw new Error(warning);
    },
  },

  "registry settings": {
    inputs: [],
    runs: 40,
    write: createTextFileWriter("registries.yaml", [seeds.REGISTRIES]),
    read(path) {
      for (const endpoint of getEndpoints("docker.io", readRegistries(path), undefined)) {
        repositoryAt(endpoint, "library/nginx");
      }
    },
  },

  "Docker's settings": {
    inputs: [],
    runs: 30,
    write: createTextFileWriter("config.json", [seeds.DOCKER_CONFIG]),
    async read(path) {
      await dockerCredentials(path, "nginx");
      dockerEndpoint({ home: "", dockerConfig: dirname(path) });
    },
  },

  "image archives": {
    inputs: ["image load <archive>", "image add --path", "check --load-image"],
    runs: 20,
    needsRoot: true,
    write: writeImageArchive,
    read: (path) => loadArchive(new ImageStore(`${path}.store`, systemClock), path, "x64"),
  },

  "snapshot archives": {
    inputs: ["up --from"],
    runs: 20,
    async write(directory, random) {
      const archive = await createLayer(
        ["export.json", seeds.SNAPSHOT_DESCRIPTION],
        [{ name: "images", type: "directory" }],
        [{ name: "images/0", type: "directory" }],
        [{ name: "images/0/app", pax: { mtime: "1.5", "SCHILY.xattr.user.a": "b" } }, "text"],
        [{ name: "images/0/link", type: "symlink", linkname: "app" }],
      );
      const isInTar = random && randomInt(random, 3) > 0;
      const data = zstdCompressSync(isInTar ? mutateBytes(archive, random) : archive);
      return writeFile(
        directory,
        "a.tar.zst",
        random && !isInTar ? mutateBytes(data, random) : data,
      );
    },
    async read(input) {
      const target = `${input}.unpacked`;
      rmSync(target, { recursive: true, force: true });
      mkdirSync(target);
      await unpackArchive({
        input,
        target,
        maxBytes: 2 ** 24,
        maxEntries: 100,
        maxKeysBytes: 1000,
      });
    },
  },

  "snapshot descriptions": {
    inputs: ["up --from"],
    runs: 30,
    write: createTextFileWriter("export.json", [seeds.SNAPSHOT_DESCRIPTION]),
    read: (path) => parseClusterFile(parseExportFile(readUserText(path)).cluster, "/"),
  },

  "snapshot objects": {
    inputs: ["up --from"],
    runs: 30,
    write: (directory, random) =>
      writeFile(
        directory,
        "objects.json",
        JSON.stringify(mutateValue(seeds.SNAPSHOT_OBJECTS, random)),
      ),
    read(path) {
      const revisions = {
        createRevision: 1,
        modRevision: 1,
        version: 1,
        lease: "0",
        ttlSeconds: 0,
      };
      const keys = Object.entries(JSON.parse(readUserText(path)) ?? {}).map(([key, value]) => ({
        ...revisions,
        key: Buffer.from(key),
        value: Buffer.from(JSON.stringify(value)),
      }));
      requireReadable(keys);
      validateObjects(keys);
      clonedKeys(keys, { ca: "", hasDisks: false });
    },
  },
};
