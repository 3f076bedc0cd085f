// Takes one pod with all kinds of volumes through an update, a container restart, a kubelet restart
// and a node restart. Each volume is mounted twice: as a whole at /whole/NAME, and with a subPath
// at /sub/NAME.
import assert from "node:assert/strict";
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { skipReason } from "@flotilla/cri/testing/runtime.ts";
import { startCsiDriver } from "@flotilla/kubelet/testing";
import { mountsIn } from "@flotilla/process/mount-table.ts";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok } from "../../support/run.ts";
import {
  API_VOLUMES,
  CSI_DRIVER,
  storageObjects,
  valueObjects,
  writableVolumes,
} from "./volumes.ts";

type Runtime = "process" | "docker" | "containerd";
/** The contents of files in the container, by path. */
type Files = Record<string, string>;

const NODE = "worker1";
const IMAGE = "flotilla-test/volumes:1";
const KUBELET_DIRECTORY = "/var/lib/kubelet";
/** The node's directory for the hostPath and local volumes. */
const VOLUMES = "/mnt/volumes";

const API = Object.keys(API_VOLUMES);
const WRITABLE = Object.keys(writableVolumes(""));

const buildFiles = (names: string[], path: (name: string) => string, value: string): Files =>
  Object.fromEntries(names.map((name) => [path(name), value]));

/**
 * A whole volume follows its API object. A subPath keeps what it had when the container started.
 */
const apiFiles = (current: string, atStart: string): Files => ({
  ...buildFiles(API, (name) => `/whole/${name}/value`, current),
  ...buildFiles(API, (name) => `/sub/${name}`, atStart),
});

const writtenFiles = (value: string, names = WRITABLE): Files => ({
  ...buildFiles(names, (name) => `/whole/${name}/dir/value`, value),
  ...buildFiles(names, (name) => `/sub/${name}/value`, value),
});

class VolumePod {
  readonly cluster: TestCluster;
  /** The node's root directory on the host. */
  readonly root: string;
  readonly kubeletRoot: string;
  private readonly runtime: Runtime;

  constructor(runtime: Runtime) {
    this.runtime = runtime;
    // short, because the path of a unix socket is limited
    this.cluster = new TestCluster(`v-${runtime.slice(0, 4)}`);
    this.root = join(this.cluster.stateDir, this.cluster.name, "nodes", NODE);
    this.kubeletRoot = this.root + KUBELET_DIRECTORY;
  }

  /** Image volumes need containerd 2.1, which is newer than that of most distributions. */
  private get hasImageVolumes(): boolean {
    return this.runtime !== "containerd";
  }

  async startCluster(): Promise<void> {
    const size = ["--control-planes", "1", "--workers", "1"];
    await this.cluster.flotilla([
      "up",
      "--runtime",
      this.runtime,
      ...size,
      "--kubelet-flag",
      "max-container-restart-period=1s",
    ]);

    const rootfs = busyboxRootfs();
    try {
      chmodSync(rootfs, 0o755);
      writeFileSync(join(rootfs, "data/value"), "image");
      await ok("sh", [
        "-c",
        `tar -C "$0" -c . | docker import --change 'ENV PATH=/bin' - ${IMAGE}`,
        rootfs,
      ]);
    } finally {
      rmSync(rootfs, { recursive: true });
    }
    if (this.runtime === "docker") return;

    const archive = join(this.cluster.home, "image.tar");
    await ok("docker", ["save", IMAGE, "-o", archive]);
    await this.cluster.flotilla(["image", "load", archive]);
  }

