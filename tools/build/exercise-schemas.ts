// zod would add 25 kB to the playground's first download, only to read labs, drills and
// scenarios. So the build converts their formats to JSON schemas, which the validator
// of custom resources reads. The test next to this file checks that the results are the same.
import { pathToFileURL } from "node:url";
import type { Plugin } from "esbuild";
import * as z from "zod";
import { mapMembers } from "../../packages/api/src/custom/built-in-types.ts";
import { toOpenApiSchema } from "../../packages/api/src/custom/file-format.ts";
import type { JsonSchema } from "../../packages/api/src/custom/structural.ts";
import { ROOT } from "../lib/repository.ts";

/** Only the reference pages need them. */
const omitDescriptions = ({ description: _, ...schema }: JsonSchema): JsonSchema =>
  mapMembers(schema, omitDescriptions);

export const exerciseSchemas: Plugin = {
  name: "exercise-schemas",
  setup(build) {
    build.onLoad(
      { filter: /\/learn\/(exercises\/src\/\w+|playground\/src\/scenario)\/schemas?\.ts$/ },
      async ({ path }) => {
        const exports = Object.entries(await import(pathToFileURL(path).href));
        const converted = exports.map(([name, value]) => [
          name,
          value instanceof z.ZodType ? omitDescriptions(toOpenApiSchema(value)) : value,
        ]);
        return { contents: JSON.stringify(Object.fromEntries(converted)), loader: "json" };
      },
    );

    build.onResolve({ filter: /\/custom\/file-format\.ts$/ }, ({ path, importer }) =>
      importer.includes("/learn/") ? { path, namespace: "without-zod" } : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: "without-zod" }, () => ({
      contents:
        'export { readConfigFile as parseFile } from "@flotilla/api/custom/config-file.ts";',
      resolveDir: ROOT,
    }));
  },
};
