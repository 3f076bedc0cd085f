import type { Random } from "@flotilla/base";
import { createAdmission } from "../../admission/admission.ts";
import type { AdmissionPlugin } from "../../admission/plugin.ts";
import { resourceQuota } from "../../admission/quota/resource-quota.ts";
import { numberRecords } from "../../network/allocation-records.ts";
import { Allocator } from "../../network/allocator.ts";
import { ServiceAddresses } from "../../network/service-addresses.ts";
import { serviceHook } from "../../network/service-hook.ts";
import { cachedObject } from "../../storage/cached.ts";
import { resourcePrefix } from "../../storage/keys.ts";
import { apiFixture } from "./api.ts";

export interface ServicesOptions {
  random: Random;
  /** What the ResourceQuota `a` of the namespace `ns` allows. */
  hard: Record<string, string>;
  cidr: string;
  ports: { first: number; last: number; reserved: number };
  /** Plugins that run before and after ResourceQuota. */
  before?: readonly AdmissionPlugin[];
  after?: readonly AdmissionPlugin[];
}

/** A server whose Services get addresses, node ports and quota. */
export function servicesFixture({
  random,
  hard,
  cidr,
  ports,
  before = [],
  after = [],
}: ServicesOptions) {
  const api = apiFixture();
  const { ctx, store } = api;
  store.seed("servicecidrs", { metadata: { name: "kubernetes" }, spec: { cidrs: [cidr] } });
  const used = Object.fromEntries(Object.keys(hard).map((each) => [each, "0"]));
  store.seed("resourcequotas", {
    metadata: { name: "a", namespace: "ns" },
    spec: { hard },
    status: { hard, used },
  });

  const nodePorts = new Allocator(ctx.store, random, numberRecords("node-ports"), ports);
  const hook = serviceHook({
    families: ["IPv4"],
    addresses: new ServiceAddresses({ ...ctx, random }),
    ports: nodePorts,
  });
  Object.assign(ctx, {
    admission: createAdmission([...before, resourceQuota(ctx), ...after]),
    hooks: new Map([["services", hook]]),
  });

  const recorded = (resource: string, pool = "") =>
    Array.from(
      store.cache(resource).scan(resourcePrefix(resource, pool)),
      ({ name }) => name,
    ).sort();

  /** Everything that is reserved for Services at the moment. */
  const reserved = () => ({
    ports: recorded("allocations", "node-ports"),
    addresses: recorded("ipaddresses"),
    quota: cachedObject(store, "resourcequotas", "ns", "a")!.status!.used!,
  });
  return { ...api, reserved };
}
