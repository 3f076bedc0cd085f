import type { Random } from "@flotilla/base";
import { CloudError, type NewVolume, type Volume } from "@flotilla/cloud-api";
import type { Faults } from "./faults.ts";
import type { Instances } from "./instances.ts";
import type { RecordStore } from "./records.ts";

/** The storage backend of volumes. */
export interface Disks {
  create(volume: string): Promise<void>;
  /** Deletes the volume's data. */
  remove(volume: string): Promise<void>;
  /** Creates the volume's device on a node. */
  plug(volume: string, nodeName: string): Promise<void>;
  unplug(volume: string, nodeName: string): Promise<void>;
}

interface Deps {
  instances: Pick<Instances, "find" | "list">;
  store: RecordStore;
  disks: Disks;
  faults: Pick<Faults, "detachIsStuck">;
  random: Random;
}

const GIB = 2 ** 30;

/** The disks of the cloud. Invariant: a volume is attached to one instance at most. */
export class Volumes {
  private readonly deps: Deps;
  private readonly defaultZone: string;

  constructor(deps: Deps, defaultZone: string) {
    this.deps = deps;
    this.defaultZone = defaultZone;
  }

  list = (): Volume[] => Object.values(this.deps.store.records.volumes);

  find(id: string): Volume {
    const volume = this.list().find((each) => each.id === id);
    if (!volume) throw new CloudError("NotFound", `there is no volume "${id}"`);
    return volume;
  }

  /** Creates a volume. Idempotent: an existing volume with this name is returned. */
  async create({ name, sizeBytes, zone = this.defaultZone }: NewVolume): Promise<Volume> {
    if (!name) throw new CloudError("BadRequest", "a volume needs a name");
    if (!(sizeBytes > 0)) throw new CloudError("BadRequest", "size_bytes must be greater than 0");
    const same = this.list().find((volume) => volume.name === name);
    if (same && (same.sizeBytes < sizeBytes || same.zone !== zone)) {
      throw new CloudError(
        "Conflict",
        `there is a volume "${name}" of ${same.sizeBytes} bytes in ${same.zone}`,
      );
    }
    if (same) return same;
    const id = `vol-${Buffer.from(this.deps.random.bytes(4)).toString("hex")}`;
    await this.deps.disks.create(id);
    return this.save({
      id,
      name,
      sizeBytes: Math.ceil(sizeBytes / GIB) * GIB,
      zone,
      state: "available",
      instance: "",
    });
  }

  async remove(id: string): Promise<void> {
    const volume = this.find(id);
    if (volume.state !== "available") {
      throw new CloudError("Conflict", `the volume ${id} is ${volume.state} (${volume.instance})`);
    }
    delete this.deps.store.records.volumes[id];
    this.deps.store.save();
    await this.deps.disks.remove(id);
  }

  async attach(id: string, to: string): Promise<Volume> {
    const instance = await this.deps.instances.find(to);
    const volume = this.find(id);
    const isAlreadyAttached = volume.state === "attached" && volume.instance === instance.id;
    if (volume.state !== "available" && !isAlreadyAttached) {
      throw new CloudError(
        "Conflict",
        `the volume ${id} is ${volume.state === "attached" ? "attached to" : "detaching from"} ${volume.instance}`,
      );
    }
    if (volume.zone !== instance.zone) {
      throw new CloudError(
        "BadRequest",
        `the volume ${id} is in the zone ${volume.zone}, and the instance ${instance.id} in ${instance.zone}`,
      );
    }
    // A retry also completes an attach that failed halfway.
    const attached = isAlreadyAttached
      ? volume
      : this.save({ ...volume, state: "attached", instance: instance.id });
    await this.deps.disks.plug(id, instance.name);
    return attached;
  }

  /** Starts detaching a volume. It is "detaching" until its device is removed. */
  async detach(id: string): Promise<Volume> {
    const volume = this.find(id);
    if (volume.state === "available") return volume;
    this.save({ ...volume, state: "detaching" });
    await this.finishDetaching();
    return this.find(id);
  }

  /** Finishes detaching volumes, including those whose instance was deleted. */
  async finishDetaching(): Promise<void> {
    const instances = await this.deps.instances.list();
    for (const volume of this.list()) {
      if (volume.state === "available") continue;
      const owner = instances.find(({ id }) => id === volume.instance);
      if (owner && (volume.state === "attached" || this.deps.faults.detachIsStuck(volume.id))) {
        continue;
      }
      if (owner) await this.deps.disks.unplug(volume.id, owner.name);
      this.save({ ...volume, state: "available", instance: "" });
    }
  }

  private save(volume: Volume): Volume {
    this.deps.store.records.volumes[volume.id] = volume;
    this.deps.store.save();
    return volume;
  }
}
