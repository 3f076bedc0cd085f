import type { KubeObject } from "@flotilla/api";
import { configKeyErrors } from "@flotilla/api/names.ts";
import { toBase64 } from "@flotilla/base";
import { type Command, command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { text } from "../../flags/flag.ts";
import { type CheckKey, readValues, SOURCE_FLAGS } from "../../flags/key-values.ts";
import { quote } from "../../print/go-text.ts";
import { generator } from "./generator.ts";

const FAILURE = "secret ";

const buildSecret = (
  name: string,
  type: string,
  values: ReadonlyMap<string, Uint8Array>,
): KubeObject => {
  const data = Object.fromEntries(
    [...values].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, bytes]) => [key, toBase64(bytes)]),
  );
  return {
    kind: "Secret",
    apiVersion: "v1",
    metadata: { name },
    ...(values.size > 0 ? { data } : {}),
    ...(type === "" ? {} : { type }),
  };
};

const checkKey: CheckKey = (key, taken) => {
  const problems = configKeyErrors(key);
  if (problems.length > 0) {
    throw new CommandError(
      `${quote(key)} is not valid key name for a Secret ${problems.join(";")}`,
    );
  }
  if (taken.has(key)) {
    throw new CommandError(`cannot add key ${key}, another key by that name already exists`);
  }
};

const generic = generator({
  name: "generic",
  summary: "Create a secret from files, directories or literal values",
  usage:
    "NAME [--type=string] [--from-file=[KEY=]FILE] [--from-literal=KEY=VALUE] [--dry-run=server|client|none]",
  examples: [
    ["kubectl create secret generic password --from-literal=admin=s3cret", "With a value"],
  ],
  flags: { ...SOURCE_FLAGS, type: text("The type of the secret.") },
  failure: FAILURE,
  make: async ({ env, flags }, name) =>
    buildSecret(name, flags.type, await readValues(env, flags, checkKey)),
});

const registry = generator({
  name: "docker-registry",
  summary: "Create a secret with which images are pulled",
  usage:
    "NAME --docker-username=USER --docker-password=PASSWORD [--docker-server=SERVER] [--docker-email=EMAIL]",
  examples: [
    [
      "kubectl create secret docker-registry pull --docker-username=me --docker-password=s3cret",
      "For Docker Hub",
    ],
  ],
  flags: {
    "docker-username": text("The user of the registry."),
    "docker-password": text("The user's password."),
    "docker-email": text("The user's email address."),
    "docker-server": text("The address of the registry.", undefined, "https://index.docker.io/v1/"),
  },
  failure: FAILURE,
  make({ flags }, name) {
    const username = flags["docker-username"];
    const password = flags["docker-password"];
    const email = flags["docker-email"];
    if (username === "" || password === "" || flags["docker-server"] === "") {
      throw new CommandError(
        "either --from-file or the combination of --docker-username, --docker-password and --docker-server is required",
      );
    }
    const bytes = (value: string) => new TextEncoder().encode(value);
    const auth = {
      username,
      password,
      ...(email === "" ? {} : { email }),
      auth: toBase64(bytes(`${username}:${password}`)),
    };
    const config = JSON.stringify({ auths: { [flags["docker-server"]]: auth } });
    return buildSecret(
      name,
      "kubernetes.io/dockerconfigjson",
      new Map([[".dockerconfigjson", bytes(config)]]),
    );
  },
});

const tls = generator({
  name: "tls",
  summary: "Create a secret with a certificate and its key",
  usage: "NAME --cert=FILE --key=FILE [--dry-run=server|client|none]",
  examples: [["kubectl create secret tls site --cert=site.crt --key=site.key", "From two files"]],
  flags: { cert: text("The file with the certificate."), key: text("The file with its key.") },
  failure: FAILURE,
  async make({ env, flags }, name) {
    if (flags.cert === "" || flags.key === "") {
      throw new CommandError("key and cert must be specified");
    }
    const read = async (path: string) => {
      const bytes = await env.files.read(path);
      if (!bytes) {
        throw new CommandError(`Cannot read file ${path}, open ${path}: no such file or directory`);
      }
      return bytes;
    };
    const cert = await read(flags.cert);
    const key = await read(flags.key);
    const isPem = (bytes: Uint8Array) =>
      /-----BEGIN [^-]+-----/.test(new TextDecoder().decode(bytes));
    if (!isPem(cert)) {
      throw new CommandError("tls: failed to find any PEM data in certificate input");
    }
    if (!isPem(key)) throw new CommandError("tls: failed to find any PEM data in key input");
    return buildSecret(
      name,
      "kubernetes.io/tls",
      new Map([
        ["tls.crt", cert],
        ["tls.key", key],
      ]),
    );
  },
});

export const secret: Command = command({
  name: "secret",
  summary: "Create a secret",
  usage: "(docker-registry | generic | tls)",
  flags: {},
  subcommands: [registry, generic, tls],
});
