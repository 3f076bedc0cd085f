import { parseCidr } from "@flotilla/base";
import { CloudError, type Route } from "@flotilla/cloud-api";
import type { Instances } from "./instances.ts";
import type { RecordStore } from "./records.ts";

interface Ports {
  instances: Pick<Instances, "find" | "list">;
  store: RecordStore;
  /** Makes the network's routing table have exactly these routes, by range, each with the address of an instance. */
  apply(routes: ReadonlyMap<string, string>): Promise<void>;
}

/** The routing table of the cloud's network: it leads packets for a range of pods to the instance on which they run. */
export class Routes {
  private readonly ports: Ports;

  constructor(ports: Ports) {
    this.ports = ports;
  }

  list = (): Route[] => Object.values(this.ports.store.records.routes);

  async create({ instance, destination }: Pick<Route, "instance" | "destination">): Promise<Route> {
    if (!parseCidr(destination ?? "")) throw new CloudError("BadRequest", `"${destination}" is no range of addresses`);
    const { id: owner } = await this.ports.instances.find(instance);
    const other = this.list().find((route) => route.destination === destination && route.instance !== owner);
    if (other) throw new CloudError("Conflict", `${destination} leads to ${other.instance} already`);
    const id = `${owner}-${destination.replace(/[/:]/g, "-")}`;
    const route = { id, instance: owner, destination };
    this.ports.store.records.routes[id] = route;
    this.ports.store.save();
    await this.apply();
    return route;
  }

  async remove(id: string): Promise<void> {
    if (!this.ports.store.records.routes[id]) throw new CloudError("NotFound", `there is no route "${id}"`);
    delete this.ports.store.records.routes[id];
    this.ports.store.save();
    await this.apply();
  }

  /** Must be called when instances may have gone. */
  async apply(): Promise<void> {
    const addresses = new Map((await this.ports.instances.list()).map(({ id, addresses }) => [id, addresses]));
    const isSame = (range: string) => (address: string) => address.includes(":") === range.includes(":");
    await this.ports.apply(
      new Map(
        this.list().flatMap(({ destination, instance }) => {
          const via = addresses.get(instance)?.find(isSame(destination));
          return via ? [[destination, via] as const] : [];
        }),
      ),
    );
  }
}
