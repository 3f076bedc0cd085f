import { CommandError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { parseLimits } from "../../objects/limits.ts";
import { generator } from "./generator.ts";

export const quota = generator({
  name: "quota",
  aliases: ["resourcequota"],
  summary: "Create a quota for the namespace",
  usage:
    "NAME [--hard=KEY1=VALUE1,KEY2=VALUE2] [--scopes=Scope1,Scope2] [--dry-run=server|client|none]",
  examples: [
    ["kubectl create quota limits --hard=pods=10,requests.cpu=4", "Ten pods and four CPUs"],
  ],
  flags: {
    hard: text("The limits, such as cpu=1,memory=1Gi,pods=10."),
    scopes: text("Which pods count: BestEffort, NotBestEffort, Terminating, NotTerminating …"),
  },
  failure: "quota: ",
  make({ flags }, name) {
    const hard = parseLimits(flags.hard);
    const scopes = flags.scopes === "" ? [] : flags.scopes.split(",");
    if (scopes.includes("")) throw new CommandError('invalid resource quota scope ""');
    const spec = {
      ...(flags.hard !== "" ? { hard } : {}),
      ...(scopes.length > 0 ? { scopes } : {}),
    };
    return { kind: "ResourceQuota", apiVersion: "v1", metadata: { name }, spec, status: {} };
  },
});
