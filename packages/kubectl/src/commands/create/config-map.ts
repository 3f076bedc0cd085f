import { configKeyErrors } from "@flotilla/api/names.ts";
import { toBase64 } from "@flotilla/base";
import { CommandError } from "../../errors.ts";
import { type CheckKey, readValues, SOURCE_FLAGS } from "../../flags/key-values.ts";
import { quote } from "../../print/go-text.ts";
import { generator } from "./generator.ts";

export const configMap = generator({
  name: "configmap",
  aliases: ["cm"],
  summary: "Create a config map from files, directories or literal values",
  usage: "NAME [--from-file=[KEY=]FILE] [--from-literal=KEY=VALUE] [--dry-run=server|client|none]",
  examples: [
    ["kubectl create configmap settings --from-literal=color=blue", "With a value"],
    ["kubectl create configmap page --from-file=index.html", "With a file"],
  ],
  flags: SOURCE_FLAGS,
  failure: "configmap: ",
  async make({ env, flags }, name) {
    const data: Record<string, string> = {};
    const binaryData: Record<string, string> = {};
    for (const [key, bytes] of await readValues(env, flags, checkKey(name))) {
      const text = tryDecodeUtf8(bytes);
      if (text === undefined) {
        binaryData[key] = toBase64(bytes);
      } else {
        data[key] = text;
      }
    }
    return {
      kind: "ConfigMap",
      apiVersion: "v1",
      metadata: { name },
      ...(Object.keys(data).length > 0 ? { data: sorted(data) } : {}),
      ...(Object.keys(binaryData).length > 0 ? { binaryData: sorted(binaryData) } : {}),
    };
  },
});

const sorted = (values: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1)));

const checkKey =
  (name: string): CheckKey =>
  (key, taken) => {
    const problems = configKeyErrors(key);
    if (problems.length > 0) {
      throw new CommandError(
        `${quote(key)} is not a valid key name for a ConfigMap: ${problems.join(",")}`,
      );
    }
    const existing = taken.get(key);
    const field = existing && tryDecodeUtf8(existing) === undefined ? "BinaryData" : "Data";
    if (taken.has(key)) {
      throw new CommandError(
        `cannot add key ${quote(key)}, another key by that name already exists in ${field} for ConfigMap ${quote(name)}`,
      );
    }
  };

/** Returns undefined if the bytes aren't valid UTF-8. */
function tryDecodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined; // binary data
  }
}
