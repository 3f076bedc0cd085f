import { Reader, WireError } from "@flotilla/base/protobuf/reader.ts";
import type { Service } from "@flotilla/rpc";
import { MAX_BODY_BYTES } from "../http/body.ts";

/** The longest request: a body of the size that REST accepts, with its name and options. */
export const MAX_REQUEST_BYTES = MAX_BODY_BYTES + 64 * 1024;
/**
 * No request type has more than seven fields, and the only repeated one, `dry_run`, has a single
 * valid value.
 */
const MAX_FIELDS = 64;

/**
 * Returns the service with decoders that reject a request of very many fields, each of which takes
 * two bytes to send and more to keep.
 */
export function withBoundedRequests<S extends Service>(service: S): S {
  const methods = Object.entries(service).map(([name, method]) => {
    const requestDeserialize = (bytes: Buffer) => {
      checkFieldCount(bytes);
      return method.requestDeserialize(bytes);
    };
    return [name, { ...method, requestDeserialize }];
  });
  return Object.fromEntries(methods);
}

const REF_TAG = 0x0a;
const MAX_TAG = 2 ** 32 - 1;

/**
 * Counts the fields of a request and of its `ref`, which is field 1 and the only embedded message.
 * @throws WireError if the request is malformed or has too many fields
 */
function checkFieldCount(bytes: Buffer): void {
  let left = MAX_FIELDS;
  const count = (reader: Reader, { isRequest }: { isRequest: boolean }) => {
    for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
      if (--left < 0) throw new WireError(`proto: the request has more than ${MAX_FIELDS} fields`);
      // The generated decoder drops the upper bits of a tag, so it would read other fields than
      // those that are counted here.
      if (tag > MAX_TAG) throw new WireError("proto: illegal tag");
      if (isRequest && tag === REF_TAG) {
        count(reader.message(), { isRequest: false });
      } else {
        reader.skip(tag);
      }
    }
  };
  count(new Reader(bytes), { isRequest: true });
}
