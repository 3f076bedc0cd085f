import { bool, int, text } from "../../flags/flag.ts";
import { generator } from "./generator.ts";

export const priorityClass = generator({
  name: "priorityclass",
  aliases: ["pc"],
  summary: "Create a priority class",
  usage: "NAME --value=VALUE --global-default=BOOL [--dry-run=server|client|none]",
  examples: [
    [
      "kubectl create priorityclass high --value=1000 --description='comes first'",
      "A priority above the usual one",
    ],
  ],
  flags: {
    value: int("Pods with a higher value come first."),
    "global-default": bool("Whether pods without a priority have this one."),
    description: text("What the priority is for."),
    "preemption-policy": text(
      "The preemption policy: PreemptLowerPriority or Never.",
      undefined,
      "PreemptLowerPriority",
    ),
  },
  global: true,
  failure: "priorityclass: ",
  make: ({ flags }, name) => ({
    kind: "PriorityClass",
    apiVersion: "scheduling.k8s.io/v1",
    metadata: { name },
    value: flags.value,
    ...(flags["global-default"] ? { globalDefault: true } : {}),
    ...(flags.description === "" ? {} : { description: flags.description }),
    preemptionPolicy: flags["preemption-policy"],
  }),
});
