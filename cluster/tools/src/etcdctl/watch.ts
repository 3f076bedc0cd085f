import { WatchRequest, WatchService } from "@flotilla/rpc/etcd";
import { type Event, Event_EventType } from "@flotilla/rpc/etcd/kv";
import type { Command } from "commander";
import type { Add } from "./command.ts";
import { parseKeyRange } from "./keys.ts";
import { CtlError, json, pairs } from "./output.ts";

const INTERRUPTED = 5;

/** Adds `watch`, which prints events until it is interrupted or etcd cancels the watch. */
export function addWatchCommand(program: Command, add: Add): void {
  add(
    program,
    "watch <key> [range_end]",
    "Watches events stream on keys or prefixes",
    async (session, args, options) => {
      const { client, print, printErr, format, interruption } = session;
      const request = {
        ...parseKeyRange(args, options, "watch"),
        startRevision: Number(options["rev"]),
        prevKv: options["prevKv"] === true,
      };
      const channel = await client.connected();

      const reason = await new Promise<string | undefined>((resolve, reject) => {
        const stream = channel.stream(
          WatchService.watch,
          (response) => {
            const { header, events, compactRevision, canceled, cancelReason } = response;
            if (canceled) {
              return resolve(
                cancelReason || "etcdserver: mvcc: required revision has been compacted",
              );
            }
            if (events.length === 0) return;
            if (format === "json") {
              print(
                `{"Header":${json(header)},"Events":${json(events)},"CompactRevision":${compactRevision},"Canceled":false,"Created":false}\n`,
              );
            } else {
              for (const event of events) print(formatEvent(event));
            }
          },
          reject,
        );

        stream.write(
          WatchRequest.create({ requestUnion: { $case: "createRequest", value: request } }),
        );
        interruption().addEventListener("abort", () => resolve(undefined), { once: true });
      });

      if (reason === undefined) return;
      printErr(`watch was canceled (${reason})\n`);
      throw new CtlError("watch is canceled by the server", INTERRUPTED);
    },
  )
    .option("--prefix", "Watch on a prefix if prefix is set")
    .option("--rev <revision>", "Revision to start watching", "0")
    .option("--prev-kv", "get the previous key-value pair before the event happens");
}

function formatEvent({ type, kv, prevKv }: Event): Buffer {
  const name = type === Event_EventType.DELETE ? "DELETE" : "PUT";
  return Buffer.concat([
    Buffer.from(`${name}\n`),
    pairs(prevKv ? [prevKv] : []),
    pairs(kv ? [kv] : []),
  ]);
}
