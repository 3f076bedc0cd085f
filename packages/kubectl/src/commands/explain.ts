import { isNotFound } from "@flotilla/api";
import { afterLast, split } from "@flotilla/base";
import { command } from "../command.ts";
import { CommandError, PlainError } from "../errors.ts";
import { explainOpenApiV2 } from "../explain/old-format.ts";
import { explainField } from "../explain/print.ts";
import type { Document } from "../explain/schema.ts";
import { bool, text } from "../flags/flag.ts";
import type { Kind, Kinds } from "../server/kinds.ts";

const SEE = 'Use "kubectl api-resources" for a complete list of supported resources.';

const FORMATS = ["plaintext", "plaintext-openapiv2"];

export const explain = command({
  name: "explain",
  summary: "Get documentation for a resource",
  usage: "TYPE [--recursive=FALSE|TRUE] [--api-version=api-version-group]",
  examples: [
    ["kubectl explain pods", "What a pod consists of"],
    ["kubectl explain deployment.spec.strategy", "A field, and those in it"],
    ["kubectl explain job --recursive", "The names of all fields"],
  ],
  flags: {
    "api-version": text("The group and version of the kind, such as apps/v1."),
    output: text(
      "The format: plaintext, or plaintext-openapiv2 for that of old versions.",
      "o",
      "plaintext",
    ),
    recursive: bool("Only the names of the fields, but of all of them."),
  },
  async run({ args, flags, kinds, server, print }) {
    const [resource] = args;
    if (resource === undefined) {
      throw new CommandError(`You must specify the type of resource to explain. ${SEE}\n`);
    }
    if (args.length > 1) throw new CommandError("We accept only this format: explain RESOURCE\n");

    const { kind, path } = await find(kinds, resource).catch((error) => {
      throw error instanceof CommandError ? new PlainError(error.message) : error;
    });
    const apiVersion = flags["api-version"] || [kind.group, kind.version].filter(Boolean).join("/");
    const version = afterLast(apiVersion, "/");
    const group = apiVersion.split("/").at(-2) ?? "";
    const document = await server
      .request<Document>(`/openapi/v3/${group === "" ? "api" : `apis/${group}`}/${version}`)
      .catch((error) => {
        const what = `${group === "" ? version : `${group}/${version}`}, Resource=${kind.resource}`;
        throw isNotFound(error)
          ? new CommandError(`couldn't find resource for ${JSON.stringify(what)}`)
          : error;
      });
    if (!FORMATS.includes(flags.output)) {
      throw new CommandError(`unrecognized format: ${flags.output}`);
    }

    const schema = Object.values(document.components?.schemas ?? {}).find((each) =>
      each["x-kubernetes-group-version-kind"]?.some(
        (one) => one.group === group && one.version === version && one.kind === kind.kind,
      ),
    );
    const gvk = `map[group:${group} kind:${kind.kind} version:${version}]`;
    if (!schema) throw new CommandError(`GVK ${gvk} not found in OpenAPI schema`);
    const missing = () => new CommandError(`field ${JSON.stringify(path.at(-1))} does not exist`);

    if (flags.output === "plaintext-openapiv2") {
      const names = {
        recursive: flags.recursive,
        kind: kind.kind,
        version: group === "" ? version : `${group}/${version}`,
      };
      const text = explainOpenApiV2(schema, path, document, names);
      if (text === undefined) throw missing();
      return print(text);
    }

    print(
      `${group === "" ? "" : `GROUP:      ${group}\n`}KIND:       ${kind.kind}\nVERSION:    ${version}\n\n`,
    );
    const found = explainField(schema, path, document, flags.recursive);
    if (found === undefined) throw missing();
    print(`${found}\n`);
  },
});

/**
 * Splits an argument into a kind and a field path. A resource name may contain dots, as in
 * "widgets.example.com.spec", so the longest match wins.
 */
async function find(kinds: Kinds, text: string): Promise<{ kind: Kind; path: string[] }> {
  const parts = split(text, ".");
  for (let length = parts.length; length > 1; length--) {
    const kind = await kinds.find(parts.slice(0, length).join("."));
    if (kind) return { kind, path: parts.slice(length) };
  }
  return { kind: await kinds.named(parts[0]), path: parts.slice(1) };
}
