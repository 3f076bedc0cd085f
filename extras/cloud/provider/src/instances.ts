import { type Logger, type Random, randomName } from "@flotilla/base";
import { CloudError, type Instance, type NewInstance, type Zone } from "@flotilla/cloud-api";
import type { Hypervisor, VirtualMachine } from "./hypervisor.ts";
import { INSTANCE_TYPES } from "./instance-types.ts";
import type { InstanceRecord, RecordStore } from "./records.ts";
import { adopt, emptiestZone } from "./zones.ts";

export interface InstanceDeps {
  hypervisor: Hypervisor;
  store: RecordStore;
  random: Random;
  log: Logger;
}

/** Matches a valid node name, which has at most 12 characters. */
const NAME = /^[a-z]([-a-z0-9]{0,10}[a-z0-9])?$/;

/** The virtual machines of the cloud. */
export class Instances {
  private readonly deps: InstanceDeps;
  private readonly zones: readonly Zone[];
  /** Instances being created, which flotillad may not list yet. */
  private readonly creating = new Set<string>();

  constructor(deps: InstanceDeps, zones: readonly Zone[]) {
    this.deps = deps;
    this.zones = zones;
  }

  async list(): Promise<Instance[]> {
    const { hypervisor, store } = this.deps;
    const existing = await hypervisor.list();
    const { instances } = store.records;
    const waiting = [...this.creating].filter((name) => !existing.some((vm) => vm.name === name));
    const pending = waiting.map(
      (name): VirtualMachine => ({
        name,
        isControlPlane: false,
        isOn: false,
        addresses: [],
        labels: {},
      }),
    );
    const adopted = adopt(instances, [...existing, ...pending], this.zones, () => this.newId());
    if (adopted) {
      store.records.instances = adopted;
      store.save();
    }
    return existing.map((vm) => this.describe(vm, store.records.instances[vm.name]!));
  }

  /** Creates an instance and resolves when it is powered on. */
  async create({ name, zone, type = "host" }: NewInstance, group = ""): Promise<Instance> {
    const { hypervisor, store, random } = this.deps;
    const capacity = INSTANCE_TYPES[type];
    if (!capacity) {
      throw new CloudError(
        "BadRequest",
        `there is no type "${type}"; there are ${Object.keys(INSTANCE_TYPES).join(", ")}`,
      );
    }
    if (zone !== undefined && !this.zones.some(({ id }) => id === zone)) {
      throw new CloudError(
        "BadRequest",
        `there is no zone "${zone}"; there are ${this.zones.map(({ id }) => id).join(", ")}`,
      );
    }

    const others = await this.list();
    const chosen = name ?? `${group || "node"}-${randomName(random, 4)}`;
    if (!NAME.test(chosen)) {
      throw new CloudError(
        "BadRequest",
        `"${chosen}" can't be the name of an instance: it must match ${NAME.source}`,
      );
    }
    if (others.some((other) => other.name === chosen)) {
      throw new CloudError("Conflict", `there is already an instance "${chosen}"`);
    }

    const groupMembers = Object.values(store.records.instances).filter(
      (other) => other.group === group,
    );
    this.creating.add(chosen);
    store.records.instances[chosen] = {
      id: this.newId(),
      zone: zone ?? emptiestZone(this.zones, groupMembers),
      type,
      group,
    };
    store.save();

    try {
      await hypervisor.create(chosen, capacity);
    } finally {
      this.creating.delete(chosen);
    }
    return this.find(chosen);
  }

  /** Deletes an instance and its data, but not its Node object. */
  async remove(id: string): Promise<void> {
    const { name } = await this.find(id);
    const vm = (await this.deps.hypervisor.list()).find((each) => each.name === name);
    if (vm?.isControlPlane) {
      throw new CloudError(
        "Conflict",
        `${name} is a control plane node and runs an etcd member. Stop it instead`,
      );
    }
    await this.deps.hypervisor.remove(name);
    await this.list();
  }

  async stop(id: string): Promise<Instance> {
    await this.deps.hypervisor.stop((await this.find(id)).name);
    return this.find(id);
  }

  async start(id: string): Promise<Instance> {
    const instance = await this.find(id);
    // Waiting until the node is Ready would exceed the client's timeout.
    this.deps.hypervisor
      .start(instance.name)
      .catch((error) =>
        this.deps.log.warn("could not start an instance", { name: instance.name, error }),
      );
    return instance;
  }

  async find(id: string): Promise<Instance> {
    const found = (await this.list()).find(
      (instance) => instance.id === id || instance.name === id,
    );
    if (!found) throw new CloudError("NotFound", `there is no instance "${id}"`);
    return found;
  }

  private newId(): string {
    return `i-${Buffer.from(this.deps.random.bytes(4)).toString("hex")}`;
  }

  private describe(
    { name, addresses, isOn }: VirtualMachine,
    { id, zone, type, group }: InstanceRecord,
  ): Instance {
    const { region } = this.zones.find((each) => each.id === zone) ?? this.zones[0]!;
    return { id, name, type, region, zone, state: isOn ? "running" : "stopped", addresses, group };
  }
}
