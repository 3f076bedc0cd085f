import { generator } from "./generator.ts";

export const serviceAccount = generator({
  name: "serviceaccount",
  aliases: ["sa"],
  summary: "Create a service account",
  usage: "NAME [--dry-run=server|client|none]",
  flags: {},
  failure: "serviceaccount: ",
  make: (_, name) => ({ kind: "ServiceAccount", apiVersion: "v1", metadata: { name } }),
});
