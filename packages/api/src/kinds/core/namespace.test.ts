import { rejects } from "../testing/causes.ts";

rejects("Namespace", [
  [
    { spec: { finalizers: ["mine"] } },
    [
      'spec.finalizers: Invalid value: "mine": name is neither a standard finalizer name nor is it fully qualified',
    ],
  ],
]);
