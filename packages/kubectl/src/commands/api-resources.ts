import { command } from "../command.ts";
import { CommandError, usageError } from "../errors.ts";
import { bool, boolOnByDefault, list, text } from "../flags/flag.ts";
import { getApiVersion } from "../objects/found.ts";
import { createPrinter, noPrinter } from "../print/output.ts";
import { alignColumns, TABLE } from "../print/tab-writer.ts";
import { groupResource, type Kind } from "../server/kinds.ts";

const SORTS: Record<string, (kind: Kind) => string> = {
  "": ({ group }) => group,
  name: ({ resource }) => resource,
  kind: ({ kind }) => kind,
};

const FORMATS = ["", "json", "kyaml", "name", "wide", "yaml"];
const NO_TEMPLATE = {
  template: "",
  "allow-missing-template-keys": true,
  "show-managed-fields": false,
};

export const apiResources = command({
  name: "api-resources",
  summary: "Print the supported API resources on the server",
  usage: "[flags]",
  examples: [
    ["kubectl api-resources --api-group=apps", "The kinds of one group"],
    ["kubectl api-resources --namespaced=false -o name", "The names of cluster-scoped resources"],
  ],
  flags: {
    "api-group": text("Only the kinds of this group."),
    categories: list("Only kinds in these categories."),
    namespaced: boolOnByDefault(
      "Only namespaced resources, or with =false only cluster-scoped ones.",
    ),
    "no-headers": bool("Don't print headers."),
    output: text("json, yaml, kyaml, name or wide.", "o"),
    "sort-by": text("name or kind."),
    verbs: list("Only kinds that allow all of these."),
  },
  async run(call) {
    const { args, path, flags, given, kinds, print } = call;
    if (args.length > 0) throw usageError(path, `unexpected arguments: [${args.join(" ")}]`);
    const sortBy = SORTS[flags["sort-by"]];
    const format = flags.output.toLowerCase();
    if (!FORMATS.includes(format)) throw noPrinter(flags.output, FORMATS.slice(1));
    if (!sortBy) throw new CommandError("--sort-by accepts only name or kind");

    const all = await kinds.all();
    // A kind that is served in several versions is only shown in the first, the preferred version.
    const preferred = all.filter(
      (kind) => all.find((other) => groupResource(other) === groupResource(kind)) === kind,
    );
    const shown = preferred
      .filter(({ verbs }) => verbs.length > 0 && flags.verbs.every((verb) => verbs.includes(verb)))
      .filter(({ group }) => !given("api-group") || group === flags["api-group"])
      .filter(({ namespaced }) => !given("namespaced") || namespaced === flags.namespaced)
      .filter(({ categories }) =>
        flags.categories.every((category) => categories.includes(category)),
      )
      .sort((a, b) => compare(sortBy(a), sortBy(b)) || compare(a.resource, b.resource));

    if (["json", "yaml", "kyaml"].includes(format)) {
      const resources = shown.map(toApiResource);
      const fullList = { kind: "APIResourceList", apiVersion: "v1", groupVersion: "", resources };
      return print(
        (await createPrinter({ ...NO_TEMPLATE, output: format }, call.env.files, [], "given"))(
          fullList,
        ),
      );
    }
    if (format === "name") return shown.forEach((kind) => void print(`${groupResource(kind)}\n`));

    const wide = format === "wide";
    const head = [
      "NAME",
      "SHORTNAMES",
      "APIVERSION",
      "NAMESPACED",
      "KIND",
      ...(wide ? ["VERBS", "CATEGORIES"] : []),
    ];
    const rows = shown.map((kind) => [
      ...[
        kind.resource,
        kind.shortNames.join(","),
        getApiVersion(kind),
        String(kind.namespaced),
        kind.kind,
      ],
      ...(wide ? [kind.verbs.join(","), kind.categories.join(",")] : []),
    ]);

    print(
      alignColumns(
        [...(flags["no-headers"] ? [] : [head]), ...rows]
          .map((cells) => `${cells.join("\t")}\n`)
          .join(""),
        TABLE,
      ),
    );
  },
});

/** Converts a kind to an APIResource. */
const toApiResource = ({
  resource,
  singular,
  namespaced,
  group,
  version,
  kind,
  verbs,
  shortNames,
  categories,
}: Kind): object => ({
  name: resource,
  singularName: singular,
  namespaced,
  ...(group && { group }),
  version,
  kind,
  verbs,
  ...(shortNames.length > 0 && { shortNames }),
  ...(categories.length > 0 && { categories }),
});

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
