import { parseCidr } from "@flotilla/base";
import { CloudError, type Route } from "@flotilla/cloud-api";
import type { Instances } from "./instances.ts";
import type { RecordStore } from "./records.ts";

interface Deps {
  instances: Pick<Instances, "find" | "list">;
  store: RecordStore;
  /** Replaces the routing table with these routes, from CIDR to instance address. */
  apply(routes: ReadonlyMap<string, string>): Promise<void>;
}

/** The cloud's routing table, which routes each pod CIDR to its instance. */
export class Routes {
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  list = (): Route[] => Object.values(this.deps.store.records.routes);

  async create({ instance, destination }: Pick<Route, "instance" | "destination">): Promise<Route> {
    if (!parseCidr(destination ?? "")) {
      throw new CloudError("BadRequest", `"${destination}" is not a valid CIDR`);
    }
    const { id: owner } = await this.deps.instances.find(instance);
    const other = this.list().find(
      (route) => route.destination === destination && route.instance !== owner,
    );
    if (other) {
      throw new CloudError("Conflict", `${destination} is already routed to ${other.instance}`);
    }
    const id = `${owner}-${destination.replace(/[/:]/g, "-")}`;
    const route = { id, instance: owner, destination };
    this.deps.store.records.routes[id] = route;
    this.deps.store.save();
    await this.apply();
    return route;
  }

  async remove(id: string): Promise<void> {
    if (!this.deps.store.records.routes[id]) {
      throw new CloudError("NotFound", `there is no route "${id}"`);
    }
    delete this.deps.store.records.routes[id];
    this.deps.store.save();
    await this.apply();
  }

  /** Applies the routes whose instances exist. Call it when instances may have been deleted. */
  async apply(): Promise<void> {
    const addresses = new Map(
      (await this.deps.instances.list()).map(({ id, addresses }) => [id, addresses]),
    );
    const isSame = (cidr: string) => (address: string) =>
      address.includes(":") === cidr.includes(":");
    const nextHops = new Map<string, string>();
    for (const { destination, instance } of this.list()) {
      const via = addresses.get(instance)?.find(isSame(destination));
      if (via) nextHops.set(destination, via);
    }
    await this.deps.apply(nextHops);
  }
}
