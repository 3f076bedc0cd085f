import { CloudError, type Instance, type ResourceName } from "@flotilla/cloud-api";
import type { Cloud } from "../context.ts";

export const instance = (name: string, more: Partial<Instance> = {}): Instance => ({
  id: `i-${name}`,
  name,
  type: "small",
  region: "eu-1",
  zone: "eu-1a",
  state: "running",
  addresses: ["10.0.0.1"],
  group: "",
  ...more,
});

/** An in-memory cloud without validation. */
export class FakeCloud implements Cloud {
  readonly objects: Record<ResourceName, any[]> = {
    zones: [],
    instances: [],
    "node-groups": [],
    "load-balancers": [],
    routes: [],
    volumes: [],
    faults: [],
  };
  /** The number of upcoming requests to reject. */
  refuse = 0;

  list = async (resource: ResourceName): Promise<any[]> =>
    this.handle(() => [...this.objects[resource]]);
  find = async (resource: ResourceName, id: string): Promise<any> =>
    this.handle(() => this.objects[resource].find((one) => one.id === id));
  create = async (resource: ResourceName, spec: any): Promise<any> =>
    this.handle(() => {
      // As in the cloud provider, creating a volume is idempotent.
      const same =
        resource === "volumes" && this.objects.volumes.find(({ name }) => name === spec.name);
      if (same) return same;
      const created = { id: `${resource}-${JSON.stringify(spec)}`, ...spec };
      this.objects[resource].push(created);
      return created;
    });
  put = async (resource: ResourceName, id: string, spec: any): Promise<any> =>
    this.handle(() => {
      const created = { ...spec, id, addresses: ["172.30.0.200"] };
      this.objects[resource] = [...this.objects[resource].filter((one) => one.id !== id), created];
      return created;
    });
  delete = async (resource: ResourceName, id: string): Promise<void> =>
    this.handle(() => {
      this.objects[resource] = this.objects[resource].filter((one) => one.id !== id);
    });
  act = async (
    resource: ResourceName,
    id: string,
    _action: string,
    _body: object = {},
  ): Promise<any> => this.find(resource, id);

  private handle<T>(operation: () => T): T {
    if (this.refuse > 0) {
      this.refuse -= 1;
      throw new CloudError("Throttled", "Rate exceeded");
    }
    return operation();
  }
}
