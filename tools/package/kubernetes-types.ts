// The types of Kubernetes' objects come from the package @kubernetes/client-node. With all that it depends on, it has 65 MB, so
// @flotilla/api brings only a copy of the types.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../prepare.mjs";

const FROM = join(ROOT, "node_modules/@kubernetes/client-node/dist/gen/models");
const HEADER = `/**
 * Types of Kubernetes' API. They were copied from the declarations of the package @kubernetes/client-node,
 * Copyright The Kubernetes Authors, licensed under the Apache License 2.0. Classes have become interfaces.
 */
export type IntOrString = number | string;
export type V1MicroTime = Date;
`;

/** Returns all models in one file. Their names are unique, so they need no imports. */
export function kubernetesTypes() {
  const models = readdirSync(FROM)
    .filter((path) => path.endsWith(".d.ts") && !/^(all|ObjectSerializer)\./.test(path))
    .sort()
    .map((path) => {
      const text = readFileSync(join(FROM, path), "utf8");
      const declared = text.slice(text.lastIndexOf("\nimport ") + 1).replace(/^import .*\n/, "");
      const plain = declared.replace(/^\/\*\*\n \* Kubernetes\n[\s\S]*?\*\/\n/, "");
      return plain.replace(/\n {4}static readonly discriminator[\s\S]*$/, "\n}\n").replace("export declare class", "export interface");
    });
  return `${HEADER}${models.join("")}`;
}
