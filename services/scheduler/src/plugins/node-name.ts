import { type Plugin, rejectUnresolvable } from "../plugin.ts";

export const nodeName: Plugin = {
  name: "NodeName",
  retryOn: ["node-added"],
  begin({ pod }) {
    const requested = pod.spec.nodeName;
    if (!requested) return {};
    return {
      filter: ({ name }) =>
        name === requested
          ? undefined
          : rejectUnresolvable("node(s) didn't match the requested node name"),
    };
  },
};
