/**
 * Encodes OpenAPI v2 as protobuf, which kubectl up to 1.28 requests (message Document in gnostic's
 * openapi_v2.proto). JSON values without a message of their own (extensions, enums) are sent as
 * YAML text in an Any. Defaults are left out, as upstream prunes them from v2: client-go rejects
 * the whole document if its YAML parser can't read one of them.
 */

import {
  beginMessage,
  newWriter,
  type Writer,
  writeDouble,
  writeInt,
  writeText,
} from "../protobuf/fields.ts";
import type { SwaggerDocument } from "../swagger.ts";

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
type Json = Record<string, any>;

/** Upstream's media type without the "@", because Go's media type parser rejects that character. */
export const OPENAPI_PROTOBUF = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

export function encodeSwagger(document: SwaggerDocument): Uint8Array {
  const writer = newWriter();
  writeText(writer, 1, document.swagger);
  message(writer, 2, () => {
    writeText(writer, 1, document.info.title);
    writeText(writer, 2, document.info.version);
  });
  message(writer, 8, () => {
    for (const [path, item] of Object.entries(document.paths)) {
      writeNamedEntry(writer, 2, path, () => pathItem(writer, item));
    }
  });
  message(writer, 9, () => {
    for (const [name, schema] of Object.entries(document.definitions)) {
      writeNamedEntry(writer, 1, name, () => writeSchema(writer, schema));
    }
  });
  return writer.finish();
}

function message(writer: Writer, field: number, write: () => void): void {
  const start = beginMessage(writer, field);
  write();
  writer.end(start);
}

/**
 * Writes an entry of a map. gnostic's maps are lists of NamedX {name = 1, value = 2}, so that they
 * keep their order.
 */
function writeNamedEntry(writer: Writer, field: number, name: string, write: () => void): void {
  message(writer, field, () => {
    writeText(writer, 1, name);
    message(writer, 2, write);
  });
}

const METHODS: [name: string, field: number][] = [
  ["get", 2],
  ["put", 3],
  ["post", 4],
  ["delete", 5],
  ["patch", 8],
];

function pathItem(writer: Writer, item: Json): void {
  for (const [name, field] of METHODS) {
    if (item[name]) message(writer, field, () => operation(writer, item[name]));
  }
  for (const parameter of item["parameters"] ?? []) {
    message(writer, 9, () => parametersItem(writer, parameter));
  }
}

function operation(
  writer: Writer,
  {
    tags = [],
    description = "",
    operationId = "",
    produces = [],
    consumes = [],
    parameters = [],
    responses = {},
    schemes = [],
    ...rest
  }: Json,
): void {
  texts(writer, 1, tags);
  writeText(writer, 3, description);
  writeText(writer, 5, operationId);
  texts(writer, 6, produces);
  texts(writer, 7, consumes);
  for (const parameter of parameters) message(writer, 8, () => parametersItem(writer, parameter));
  message(writer, 9, () => {
    for (const [code, response] of Object.entries<Json>(responses)) {
      writeNamedEntry(writer, 1, code, () =>
        message(writer, 1, () => {
          writeText(writer, 1, response["description"] ?? "");
          if (response["schema"]) {
            message(writer, 2, () =>
              message(writer, 1, () => writeSchema(writer, response["schema"])),
            );
          }
        }),
      );
    }
  });
  texts(writer, 10, schemes);
  extensions(writer, 13, rest);
}

const texts = (writer: Writer, field: number, values: readonly string[]): void => {
  for (const value of values) writeText(writer, field, value);
};

/**
 * Writes a ParametersItem {parameter = 1 {body_parameter = 1 | non_body_parameter = 2 {query = 3 |
 * path = 4}}}.
 */
