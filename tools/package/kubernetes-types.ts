// The Kubernetes object types come from @kubernetes/client-node. With its dependencies it takes 65
// MB, so @flotilla/api ships only a copy of the type declarations.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../lib/repository.ts";

export const KUBERNETES_CLIENT = join(ROOT, "node_modules/@kubernetes/client-node");
const MODELS = join(KUBERNETES_CLIENT, "dist/gen/models");
const HEADER = `/**
 * Types of Kubernetes' API. They were copied from the declarations of the package @kubernetes/client-node,
 * Copyright The Kubernetes Authors, licensed under the Apache License 2.0. Classes have become interfaces.
 */
export type IntOrString = number | string;
export type V1MicroTime = Date;
`;

/** Returns all models as one file. Their names are unique, so they need no imports. */
export function kubernetesTypes(): string {
  const models = readdirSync(MODELS)
    .filter((path) => path.endsWith(".d.ts") && !/^(all|ObjectSerializer)\./.test(path))
    .sort()
    .map((path) => {
      const text = readFileSync(join(MODELS, path), "utf8");
      const declared = text.slice(text.lastIndexOf("\nimport ") + 1).replace(/^import .*\n/, "");
      const plain = declared.replace(/^\/\*\*\n \* Kubernetes\n[\s\S]*?\*\/\n/, "");
      return plain
        .replace(/\n {4}static readonly discriminator[\s\S]*$/, "\n}\n")
        .replace("export declare class", "export interface");
    });
  return `${HEADER}${models.join("")}`;
}