  async create(value: string): Promise<void> {
    for (const name of ["host-path", "local"]) {
      mkdirSync(join(this.root, VOLUMES, name), { recursive: true });
    }

    const image = this.hasImageVolumes
      ? { image: { image: { reference: IMAGE, pullPolicy: "Never" } } }
      : {};
    const volumes = Object.entries({ ...API_VOLUMES, ...writableVolumes(VOLUMES), ...image });
    const volumeMounts = volumes.flatMap(([name]) => [
      { name, mountPath: `/whole/${name}` },
      {
        name,
        mountPath: `/sub/${name}`,
        subPath: API.includes(name) ? "value" : name === "image" ? "data" : "dir",
      },
    ]);

    const command = ["sh", "-c", "trap exit TERM; until test -f /tmp/stop; do sleep 1; done"];
    const spec = {
      terminationGracePeriodSeconds: 2,
      containers: [{ name: "app", image: IMAGE, imagePullPolicy: "Never", command, volumeMounts }],
      volumes: volumes.map(([name, source]) => ({ name, ...source })),
    };
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "app", labels: { value } },
      spec,
    };

    await this.cluster.fastKubectl(
      "wait",
      "--for=create",
      "serviceaccount/default",
      "--timeout=5m",
    );
    await this.apply([...storageObjects(VOLUMES, NODE), ...valueObjects(value), pod]);
    await this.runsAfter(undefined);
  }

  async containerId(): Promise<string | undefined> {
    return (await this.cluster.json("get", "pod", "app")).status.containerStatuses?.[0].containerID;
  }

  /** Waits until another container than the given one runs. */
  async runsAfter(previous: string | undefined): Promise<void> {
    await eventually("a new container runs", async () => {
      const { status } = await this.cluster.json("get", "pod", "app");
      const container = status.containerStatuses?.[0];
      assert.ok(
        container?.state.running && container.containerID !== previous,
        JSON.stringify(container?.state ?? status),
      );
      return true;
    });
  }

  async restartContainer(): Promise<void> {
    const previous = await this.containerId();
    await this.cluster.exec("app", "touch", "/tmp/stop");
    await this.runsAfter(previous);
  }

  /** Changes all API objects, and waits until the container sees this. */
  async update(value: string): Promise<void> {
    await this.apply(valueObjects(value));
    await this.cluster.fastKubectl("label", "pod", "app", `value=${value}`, "--overwrite");
    const expected = buildFiles(API, (name) => `/whole/${name}/value`, value);
    let attempt = 0;
    await eventually("the volumes are updated", async () => {
      // A change of the pod makes the kubelet update its volumes before the next periodic sync.
      await this.cluster.fastKubectl("annotate", "pod", "app", `sync=${attempt++}`, "--overwrite");
      return isDeepStrictEqual(await this.read(Object.keys(expected)), expected);
    });
  }

  /** Writes through each subPath, and checks that the whole volume has the file, too. */
  async write(value: string): Promise<void> {
    await this.sh(
      `set -e; for name in ${WRITABLE.join(" ")}; do printf ${value} > /sub/$name/value; done`,
    );
    await this.expect(writtenFiles(value));
  }

  /** Makes what was written survive a power failure. */
  async sync(): Promise<void> {
    await this.sh(
      `set -e; for name in ${WRITABLE.join(" ")}; do dd if=/dev/null of=/sub/$name/value conv=notrunc,fsync; done`,
    );
  }

  async expect(files: Files): Promise<void> {
    const expected = {
      ...files,
      ...(this.hasImageVolumes
        ? { "/whole/image/data/value": "image", "/sub/image/value": "image" }
        : {}),
    };
    assert.deepEqual(await this.read(Object.keys(expected)), expected);
  }

  private async read(paths: string[]): Promise<Files> {
    const lines = await this.sh(
      `for path in ${paths.join(" ")}; do echo "$path=$(cat $path 2>&1)"; done`,
    );
    return Object.fromEntries(
      lines
        .trim()
        .split("\n")
        .map((line) => line.split("=")),
    );
  }

  /**
   * Runs a script in the container. It is retried, because a kubelet that has just restarted may
   * not serve requests yet.
   */
  private sh(script: string): Promise<string> {
    return eventually("a command runs in the container", async () => {
      const { code, stdout, stderr } = await this.cluster.exec("app", "sh", "-c", script);
      assert.equal(code, 0, stderr);
      return `${stdout}\n`;
    });
  }

  private apply(objects: object[]): Promise<string> {
    return this.cluster.apply(objects.map((object) => JSON.stringify(object)).join("\n---\n"));
  }
}

