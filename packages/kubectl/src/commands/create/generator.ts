import type { KubeObject } from "@flotilla/api";
import { resourcePath } from "@flotilla/client/rest/paths.ts";
import type { Call, Command } from "../../command.ts";
import { CommandError, formatError, usageError } from "../../errors.ts";
import type { Flags } from "../../flags/flag.ts";
import { lastApplied } from "../../objects/last-applied.ts";
import { createFlags, resultPrinter, writeQuery } from "../../objects/write.ts";

const CREATE_FLAGS = createFlags("kubectl-create");
type CreateFlags = typeof CREATE_FLAGS;

export interface Generator<F extends Flags> extends Omit<Command<F>, "run"> {
  /**
   * What could not be created, for the error message. Without it, the server's error is shown as it
   * is.
   */
  readonly failure?: string;
  /** Whether the kind is cluster-scoped. */
  readonly global?: boolean;
  /**
   * Returns the object without its namespace.
   * @throws CommandError if the flags conflict
   */
  make(
    call: Call<F & CreateFlags>,
    name: string,
    command: readonly string[],
  ): KubeObject | Promise<KubeObject>;
}

/** Defines a subcommand of `kubectl create` that generates an object from flags. */
export function generator<const F extends Flags>({
  failure,
  global = false,
  make,
  ...definition
}: Generator<F>): Command<F & CreateFlags> {
  return {
    ...definition,
    flags: { ...CREATE_FLAGS, ...definition.flags },
    async run(call) {
      const named = call.dash < 0 ? call.args.length : call.dash;
      const [name, ...command] = call.args;
      if (named !== 1 || name === undefined) {
        throw usageError(call.path, `exactly one NAME is required, got ${named}`);
      }

      const generated = await make(call, name, command);
      const { explicitNamespace } = call.context;
      const object =
        explicitNamespace && !global ? inNamespace(generated, call.namespace) : generated;

      const report = await resultPrinter(call as Call<CreateFlags>, "given");
      report(
        await send(
          call as Call<CreateFlags>,
          call.flags["save-config"] ? lastApplied(object) : object,
          global,
          failure,
        ),
        "created",
      );
    },
  };
}

/** Keeps the order of Go's struct: the namespace follows the name. */
const inNamespace = (object: KubeObject, namespace: string): KubeObject => {
  const { name, ...rest } = object.metadata;
  return { ...object, metadata: { name, namespace, ...rest } as KubeObject["metadata"] };
};

async function send(
  call: Call<CreateFlags>,
  object: KubeObject,
  global: boolean,
  failure?: string,
): Promise<KubeObject> {
  if (call.flags["dry-run"] === "client") return object;
  const kind = await call.kinds.ofObject(object.apiVersion!, object.kind!);
  if (!kind) {
    throw new CommandError(
      `no matches for kind "${object.kind}" in version "${object.apiVersion}"`,
    );
  }
  try {
    return await call.server.request(resourcePath(kind, global ? undefined : call.namespace), {
      method: "POST",
      body: object,
      query: writeQuery(call),
    });
  } catch (error) {
    throw failure === undefined
      ? error
      : new CommandError(`failed to create ${failure}${formatError(error)}`);
  }
}

/** Splits "key=value". The value may contain "=". */
export function parsePair(text: string): [string, string] {
  const equals = text.indexOf("=");
  return [text.slice(0, equals), text.slice(equals + 1)];
}
