import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";

/** Runs a request's handler, and calls `finish` once, when it has failed or its reply was sent. */
export async function runUntilSent(
  { delivery }: Pick<Call, "delivery">,
  handler: () => Promise<Reply>,
  finish: () => void,
): Promise<Reply> {
  let reply: Reply;
  try {
    reply = await handler();
  } catch (error) {
    finish();
    throw error;
  }

  // What another server sends may be a watch or a stream, whose beginning this server can't tell.
  if (delivery && reply.type !== "proxy") {
    delivery.onDone(finish);
  } else {
    finish();
  }
  return reply;
}