export function volumeLifecycleSuite(runtime: Runtime): void {
  describe(`volumes with the runtime ${runtime}`, {
    concurrency: 1,
    skip: skipReason("root", "docker", "busybox"),
  }, () => {
    let pod: VolumePod;
    let driver: Awaited<ReturnType<typeof startCsiDriver>> | undefined;

    before(async () => {
      pod = new VolumePod(runtime);
      await pod.startCluster();
      driver = await startCsiDriver(pod.kubeletRoot, CSI_DRIVER, {
        kubeletDirectory: KUBELET_DIRECTORY,
      });
      await pod.create("v1");
    });
    after(async () => {
      await driver?.stop();
      await pod.cluster.destroy();
    });

    test("an update reaches whole volumes, but no subPath", async () => {
      await pod.write("w1");
      await pod.expect(apiFiles("v1", "v1"));
      await pod.update("v2");
      await pod.expect({ ...apiFiles("v2", "v1"), ...writtenFiles("w1") });
    });

    test("a restarted container keeps its data and gets the updated subPaths", async () => {
      await pod.restartContainer();
      await pod.expect({ ...apiFiles("v2", "v2"), ...writtenFiles("w1") });
      await pod.write("w2");
    });

    test("a restarted kubelet leaves the container alone, updates its volumes, and can restart it", async () => {
      const running = await pod.containerId();
      await pod.cluster.flotilla(["restart", `kubelet@${NODE}`]);
      await pod.update("v3");
      await pod.expect({ ...apiFiles("v3", "v2"), ...writtenFiles("w2") });
      assert.equal(await pod.containerId(), running);
      await pod.restartContainer();
      await pod.expect({ ...apiFiles("v3", "v3"), ...writtenFiles("w2") });
      await pod.write("w3");
    });

    test("after a node restart, all data on disk is still there, and updates go on", async () => {
      await pod.update("v4");
      const previous = await pod.containerId();
      await pod.sync();
      await pod.cluster.flotilla(["kill", NODE]);
      // A driver restarts with its node. Its socket was on the file system that has lost power.
      await driver?.stop();
      driver = await startCsiDriver(pod.kubeletRoot, CSI_DRIVER, {
        kubeletDirectory: KUBELET_DIRECTORY,
      });
      await pod.cluster.flotilla(["start", NODE]);
      await pod.runsAfter(previous);
      const onDisk = WRITABLE.filter((name) => name !== "memory");
      await pod.expect({ ...apiFiles("v4", "v4"), ...writtenFiles("w3", onDisk) });
      await pod.write("w4");
      await pod.update("v5");
    });

    test("deleting the pod leaves no mount behind, and keeps the data of persistent volumes", async () => {
      const directory = join(
        pod.kubeletRoot,
        "pods",
        (await pod.cluster.json("get", "pod", "app")).metadata.uid,
      );
      const claim = await pod.cluster.json("get", "pvc", "provisioned");
      const provisioned = (await pod.cluster.json("get", "pv", claim.spec.volumeName)).spec.hostPath
        .path;
      assert.ok(existsSync(directory));
      await pod.cluster.fastKubectl("delete", "pod", "app");
      await eventually("the pod's directory is removed", () => !existsSync(directory));
      assert.deepEqual(mountsIn(directory), []);
      assert.equal(
        await ok("debugfs", ["-R", "cat dir/value", join(pod.root, provisioned, "disk.img")]),
        "w4",
      );
      for (const volume of ["host-path", "local"]) {
        assert.equal(
          readFileSync(join(pod.root, VOLUMES, volume, "dir/value"), "utf8"),
          "w4",
          volume,
        );
      }
    });
  });
}
