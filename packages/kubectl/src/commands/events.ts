import type { Event } from "@flotilla/api";
import { type Call, command } from "../command.ts";
import { since } from "../describe/description.ts";
import { lastSeen } from "../describe/events.ts";
import { CommandError } from "../errors.ts";
import { bool, int, list, text } from "../flags/flag.ts";
import { getApiVersion, readPages } from "../objects/found.ts";
import type { ResourceQuery } from "../objects/select.ts";
import { createPrinter, OUTPUT_FLAGS } from "../print/output.ts";
import { TABLE, TabWriter } from "../print/tab-writer.ts";
import { escapeTerminal } from "../print/table.ts";
import { watch } from "../server/watch.ts";

const FLAGS = {
  ...OUTPUT_FLAGS,
  "all-namespaces": bool("Show the events of all namespaces.", "A"),
  "chunk-size": int("The page size of list requests. 0 disables pagination.", 500),
  for: text("Only events about this object, as TYPE/NAME."),
  "no-headers": bool("Don't print headers."),
  types: list("Only events of these types: Normal or Warning."),
  watch: bool("After listing, watch for new events.", "w"),
};
type EventsCall = Call<typeof FLAGS>;
type Events = Extract<ResourceQuery, { type: "many" }>;

export const events = command({
  name: "events",
  summary: "List events",
  usage:
    "[(-o|--output=)json|yaml|name|jsonpath] [--for TYPE/NAME] [--watch] [--types=Normal,Warning]",
  examples: [
    ["kubectl events --for pod/web-1 --watch", "What happens to a pod"],
    ["kubectl events -A --types=Warning", "All warnings of the cluster"],
  ],
  flags: FLAGS,
  async run(call) {
    const { flags, namespace, kinds, server, print, printErr } = call;
    const allNamespaces = flags["all-namespaces"];
    const selection = { fieldSelector: await buildFieldSelector(call) };
    const types = flags.types.map((type) => type.toLowerCase());
    if (types.some((type) => type !== "normal" && type !== "warning")) {
      throw new CommandError("valid --types are Normal or Warning");
    }

    const isSelected = ({ type = "" }: Event) =>
      types.length === 0 || types.includes(type.toLowerCase());
    const requested: Events = {
      type: "many",
      kind: await kinds.named("events.v1."),
      namespace: allNamespaces ? undefined : namespace,
      selection,
    };
    const show = await printerFor(call);

    if (flags.watch) {
      for await (const { type, object } of watch<Event>(server, requested, {})) {
        if (type !== "DELETED" && isSelected(object)) print(show([object], object));
      }
      return;
    }

    const found: Event[] = [];
    for await (const { items } of readPages<{ metadata?: object; items?: Event[] }>(
      server,
      requested,
      { chunk: flags["chunk-size"] },
    )) {
      found.push(...(items ?? []));
    }
    const shown = found
      .filter(isSelected)
      .toSorted((a, b) => getEventTimeMs(a) - getEventTimeMs(b));

    if (shown.length === 0) {
      return printErr(
        allNamespaces ? "No events found.\n" : `No events found in ${namespace} namespace.\n`,
      );
    }
    print(
      show(shown, {
        kind: "EventList",
        apiVersion: "v1",
        metadata: {},
        items: shown.map(withKind),
      }),
    );
  },
});

const withKind = (event: Event): Event => ({ kind: "Event", apiVersion: "v1", ...event });

/**
 * Returns the field selector for the events about the object that --for names.
 * @throws CommandError
 */
async function buildFieldSelector({ flags, kinds }: EventsCall): Promise<string> {
  if (flags.for === "") return "";
  const [type = "", name, ...more] = flags.for.split("/");
  if (name === undefined) throw new CommandError("--for must be in resource/name form");
  if (more.length > 0) {
    throw new CommandError("arguments in resource/name form may not have more than one slash");
  }
  const kind = await kinds.named(type);
  return `involvedObject.kind=${kind.kind},involvedObject.apiVersion=${getApiVersion(kind)},involvedObject.name=${name}`;
}

const getEventTimeMs = ({ series, lastTimestamp, eventTime }: Event): number =>
  Date.parse((series?.lastObservedTime ?? lastTimestamp ?? eventTime) || "0001-01-01T00:00:00Z");

/**
 * Returns a function that prints events as table rows, or prints the Event or EventList in the -o
 * format.
 */
async function printerFor({
  flags,
  env,
}: EventsCall): Promise<(events: readonly Event[], fullList: object) => string> {
  if (flags.output !== "" || flags.template !== "") {
    const print = await createPrinter(flags, env.files, [], "declared");
    // With -o name, upstream silently prints nothing for a list.
    return (_, fullList) =>
      flags.output.toLowerCase() === "name" && "items" in fullList ? "" : print(fullList);
  }
  const writer = new TabWriter(TABLE);
  const allNamespaces = flags["all-namespaces"];
  let head = flags["no-headers"]
    ? ""
    : `${allNamespaces ? "NAMESPACE\t" : ""}LAST SEEN\tTYPE\tREASON\tOBJECT\tMESSAGE\n`;

  return (events) => {
    const ago = (time: string | null | undefined) => since(time, env.clock.now());
    const rows = events.map((event) => {
      const { metadata, type = "", reason = "", involvedObject, message = "" } = event;
      const cells = [
        type,
        reason,
        `${involvedObject.kind}/${involvedObject.name}`,
        message.trim(),
      ].map(escapeTerminal);
      return `${[...(allNamespaces ? [metadata.namespace] : []), lastSeen(event, ago), ...cells].join("\t")}\n`;
    });

    const text = head + rows.join("");
    head = "";
    return writer.align(text);
  };
}
