import { lstatSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type ClusterRecord,
  type Install,
  type Layout,
  listNodes,
  NODE_INSTALL,
  type NodeSpec,
  nodeDirs,
  usesHostDocker,
} from "@flotilla/cluster-spec";
import { registerComponentImages } from "@flotilla/cluster-spec/manifests/index.ts";
import { IMAGE_USES } from "@flotilla/cri/images.ts";
import { ImageStore } from "@flotilla/oci";
import type { ClusterCas } from "@flotilla/pki";
import { removeTree } from "@flotilla/process";
import {
  makeNodeDirectory,
  NodeDisk,
  removeCgroups,
  removeContainers,
  unmountForRemoval,
} from "@flotilla/supervisor";
import { formatAdminKubeconfig, loadCas } from "../certificates/index.ts";
import type { RegistryAccess } from "../config/index.ts";
import type { Permit } from "../gate/index.ts";
import { kubeletFiles, type NodeContext, nodeContainerLabels } from "./components.ts";
import { ensureMirrorToken, writeContainerdFiles } from "./containerd.ts";
import { writeDockerCertificates } from "./docker-engine.ts";
import type { Driver } from "./driver.ts";
import { writeKubeadmFiles } from "./kubeadm.ts";
import { NodeHandle, type NodeHandleDeps } from "./node-handle.ts";
import { type PrepareResult, prepareNode } from "./prepare.ts";
import { nodeCgroup } from "./resources.ts";
import { createMountSources } from "./root-file-system.ts";
import { writeShellTools } from "./shell.ts";
import { writeSystemFiles } from "./system-files.ts";

/**
 * A node's system and its identity in Kubernetes, which a removed container loses. The paths are
 * relative to the node's directory.
 */
const SYSTEM_DIRECTORIES = [
  ...["bin", "etc", "lib", "lib64", "run", "sbin", "usr"],
  ...["cni", "containerd", "cri", "kubelet"].map((name) => `var/lib/${name}`),
  ...["containers", "pods"].map((name) => `var/log/${name}`),
];

export interface ProvisionerDeps extends NodeHandleDeps {
  driver: Driver;
  install: Install;
  cniBinDir: string;
  registries: RegistryAccess;
}

/** Provisions a cluster's nodes: their files and their processes. */
export class NodeProvisioner {
  private readonly layout: Layout;
  private readonly cluster: ClusterRecord;
  private readonly deps: ProvisionerDeps;

  /** @param cluster has the current spec and status, which a later `flotilla up` may change */
  constructor(layout: Layout, cluster: ClusterRecord, deps: ProvisionerDeps) {
    this.layout = layout;
    this.cluster = cluster;
    this.deps = deps;
  }

  cas(): ClusterCas {
    return loadCas(this.layout, this.env());
  }

  /** Writes the component images, which all nodes share. */
  async prepareAll(): Promise<void> {
    const { run, logs, images } = this.layout;
    for (const dir of [run, logs, images]) mkdirSync(dir, { recursive: true });
    await registerComponentImages(images, NODE_INSTALL, this.cluster.spec);
  }

  /**
   * Writes a node's certificates and manifests according to the current spec.
   * @param restore whether to rewrite manifests that the user has removed
   */
  prepare(name: string, restore: boolean): PrepareResult {
    const spec = this.cluster.spec;
    const layout = this.layout.node(name);
    if (spec.runtime === "containerd") {
      writeContainerdFiles(
        layout,
        this.deps.cniBinDir,
        spec.network,
        ensureMirrorToken(this.layout, this.deps.random),
      );
    }

    const context = this.context(name);
    writeSystemFiles(context, this.deps.random);
    this.prepareTools(name);
    createMountSources(context);
    // The node's runtime can't write to the image store.
    new ImageStore(this.layout.imageStore, this.deps.clock).addReader(
      join(layout.cri, IMAGE_USES),
      this.layout.state,
    );

    if (spec.blank) {
      for (const dir of nodeDirs(layout)) makeNodeDirectory(layout.root, dir);
      return { kept: [], written: [] };
    }

    const cloudToken = spec.cloud ? readFileSync(join(this.layout.cloud, "token"), "utf8") : "";
    return prepareNode({
      spec,
      node: this.find(name),
      layout,
      cas: this.cas(),
      env: this.env(),
      kubeletFiles: kubeletFiles(context),
      restore,
      cloudToken,
    });
  }

  /** Writes a node's tools. They aren't on its disk, so it may be off. */
  prepareTools(name: string): void {
    const context = this.context(name);
    const { spec, node } = context;
    writeShellTools(context, () =>
      formatAdminKubeconfig({ spec, node, cas: this.cas(), env: this.env() }),
    );
    writeKubeadmFiles(context);
    if (spec.dockerInNodes) writeDockerCertificates(context);
  }

  create(name: string): NodeHandle {
    return new NodeHandle(this.context(name), this.deps);
  }

  /**
   * Deletes a node's files. A node in a container only loses its system, and keeps its volumes and
   * other data. Its processes must have exited.
   */
  async erase(name: string, permit: Permit): Promise<void> {
    permit.require({ kind: "node", node: name });
    const { clock, log } = this.deps;
    const paths = this.layout.node(name);
    await this.removeContainers(name);
    await unmountForRemoval(paths.root, log);
    await removeCgroups(clock, nodeCgroup(this.layout, this.find(name)));
    await new NodeDisk(this.layout.nodeDisk(name), paths.root, log).remove();
    if (this.deps.driver.capabilities.managesNodes) return removeTree(paths.root);

    // Containers are also removed by `docker compose down` and `docker system prune`, which users
    // expect to spare their data.
    for (const directory of SYSTEM_DIRECTORIES) {
      if (hasOnlyDirectories(paths.root, dirname(directory))) {
        await removeTree(join(paths.root, directory));
      }
    }
  }

  /** Removes the containers of a node's pods from the host's Docker engine. */
  async removeContainers(name: string): Promise<void> {
    if (usesHostDocker(this.cluster.spec)) {
      await removeContainers(this.deps, nodeContainerLabels(this.context(name)));
    }
  }

  private env() {
    return { nowMs: this.deps.clock.now(), random: this.deps.random };
  }

  /**
   * Returns a node's spec.
   * @throws Error that lists the nodes, if there is no such node
   */
  find(name: string): NodeSpec {
    const all = listNodes(this.cluster.spec);
    const found = all.find((node) => node.name === name);
    if (!found) {
      throw new Error(
        `there is no node "${name}"; the cluster has ${all.map((node) => node.name).join(", ")}`,
      );
    }
    return found;
  }

  private context(name: string): NodeContext {
    const provisioner = this;
    const { install, cniBinDir, registries, driver } = this.deps;
    return {
      layout: this.layout,
      install,
      cniBinDir,
      registries,
      driver,
      get spec() {
        return provisioner.cluster.spec;
      },
      get status() {
        return provisioner.cluster.status;
      },
      get node() {
        return provisioner.find(name);
      },
    };
  }
}

/** Returns whether a relative path exists below `root`, and leads through no symlink. */
function hasOnlyDirectories(root: string, path: string): boolean {
  const isDirectory = lstatSync(join(root, path), { throwIfNoEntry: false })?.isDirectory();
  return isDirectory === true && (path === "." || hasOnlyDirectories(root, dirname(path)));
}
