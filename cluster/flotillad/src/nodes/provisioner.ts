import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Layout } from "@flotilla/cluster-spec";
import { type ClusterSpec, foldersOf, type Install, type MachineSpec, machinesOf } from "@flotilla/cluster-spec";
import { registerComponentImages } from "@flotilla/cluster-spec/manifests/index.ts";
import type { ClusterAuthorities } from "@flotilla/pki";
import { removeTree, replaceFile } from "@flotilla/process";
import { CLUSTER_WEIGHT, MACHINE_WEIGHT, removeCgroups, unmountForRemoval, weighCgroup } from "@flotilla/supervisor";
import { loadAuthorities } from "../certificates/index.ts";
import type { RegistryAccess } from "../config/index.ts";
import { containerdCgroup, type MachineFacts, machineLabels } from "./components.ts";
import { removeContainerdTraces, writeContainerdFiles } from "./containerd.ts";
import { removeContainers } from "./docker.ts";
import type { MachineHosts } from "./driver.ts";
import { Machine, type MachinePorts } from "./machine.ts";
import { type Prepared, prepareMachine } from "./prepare.ts";
import { machineResolvConf } from "./resolv-conf.ts";

export interface MakerPorts extends MachinePorts {
  hosts: MachineHosts;
  install: Install;
  cniBinDir: string;
  registries: RegistryAccess;
}

/** Makes the machines of a cluster: their files, and the processes that run on them. */
export class MachineMaker {
  private readonly layout: Layout;
  private readonly spec: () => ClusterSpec;
  private readonly ports: MakerPorts;

  /** @param spec returns the current spec, which a later `flotilla up` may change */
  constructor(layout: Layout, spec: () => ClusterSpec, ports: MakerPorts) {
    this.layout = layout;
    this.spec = spec;
    this.ports = ports;
  }

  authorities(): ClusterAuthorities {
    return loadAuthorities(this.layout, this.env());
  }

  /** Writes what all machines read: the programs of the components, and where names are looked up. */
  async prepareAll(): Promise<void> {
    const { run, logs, images, resolvConf, cgroup } = this.layout;
    for (const folder of [run, logs, images]) mkdirSync(folder, { recursive: true });
    weighCgroup(cgroup, CLUSTER_WEIGHT);
    replaceFile(resolvConf, machineResolvConf(this.spec().loadBalancer));
    await registerComponentImages(images, this.ports.install, this.spec());
  }

  /**
   * Writes a machine's certificates and manifests according to the current spec.
   * @param restore whether to write a manifest again that a user has removed
   */
  prepare(name: string, restore: boolean): Prepared {
    const { install, cniBinDir } = this.ports;
    const spec = this.spec();
    const layout = this.layout.machine(name);
    if (spec.runtime === "containerd") {
      writeContainerdFiles(layout, install, cniBinDir, spec.network);
      weighCgroup(containerdCgroup(this.layout, name), MACHINE_WEIGHT);
    }
    const [authorities, env] = [this.authorities(), this.env()];
    const cloudToken = spec.cloud ? readFileSync(join(this.layout.cloud, "token"), "utf8") : "";
    return prepareMachine({
      spec,
      machine: this.find(name),
      layout,
      installFolders: foldersOf(install),
      authorities,
      env,
      restore,
      cloudToken,
    });
  }

  make(name: string): Machine {
    return new Machine(this.facts(name), this.ports);
  }

  /** Removes what a machine has left behind, after its processes were ended. */
  async erase(name: string): Promise<void> {
    const { clock, log } = this.ports;
    const folder = this.layout.machine(name);
    await this.removeContainers(name);
    await unmountForRemoval(folder.root, log);
    removeContainerdTraces(folder);
    await removeCgroups(clock, containerdCgroup(this.layout, name));
    await removeTree(folder.root);
  }

  /** Removes the Docker containers of a machine's pods. */
  async removeContainers(name: string): Promise<void> {
    if (this.spec().runtime === "docker") await removeContainers(this.ports, machineLabels(this.facts(name)));
  }

  private env() {
    return { now_ms: this.ports.clock.now(), random: this.ports.random };
  }

  /** Returns the machine with this name. @throws Error that lists the machines, if there is none */
  find(name: string): MachineSpec {
    const all = machinesOf(this.spec());
    const found = all.find((machine) => machine.name === name);
    if (!found) throw new Error(`there is no node "${name}"; the cluster has ${all.map((machine) => machine.name).join(", ")}`);
    return found;
  }

  private facts(name: string): MachineFacts {
    const maker = this;
    const { install, cniBinDir, registries, hosts } = this.ports;
    return {
      ...{ layout: this.layout, install, cniBinDir, registries, hosts },
      get spec() {
        return maker.spec();
      },
      get machine() {
        return maker.find(name);
      },
    };
  }
}
