import { controlHandlers } from "@flotilla/control";
import { bind, Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { SimProcess } from "../../virtual/process.ts";
import type { Playground } from "../playground.ts";
import { controlBackend } from "./backend.ts";

const URL = "http://flotillad";
const channels = new WeakMap<Playground, Channel>();

/** Returns a channel to the control server that replaces flotillad in this cluster. */
export function connectControl(playground: Playground): Channel {
  const known = channels.get(playground);
  if (known) return known;
  const { simulator, cluster } = playground;
  const process = new SimProcess({
    simulator,
    network: cluster.network,
    name: "flotillad",
    url: URL,
    ended() {},
  });
  process.listen([bind(ControlService, controlHandlers(controlBackend(playground)))]);
  const channel = new Channel(URL, { clock: process.clock, dial: process.dial });
  channels.set(playground, channel);
  return channel;
}
