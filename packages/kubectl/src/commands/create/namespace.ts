import { generator } from "./generator.ts";

export const namespace = generator({
  name: "namespace",
  aliases: ["ns"],
  summary: "Create a namespace",
  usage: "NAME [--dry-run=server|client|none]",
  examples: [["kubectl create namespace demo", "A namespace with this name"]],
  flags: {},
  global: true,
  make: (_, name) => ({
    kind: "Namespace",
    apiVersion: "v1",
    metadata: { name },
    spec: {},
    status: {},
  }),
});
