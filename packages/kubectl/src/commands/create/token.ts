import { command } from "../../command.ts";
import { CommandError, formatError, usageError } from "../../errors.ts";
import { duration, repeated, text } from "../../flags/flag.ts";
import { createPrinter, OUTPUT_FLAGS } from "../../print/output.ts";

const BOUND_KINDS: Record<string, string> = { Node: "v1", Pod: "v1", Secret: "v1" };

export const token = command({
  name: "token",
  summary: "Request a token for a service account",
  usage: "SERVICE_ACCOUNT_NAME",
  examples: [["kubectl create token builder --duration=10m", "A token for ten minutes"]],
  flags: {
    ...OUTPUT_FLAGS,
    audience: repeated("The token's audience. Defaults to the API server. May be repeated."),
    duration: duration("How long the token is valid. 0 leaves this to the server."),
    "bound-object-kind": text(
      "Pod, Secret or Node: the token is only valid while this object exists.",
    ),
    "bound-object-name": text("The name of that object."),
    "bound-object-uid": text("The UID of that object."),
  },
  async run({ args, path, flags, server, namespace, print, env }) {
    if (args.length !== 1) {
      throw usageError(path, `exactly one NAME is required, got ${args.length}`);
    }
    if (flags.duration < 0) throw new CommandError("--duration must be greater than or equal to 0");
    if (flags.duration % 1000 !== 0) {
      throw new CommandError("--duration cannot be expressed in units less than seconds");
    }
    if (flags.audience.includes("")) {
      throw new CommandError("--audience must not be an empty string");
    }

    const spec = {
      audiences: flags.audience.length > 0 ? flags.audience : null,
      ...(flags.duration > 0 ? { expirationSeconds: flags.duration / 1000 } : {}),
      ...boundObject(flags),
    };
    const show =
      flags.output === "" && flags.template === ""
        ? undefined
        : await createPrinter(flags, env.files, [], "declared");

    const request = {
      kind: "TokenRequest",
      apiVersion: "authentication.k8s.io/v1",
      metadata: {},
      spec,
      status: {},
    };
    const address = `/api/v1/namespaces/${namespace}/serviceaccounts/${args[0]}/token`;
    const response = await server
      .request(address, { method: "POST", body: request })
      .catch((error) => {
        throw new CommandError(`failed to create token: ${formatError(error)}`, 1, {
          cause: error,
        });
      });
    if (!response.status?.token) {
      throw new CommandError("failed to create token: no token in server response");
    }

    print(show ? show(response) : `${response.status.token}\n`);
  },
});

interface BoundFlags {
  readonly "bound-object-kind": string;
  readonly "bound-object-name": string;
  readonly "bound-object-uid": string;
}

function boundObject(flags: BoundFlags): object {
  const kind = flags["bound-object-kind"];
  const name = flags["bound-object-name"];
  const uid = flags["bound-object-uid"];
  if (kind === "") {
    if (name !== "") {
      throw new CommandError(
        "--bound-object-name can only be set if --bound-object-kind is provided",
      );
    }
    if (uid !== "") {
      throw new CommandError(
        "--bound-object-uid can only be set if --bound-object-kind is provided",
      );
    }
    return {};
  }
  const apiVersion = BOUND_KINDS[kind];
  if (!apiVersion) {
    throw new CommandError(
      `supported --bound-object-kind values are ${Object.keys(BOUND_KINDS).join(", ")}`,
    );
  }
  if (name === "") {
    throw new CommandError("--bound-object-name is required if --bound-object-kind is provided");
  }
  return { boundObjectRef: { kind, apiVersion, name, ...(uid === "" ? {} : { uid }) } };
}
