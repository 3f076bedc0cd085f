/**
 * Creates the definitions of custom resources, so that objects of these kinds can be compared, too.
 */
import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import type { CreatedObject } from "./cases.ts";
import type { Client } from "./client.ts";

const PATH = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const MAX_ATTEMPTS = 200;

/** Returns a definition that uses many features of schemas, and some objects of its kind. */
export const customObjects = (): CreatedObject[] =>
  parseAllDocuments(readFileSync(new URL("custom.yaml", import.meta.url), "utf8")).map((document) =>
    document.toJS(),
  );

/**
 * Creates the definitions that are among the objects. Resolves when the server serves their kinds.
 */
export async function define(server: Client, objects: readonly CreatedObject[]): Promise<void> {
  for (const definition of objects.filter(({ kind }) => kind === "CustomResourceDefinition")) {
    const { status } = await server.send({ method: "POST", path: PATH, body: definition });
    if (status === 201) await served(server, definition);
  }
}

const has = (list: readonly { name: string }[], expected: string): boolean =>
  list.some(({ name }) => name === expected);

async function served(server: Client, { metadata, spec }: CreatedObject): Promise<void> {
  const { group, names, versions } = spec as {
    group: string;
    names: { plural: string };
    versions: { name: string; served: boolean }[];
  };
  const version = versions.find((each) => each.served)?.name;
  for (let attempt = 0; version !== undefined && attempt < MAX_ATTEMPTS; attempt++) {
    const get = async <T>(path: string) =>
      ((await server.send({ method: "GET", path })).body ?? {}) as T;
    const { groups = [] } = await get<{ groups?: { name: string }[] }>("/apis");
    const { resources = [] } = await get<{ resources?: { name: string }[] }>(
      `/apis/${group}/${version}`,
    );
    const { status } = await server.send({
      method: "GET",
      path: `/apis/${group}/${version}/${names.plural}`,
    });
    // Discovery may learn about the group later than about its resources.
    if (status === 200 && has(groups, group) && has(resources, names.plural)) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  if (version !== undefined) throw new Error(`${metadata?.["name"]} is not served`);
}
