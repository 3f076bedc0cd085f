import { isApiError, type KubeObject, type Table } from "@flotilla/api";
import { UsageError } from "@flotilla/control/errors.ts";
import type { ActionReply, EditRequest, ObjectList, Outcome, Problem } from "@flotilla/recording";
import type { RouteHandler } from "../http/handler.ts";
import type { ApiServer } from "./api-server.ts";
import { apply } from "./apply.ts";
import { EditConflictError, edit, withoutManagers } from "./edit.ts";
import { listedKinds, typeNamed } from "./kinds.ts";
import { withoutValues } from "./secrets.ts";
import { readYaml, writeYaml } from "./yaml-text.ts";

const AS_TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";
const MAX_ROWS = 500;

/**
 * Routes that list, get, edit and create any object. They call the API server, so its validation
 * and errors apply.
 * @param connect runs `fn` with a temporary connection
 */
export function editorRoutes(
  connect: <T>(fn: (api: ApiServer) => Promise<T>) => Promise<T>,
): Record<string, RouteHandler> {
  const respond = async <T>(fn: (api: ApiServer) => Promise<T>): Promise<Outcome<T>> => {
    try {
      return { done: await connect(fn) };
    } catch (error) {
      return { problem: toProblem(error) };
    }
  };

  return {
    "GET kinds": () => respond(async (api) => listedKinds(await api.kinds())),
    "GET list": (query) =>
      respond(async (api) => {
        const at = { namespace: query.get("namespace") ?? undefined };
        return toObjectList(
          await api.get<Table>(typeNamed(query.get("type") ?? ""), at, {
            accept: AS_TABLE,
            limit: MAX_ROWS,
          }),
        );
      }),
    "GET yaml": (query) =>
      respond(async (api) => {
        const name = query.get("name");
        if (!name) throw new UsageError("name is required: name=NAME");
        const object = await api.get(typeNamed(query.get("type") ?? ""), {
          namespace: query.get("namespace") ?? undefined,
          name,
        });

        return writeYaml(
          withoutManagers(query.get("values") === "true" ? object : withoutValues(object)),
        );
      }),
    "POST edit": (_query, body) => {
      const { before, text } = body as EditRequest;
      return respond(
        async (api): Promise<ActionReply> => edit(api, onlyOne(before), onlyOne(text)),
      );
    },
    "POST apply": (_query, body) =>
      respond(async (api): Promise<ActionReply> => {
        const message = await apply(api, readYaml(String((body as { text: string }).text)));
        return { command: "kubectl apply --server-side -f FILE", message };
      }),
  };
}

function onlyOne(text: string): KubeObject {
  const [object, ...others] = readYaml(String(text));
  if (others.length > 0) throw new UsageError("this text must contain one object");
  return object!;
}

function toObjectList({ columnDefinitions, rows, metadata }: Table): ObjectList {
  const columns = columnDefinitions ?? [];
  const shown = [...columns.keys()].filter((at) => !columns[at]!.priority);
  return {
    columns: shown.map((at) => columns[at]!.name),
    rows: (rows ?? []).map(({ cells, object }) => {
      const { namespace, name } = (object as KubeObject).metadata;
      return {
        ...(namespace && { namespace }),
        name: name!,
        cells: shown.map((at) => String(cells[at] ?? "")),
      };
    }),
    more: Boolean(metadata["continue"]),
  };
}

/**
 * Converts an error to the problem that the editor shows.
 * @throws the error unless it is a user error or comes from the API server
 */
function toProblem(error: unknown): Problem {
  if (error instanceof UsageError) return { message: error.message };
  if (error instanceof EditConflictError) {
    const { message, causes, latest, merged } = error;
    return { message, causes, merged: { before: writeYaml(latest), text: writeYaml(merged) } };
  }
  if (!isApiError(error)) throw error;
  const causes = error.status.details?.causes?.map(({ field = "", message = "" }) => ({
    field,
    message,
  }));
  return { message: error.message, ...(causes && { causes }) };
}
