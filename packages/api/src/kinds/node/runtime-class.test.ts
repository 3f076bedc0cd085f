import { rejects } from "../testing/causes.ts";

rejects("RuntimeClass", [
  [
    { handler: "h", scheduling: { tolerations: [{ key: "k", operator: "Odd" }] } },
    [
      'scheduling.tolerations[0].operator: Unsupported value: "Odd": supported values: "Equal", "Exists"',
    ],
  ],
]);
