import { rejects, type Tree } from "../testing/causes.ts";

const topology = (...matchLabelExpressions: Tree[]): Tree => ({
  provisioner: "p",
  allowedTopologies: [{ matchLabelExpressions }],
});

rejects("StorageClass", [
  [
    topology({ key: "z", values: ["a"] }, { key: "z", values: [] }),
    [
      "allowedTopologies[0].matchLabelExpressions[1].values: Required value",
      'allowedTopologies[0].matchLabelExpressions[1].key: Duplicate value: "z"',
    ],
  ],
]);
