import { indentJson, jsonText } from "@flotilla/api";
import { GIT_VERSION, KUBERNETES_MAJOR, KUBERNETES_MINOR } from "@flotilla/base";
import { command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { bool, text } from "../flags/flag.ts";
import { yamlText } from "../print/yaml.ts";

interface Version {
  readonly major: string;
  readonly minor: string;
  readonly gitVersion: string;
}

const CLIENT: Version = {
  major: KUBERNETES_MAJOR,
  minor: KUBERNETES_MINOR,
  gitVersion: GIT_VERSION,
};
/** The supported minor version skew. */
const MAX_SKEW = 1;

export const version = command({
  name: "version",
  summary: "Print the client and server versions",
  usage: "",
  flags: {
    client: bool("Only print the client version."),
    output: text("json or yaml.", "o"),
  },
  async run({ args, flags, server, print, printErr }) {
    if (args.length > 0) throw new CommandError(`extra arguments: [${args.join(" ")}]`);
    if (!["", "json", "yaml"].includes(flags.output)) {
      throw new CommandError("--output must be 'yaml' or 'json'");
    }
    const other = flags.client ? undefined : await server.request<Version>("/version");
    const all = { clientVersion: CLIENT, ...(other && { serverVersion: other }) };
    if (flags.output === "json") {
      print(`${indentJson(jsonText(all))}\n`);
    } else if (flags.output === "yaml") {
      print(`${yamlText(all)}\n`);
    } else {
      print(
        `Client Version: ${CLIENT.gitVersion}\n${other ? `Server Version: ${other.gitVersion}\n` : ""}`,
      );
    }
    if (!other || Math.abs(Number.parseInt(other.minor, 10) - Number(CLIENT.minor)) <= MAX_SKEW) {
      return;
    }
    const difference = `client (${CLIENT.major}.${CLIENT.minor}) and server (${other.major}.${other.minor})`;
    printErr(
      `Warning: version difference between ${difference} exceeds the supported minor version skew of +/-${MAX_SKEW}\n`,
    );
  },
});