function parametersItem(writer: Writer, parameter: Json): void {
  message(writer, 1, () => {
    if (parameter["in"] === "body") {
      message(writer, 1, () => bodyParameter(writer, parameter));
    } else {
      message(writer, 2, () =>
        parameter["in"] === "query"
          ? queryParameter(writer, parameter)
          : pathParameter(writer, parameter),
      );
    }
  });
}

function bodyParameter(writer: Writer, parameter: Json): void {
  writeText(writer, 2, parameter["name"]);
  writeText(writer, 3, "body");
  if (parameter["required"]) writeInt(writer, 4, 1);
  message(writer, 5, () => writeSchema(writer, parameter["schema"]));
}

function queryParameter(writer: Writer, parameter: Json): void {
  message(writer, 3, () => {
    writeText(writer, 2, "query");
    writeText(writer, 3, parameter["description"] ?? "");
    writeText(writer, 4, parameter["name"]);
    writeText(writer, 6, parameter["type"]);
    writeInt(writer, 20, 1); // unique_items
  });
}

function pathParameter(writer: Writer, parameter: Json): void {
  message(writer, 4, () => {
    writeInt(writer, 1, 1); // required
    writeText(writer, 2, "path");
    writeText(writer, 3, parameter["description"] ?? "");
    writeText(writer, 4, parameter["name"]);
    writeText(writer, 5, parameter["type"]);
    writeInt(writer, 19, 1); // unique_items
  });
}

/** The field numbers of Schema's string fields, by JSON name. */
const TEXTS: Record<string, number> = { $ref: 1, format: 2, title: 3, description: 4, pattern: 13 };
const DOUBLES: Record<string, number> = { multipleOf: 6, maximum: 7, minimum: 9 };
const INTEGERS: Record<string, number> = {
  maxLength: 11,
  minLength: 12,
  maxItems: 14,
  minItems: 15,
  maxProperties: 17,
  minProperties: 18,
};
const FLAGS: Record<string, number> = {
  exclusiveMaximum: 8,
  exclusiveMinimum: 10,
  uniqueItems: 16,
};

function writeSchema(writer: Writer, schema: Json): void {
  for (const [key, value] of Object.entries(schema)) {
    if (TEXTS[key] !== undefined) {
      writeText(writer, TEXTS[key], value);
    } else if (DOUBLES[key] !== undefined) {
      writeDouble(writer, DOUBLES[key], value);
    } else if (INTEGERS[key] !== undefined) {
      writeInt(writer, INTEGERS[key], value);
    } else if (FLAGS[key] !== undefined) {
      writeInt(writer, FLAGS[key], value ? 1 : 0);
    } else {
      writeCompound(writer, key, value);
    }
  }
  extensions(writer, 31, schema);
}

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
function writeCompound(writer: Writer, key: string, value: any): void {
  switch (key) {
    case "required":
      return texts(writer, 19, value);
    case "enum":
      for (const item of value) message(writer, 20, () => writeText(writer, 2, yaml(item)));
      return;
    case "additionalProperties":
      return message(writer, 21, () => {
        if (typeof value === "boolean") {
          writeInt(writer, 2, value ? 1 : 0);
        } else {
          message(writer, 1, () => writeSchema(writer, value));
        }
      });
    case "type":
      return message(writer, 22, () => writeText(writer, 1, value));
    case "items":
      return message(writer, 23, () => message(writer, 1, () => writeSchema(writer, value)));
    case "properties":
      return message(writer, 25, () => {
        for (const [name, property] of Object.entries<Json>(value)) {
          writeNamedEntry(writer, 1, name, () => writeSchema(writer, property));
        }
      });
  }
}

function extensions(writer: Writer, field: number, members: Json): void {
  for (const [name, value] of Object.entries(members)) {
    if (name.startsWith("x-")) {
      writeNamedEntry(writer, field, name, () => writeText(writer, 2, yaml(value)));
    }
  }
}

/** Returns the value as YAML. JSON is valid YAML. */
const yaml = (value: unknown): string => `${JSON.stringify(value)}\n`;
