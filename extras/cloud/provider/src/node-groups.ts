import { type Clock, type Logger, sleep } from "@flotilla/base";
import { CloudError, type Instance, type NodeGroup } from "@flotilla/cloud-api";
import type { Instances } from "./instances.ts";
import type { RecordStore } from "./records.ts";

export type GroupConfig = Omit<NodeGroup, "target">;

const RETRY_MS = 10_000;

/**
 * Parses "pool=0:5:small": name, minimum size, maximum size and instance type.
 * @throws Error if the text has another form, or the minimum exceeds the maximum
 */
export function parseGroup(text: string): GroupConfig {
  const match = /^([a-z][a-z0-9]{0,5})=(\d+):(\d+)(?::([a-z]+))?$/.exec(text);
  const min = Number(match?.[2]);
  const max = Number(match?.[3]);
  if (!match?.[1] || min > max) {
    throw new Error(
      `"${text}" is not a node group such as pool=0:5:small, with a name of up to 6 letters and digits`,
    );
  }
  return { id: match[1], min, max, type: match[4] ?? "small" };
}

/** The cloud's node groups. A loop creates instances until each group reaches its target size. */
export class NodeGroups {
  private readonly groups: readonly GroupConfig[];
  private readonly deps: { instances: Instances; store: RecordStore; clock: Clock; log: Logger };
  private readonly stopped = new AbortController();
  private filling: Promise<void> | undefined;
  /** The error of the last failed instance creation, by group. */
  readonly failures = new Map<string, string>();

  constructor(groups: readonly GroupConfig[], deps: NodeGroups["deps"]) {
    this.groups = groups;
    this.deps = deps;
  }

  list(): NodeGroup[] {
    const { targets } = this.deps.store.records;
    return this.groups.map((group) => ({ ...group, target: targets[group.id] ?? group.min }));
  }

  find(id: string): NodeGroup {
    const found = this.list().find((group) => group.id === id);
    if (!found) throw new CloudError("NotFound", `there is no node group "${id}"`);
    return found;
  }

  async members(id: string): Promise<Instance[]> {
    return (await this.deps.instances.list()).filter(({ group }) => group === id);
  }

  /** Sets a group's target size. It never deletes instances. */
  async setTarget(id: string, target: number): Promise<NodeGroup> {
    const { min, max } = this.find(id);
    if (!Number.isInteger(target) || target < min || target > max) {
      throw new CloudError(
        "BadRequest",
        `the node group ${id} can have ${min} to ${max} instances, and not ${target}`,
      );
    }
    const members = await this.members(id);
    if (target < members.length) {
      throw new CloudError(
        "Conflict",
        `${id} has ${members.length} instances. Delete those that aren't needed any more`,
      );
    }
    this.save(id, target);
    this.fill();
    return this.find(id);
  }

  /** Deletes instances of a group and decrements its target size. */
  async removeMembers(id: string, instances: readonly string[]): Promise<void> {
    const { min, target } = this.find(id);
    const members = await this.members(id);
    const toDelete = instances.map((one) => {
      const member = members.find((each) => each.id === one);
      if (!member) {
        throw new CloudError("BadRequest", `"${one}" is not an instance of the node group ${id}`);
      }
      return member;
    });
    if (target - toDelete.length < min) {
      throw new CloudError("Conflict", `the node group ${id} needs at least ${min} instances`);
    }
    for (const member of toDelete) {
      this.save(id, this.find(id).target - 1);
      await this.deps.instances.remove(member.id);
    }
  }

  /** Starts creating the missing instances, unless that is already in progress. */
  fill(): void {
    this.filling ??= this.run().finally(() => {
      this.filling = undefined;
    });
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await this.filling;
  }

  private save(id: string, target: number): void {
    this.deps.store.records.targets[id] = target;
    this.deps.store.save();
  }

  private async run(): Promise<void> {
    const { clock, instances, log } = this.deps;
    while (!this.stopped.signal.aborted) {
      let missing = 0;
      let failed = false;
      for (const { id, type, target } of this.list()) {
        try {
          const deficit = target - (await this.members(id)).length;
          if (deficit <= 0) continue;
          missing += deficit;
          await instances.create({ type }, id);
          this.failures.delete(id);
        } catch (error) {
          failed = true;
          this.failures.set(id, (error as Error).message);
          log.warn("failed to create an instance for a node group", { group: id, error });
        }
      }
      if (failed) {
        await sleep(clock, RETRY_MS, this.stopped.signal);
      } else if (missing === 0) {
        return;
      }
    }
  }
}
