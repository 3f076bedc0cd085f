import type { KubeObject } from "@flotilla/api";
import { isNonEmpty } from "@flotilla/base";
import { CommandError } from "../errors.ts";
import { findAll, parseTemplate, relaxedPath } from "../print/json-path/index.ts";

/**
 * Whether an object meets the wait condition.
 * @throws CommandError if it can't be evaluated
 */
export type Test = (object: KubeObject) => boolean;

/**
 * Parses the value of `kubectl wait --for`, except for create and delete.
 * @throws CommandError
 */
export function parseWaitCondition(text: string): Test {
  if (text.startsWith("condition=")) return conditionTest(text.slice("condition=".length));
  if (text.startsWith("jsonpath=")) return pathTest(text.slice("jsonpath=".length));
  throw new CommandError(`unrecognized condition: ${JSON.stringify(text)}`);
}

interface Condition {
  readonly type?: string;
  readonly status?: string;
  readonly observedGeneration?: number;
}

interface Conditioned extends KubeObject {
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly observedGeneration?: number;
  };
}

function conditionTest(text: string): Test {
  const at = text.indexOf("=");
  const [name, value] = at < 0 ? [text, "true"] : [text.slice(0, at), text.slice(at + 1)];
  return (object) => {
    const { metadata, status } = object as Conditioned;
    const condition = status?.conditions?.find(
      ({ type }) => type?.toLowerCase() === name.toLowerCase(),
    );
    if (!condition) return false;
    // The condition may refer to an older generation.
    const observed = condition.observedGeneration ?? status?.observedGeneration;
    if (observed !== undefined && observed < (metadata.generation ?? 0)) return false;
    return condition.status?.toLowerCase() === value.toLowerCase();
  };
}

function pathTest(text: string): Test {
  // A single = separates the value. Filters contain ==.
  const parts = text.split(/(?<!=)=(?!=)/);
  if (!isNonEmpty(parts) || parts.length > 2) {
    throw new CommandError(
      "jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'",
    );
  }
  const requested = parts[1]?.replace(/^['"]+|['"]+$/g, "").trim();
  if (requested === "") {
    throw new CommandError(
      "jsonpath wait has to have a value after equal sign, like --for=jsonpath='{.status.readyReplicas}'=3",
    );
  }

  const path = parseTemplate(relaxedPath(parts[0]));
  return (object) => {
    const results = findAll(path, object);
    const [values = []] = results;
    if (values.length === 0) return false;
    if (results.length > 1) {
      throw new CommandError("given jsonpath expression matches more than one list");
    }
    if (values.length > 1) {
      throw new CommandError("given jsonpath expression matches more than one value");
    }

    if (requested === undefined) return true;
    if (typeof values[0] === "object" && values[0] !== null) {
      throw new CommandError("jsonpath leads to a nested object or list which is not supported");
    }
    return String(values[0]).trim() === requested;
  };
}
