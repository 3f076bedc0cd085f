import { type Clock, Queue, type Random } from "@flotilla/base";
import { Gate } from "@flotilla/etcd/virtual/gate.ts";
import { type Simulator, SimulatorClock } from "@flotilla/etcd/virtual/simulator.ts";
import { bytes } from "@flotilla/kubelet/pods/quantity.ts";
import type { Place, PodNetwork } from "../network/pod-network.ts";
import { Folder } from "../shell/files.ts";
import { loadFolder, type SavedFolder, saveFolder } from "../shell/saved-folder.ts";
import { Container } from "./container.ts";
import type { Contents, End, Running, Started } from "./contents.ts";
import { plainly, withTerminal } from "./first-program.ts";
import { ImageStore } from "./registry.ts";

export interface NodePorts {
  readonly simulator: Simulator;
  readonly node: string;
  readonly network: PodNetwork;
  /** Returns the addresses of a full name. */
  lookUp(name: string): readonly string[];
}

const NDOTS = 5;

/** All containers of a machine, with what they have written, its images and the folders of its volumes. */
export class NodeContainers implements Contents {
  readonly images: ImageStore;
  readonly clock: Clock;
  private readonly ports: NodePorts;
  private readonly random: Random;
  private readonly gate: Gate;
  private readonly places = new Map<string, Place>();
  private readonly all = new Map<string, { readonly uid: string; readonly container: Container; readonly typed: Queue<string> }>();
  private readonly folders = new Map<string, Folder>();

  constructor(ports: NodePorts) {
    this.ports = ports;
    this.gate = new Gate(ports.simulator);
    this.clock = new SimulatorClock(this.gate.timeline);
    this.random = ports.simulator.random;
    this.images = new ImageStore(this.clock);
  }

  /** Returns a folder of this machine that stays as long as its owner: a pod's uid, or "" for the machine itself. */
  folder(owner: string, name: string): Folder {
    const key = `${owner} ${name}`;
    const folder = this.folders.get(key) ?? new Folder();
    this.folders.set(key, folder);
    return folder;
  }

  saveVolumes(): SavedFolder {
    return saveFolder(new Folder(this.folders));
  }

  loadVolumes(saved: SavedFolder): void {
    for (const [key, folder] of loadFolder(saved).entries) if (folder instanceof Folder) this.folders.set(key, folder);
  }

  find(id: string): Container | undefined {
    return this.all.get(id)?.container;
  }

  /** What is sent to the input of a container's first program. */
  typed(id: string): Queue<string> | undefined {
    return this.all.get(id)?.typed;
  }

  pause(): void {
    this.gate.pause();
  }

  resume(): void {
    this.gate.resume();
  }

  run({ id, pod, container: spec, address, prepared }: Started, ended: (end: End) => void): Running {
    const { image, variables, volumes, files, hostname, searches } = prepared!;
    const typed = new Queue<string>();
    if (!spec.stdin) typed.end();
    // A command of the pod also replaces the arguments of the image.
    const words = [...(spec.command ?? image.command ?? []), ...(spec.args ?? (spec.command ? [] : (image.args ?? [])))];
    const limit = spec.resources?.limits?.["memory"];
    const container = new Container({
      ...{ clock: this.clock, random: this.random, image, variables, volumes, files, hostname, network: this.ports.network },
      folder: spec.workingDir ?? "/",
      place: this.placeOf(address),
      lookUp: (name) => this.lookUp(name, searches),
      memoryLimit_bytes: limit === undefined ? Number.POSITIVE_INFINITY : bytes(limit),
      first: (one, started) => (spec.tty ? withTerminal(one, words, typed, started) : plainly(one, words, typed, started)),
    });
    this.all.set(id, { uid: pod.metadata.uid!, container, typed });
    void container.run().then(ended);
    return { stop: () => container.stop(), kill: () => container.kill() };
  }

  freed(address: string): void {
    const place = this.places.get(address);
    if (place) this.ports.network.leave(place);
    this.places.delete(address);
  }

  removed(uid: string): void {
    for (const [id, one] of this.all) if (one.uid === uid) this.all.delete(id);
    for (const key of this.folders.keys()) if (key.startsWith(`${uid} `)) this.folders.delete(key);
  }

  private placeOf(address: string): Place {
    const place = this.places.get(address) ?? { address, node: this.ports.node, enter: this.gate.enter };
    this.places.set(address, place);
    this.ports.network.join(place);
    return place;
  }

  /** Tries a name in the domains of resolv.conf first if it has few dots. */
  private lookUp(name: string, searches: readonly string[]): readonly string[] {
    const plain = name.replace(/\.$/, "");
    const more = searches.map((domain) => `${plain}.${domain}`);
    const names = name.endsWith(".") ? [plain] : plain.split(".").length > NDOTS ? [plain, ...more] : [...more, plain];
    for (const each of names) {
      const found = this.ports.lookUp(each);
      if (found.length > 0) return found;
    }
    return [];
  }
}
