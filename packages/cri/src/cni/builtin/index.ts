import type { BuiltinPlugin, CniResult, PluginConf } from "../types.ts";
import { bridgePlugin, bridgeSupports } from "./bridge.ts";
import { portmapPlugin, portmapSupports } from "./portmap.ts";

/** The built-in CNI plugins. `loopback` is a no-op, because crun and Docker bring `lo` up. */
export const builtinPlugins: Record<string, BuiltinPlugin> = {
  bridge: { supports: bridgeSupports, run: bridgePlugin },
  portmap: { supports: portmapSupports, run: portmapPlugin },
  loopback: {
    supports: () => true,
    run: async (command, conf: PluginConf) =>
      command === "ADD" ? ((conf["prevResult"] as CniResult) ?? {}) : undefined,
  },
};
