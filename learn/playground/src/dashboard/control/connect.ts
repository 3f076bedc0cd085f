import { controlHandlers } from "@flotilla/control";
import { bind, Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { SimProcess } from "../../virtual/process.ts";
import type { Site } from "../site.ts";
import { controlBackend } from "./backend.ts";

const URL = "http://flotillad";
const channels = new WeakMap<Site, Channel>();

/** Returns a channel to the control server that replaces flotillad in this cluster. */
export function controlOf(site: Site): Channel {
  const known = channels.get(site);
  if (known) return known;
  const { simulator, cluster } = site;
  const process = new SimProcess({ simulator, network: cluster.network, name: "flotillad", url: URL, ended() {} });
  process.listen([bind(ControlService, controlHandlers(controlBackend(site)))]);
  const channel = new Channel(URL, { clock: process.clock, dial: process.dial });
  channels.set(site, channel);
  return channel;
}
