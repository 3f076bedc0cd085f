import { ALL_GROUPS, type GroupDiscoveryList } from "@flotilla/client/rest/served-kinds.ts";
import { command } from "../command.ts";
import { usageError } from "../errors.ts";

export const apiVersions = command({
  name: "api-versions",
  summary: "Print the supported API versions on the server",
  usage: "",
  flags: {},
  async run({ args, path, server, print }) {
    if (args.length > 0) throw usageError(path, `unexpected arguments: [${args.join(" ")}]`);
    const names: string[] = [];
    for (const root of ["/api", "/apis"]) {
      const { items } = await server.request<GroupDiscoveryList>(root, { accept: ALL_GROUPS });
      for (const { metadata, versions } of items) {
        for (const { version } of versions) {
          names.push(metadata.name ? `${metadata.name}/${version}` : version);
        }
      }
    }
    for (const name of names.sort()) print(`${name}\n`);
  },
});
