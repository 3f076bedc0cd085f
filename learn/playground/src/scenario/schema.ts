// The browser only gets the JSON schema of this format, so it must have no refinements.
import type { KubeObject } from "@flotilla/api";
import { embedJsonSchema } from "@flotilla/api/custom/file-format.ts";
import { FAILOVER_MODES } from "@flotilla/cluster-spec/failover.ts";
import * as z from "zod";

/** The minimal schema of a manifest. The API server validates the rest. */
const manifest = embedJsonSchema<KubeObject>({
  type: "object",
  required: ["apiVersion", "kind", "metadata"],
  properties: {
    apiVersion: { type: "string", description: "The object's API group and version." },
    kind: { type: "string", description: "Its kind." },
    metadata: {
      type: "object",
      description: "Its name and other metadata.",
      "x-kubernetes-preserve-unknown-fields": true,
    },
  },
  "x-kubernetes-preserve-unknown-fields": true,
});

export const SCENARIO_SCHEMA = z
  .strictObject({
    question: z.string().describe("What the reader is asked."),
    seed: z
      .int()
      .min(0)
      .describe(
        "Makes the run deterministic, down to each message between nodes, until someone interacts with the cluster. The simulated clock then starts on January 1, 2025.",
      ),
    speed: z.number().min(0.1).max(100).describe("The initial simulation speed."),
    failover: z.enum(FAILOVER_MODES).describe("`fast` turns on the failover shortcuts."),
    objects: z
      .array(manifest)
      .describe("Kubernetes manifests, which are created once all nodes are ready."),
    steps: z
      .array(z.string())
      .describe("What happens then, in order, such as `after 10s partition cp1 cp2 for 60s`."),
  })
  .partial();
