import type { Router, UnaryCall } from "@flotilla/rpc/transport";
import type { ApiContext } from "../context.ts";
import { Session } from "./session.ts";

/**
 * Defines methods that may wait for a long time. Each call has a session, which is closed when the
 * call ends.
 */
export const serveCalls =
  (router: Router, c: ApiContext, service: string) =>
  (
    name: string,
    run: (request: Buffer, call: UnaryCall, session: Session) => Promise<void>,
  ): void =>
    router.unary(`/${service}/${name}`, (request, call) =>
      c.access.run(call, (authInfo) => {
        const session = new Session(c, authInfo);
        call.onClose(() => session.close());
        run(request, call, session).catch((error) => call.fail(error));
      }),
    );
