// Encodes the replies of flotilla.api.v1 that contain objects. The generated encoders copy each
// object several times while their buffers grow, which cost a busy API server a twentieth of its
// CPU time. These allocate once.
import {
  ApiService,
  type ListReply,
  type ObjectReply,
  type WatchReply,
} from "./gen/flotilla/api/v1/api.ts";
import { Writer } from "./protobuf/writer.ts";

/** The space to reserve for the tags, the lengths and the event type around one object. */
const OVERHEAD_BYTES = 48;

const field = (number: number) => (number << 3) | 2;
const REMAINING_ITEM_COUNT = 3 << 3;

function encodeObjectReply({ object, warnings }: ObjectReply): Buffer {
  const writer = new Writer(object.length + OVERHEAD_BYTES).bytes(field(1), object);
  for (const warning of warnings) writer.varint(field(2)).string(warning);
  return writer.finish();
}

function encodeListReply(reply: ListReply): Buffer {
  const writer = new Writer(
    reply.items.reduce((size, item) => size + item.length + OVERHEAD_BYTES, OVERHEAD_BYTES),
  );
  writer
    .text(field(1), reply.resourceVersion)
    .text(field(2), reply.continue)
    .int(REMAINING_ITEM_COUNT, reply.remainingItemCount);
  for (const item of reply.items) writer.varint(field(4)).sized(item);
  return writer.finish();
}

function encodeWatchReply({ events }: WatchReply): Buffer {
  const writer = new Writer(
    events.reduce((size, { object }) => size + object.length + OVERHEAD_BYTES, 0),
  );
  for (const { type, object } of events) {
    writer.message(
      field(1),
      () => writer.text(field(1), type).bytes(field(2), object),
      object.length,
    );
  }
  return writer.finish();
}

/** The same service as the generated one, for servers. */
export const ApiServerService = {
  ...ApiService,
  get: { ...ApiService.get, responseSerialize: encodeObjectReply },
  create: { ...ApiService.create, responseSerialize: encodeObjectReply },
  update: { ...ApiService.update, responseSerialize: encodeObjectReply },
  patch: { ...ApiService.patch, responseSerialize: encodeObjectReply },
  list: { ...ApiService.list, responseSerialize: encodeListReply },
  watch: { ...ApiService.watch, responseSerialize: encodeWatchReply },
};
