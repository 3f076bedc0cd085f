import { type Plugin, reject } from "../plugin.ts";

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
          : reject("node(s) didn't match the requested node name", true),
    };
  },
};
