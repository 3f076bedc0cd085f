import { command } from "../../command.ts";
import { createPrinter, OUTPUT_FLAGS } from "../../print/output.ts";
import { alignColumns, TABLE } from "../../print/tab-writer.ts";
import { canI } from "./can-i.ts";

const REVIEW = { apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview", metadata: {} };

interface UserInfo {
  readonly username?: string;
  readonly uid?: string;
  readonly groups?: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

const whoAmI = command({
  name: "whoami",
  summary: "Show your user name and groups",
  usage: "",
  flags: OUTPUT_FLAGS,
  async run({ server, flags, env, print }) {
    const response = await server.request("/apis/authentication.k8s.io/v1/selfsubjectreviews", {
      method: "POST",
      body: REVIEW,
    });
    if (flags.output !== "") {
      return print((await createPrinter(flags, env.files, [], "declared"))(response));
    }
    const { username, uid, groups = [], extra = {} }: UserInfo = response.status.userInfo;
    const rows = [
      ["ATTRIBUTE", "VALUE"],
      ...(username ? [["Username", username]] : []),
      ...(uid ? [["UID", uid]] : []),
      ...(groups.length > 0 ? [["Groups", `[${groups.join(" ")}]`]] : []),
      ...Object.keys(extra)
        .sort()
        .map((key) => [`Extra: ${key}`, `[${extra[key]?.join(" ")}]`]),
    ];
    print(alignColumns(rows.map((cells) => `${cells.join("\t")}\n`).join(""), TABLE));
  },
});

export const auth = command({
  name: "auth",
  summary: "Inspect authorization",
  usage: "SUBCOMMAND",
  flags: {},
  subcommands: [canI, whoAmI],
});
