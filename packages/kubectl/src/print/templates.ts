/** The template formats of -o: JSONPath and Go templates. */
import type { Files } from "../environment.ts";
import { CommandError, PartlyPrintedError } from "../errors.ts";
import { executeGoTemplate, parseGoTemplate } from "./go-template/index.ts";
import { goSource, goText, quote } from "./go-text.ts";
import { compactJson } from "./json.ts";
import { parseTemplate, printAsJson, printTemplate } from "./json-path/index.ts";

/**
 * Writes an object as text.
 * @throws CommandError
 */
export type Print = (object: object) => string;

export interface TemplateFlags {
  readonly output: string;
  readonly template: string;
  readonly "allow-missing-template-keys": boolean;
}

export const PATH_FORMATS = ["jsonpath", "jsonpath-as-json", "jsonpath-file"];
export const GO_FORMATS = ["go-template", "go-template-file", "template", "templatefile"];
const FILE_FORMATS = ["jsonpath-file", "go-template-file", "templatefile"];

/**
 * Returns undefined if -o names no format with a template.
 * @throws CommandError
 */
export async function templatePrinter(
  flags: TemplateFlags,
  files: Files,
): Promise<Print | undefined> {
  const [format, inline = ""] = flags.template ? [flags.output] : splitFormat(flags.output);
  if (!PATH_FORMATS.includes(format) && !GO_FORMATS.includes(format)) return undefined;
  const given = flags.template || inline;
  if (given === "") throw new CommandError("template format specified but no template given");
  const template = FILE_FORMATS.includes(format) ? await templateFile(given, files) : given;
  const isStrict = !flags["allow-missing-template-keys"];
  return GO_FORMATS.includes(format)
    ? goPrinter(template, isStrict)
    : pathPrinter(format, template, isStrict);
}

/** Splits "jsonpath={.kind}". The template may contain "=". */
export function splitFormat(output: string): [format: string, template?: string] {
  const at = output.indexOf("=");
  return at < 0 ? [output] : [output.slice(0, at), output.slice(at + 1)];
}

/** Parses a template, and wraps errors as kubectl does. */
function parsed<T>(kind: string, template: string, parse: (text: string) => T): T {
  try {
    return parse(template);
  } catch (error) {
    throw new CommandError(`error parsing ${kind} ${template}, ${(error as Error).message}`, 1, {
      cause: error,
    });
  }
}

function pathPrinter(format: string, template: string, strict: boolean): Print {
  const parts = parsed("jsonpath", template, parseTemplate);
  const text = format === "jsonpath-as-json" ? printAsJson : printTemplate;
  return (object) => {
    try {
      return text(parts, object, { strict });
    } catch (error) {
      const reason = `Error executing template: ${(error as Error).message}. Printing more information for debugging the template:`;
      const details = `\ttemplate was:\n\t\t${template}\n\tobject given to jsonpath engine was:\n\t\t${goSource(object)}\n\n`;
      throw new CommandError(
        `error executing jsonpath ${quote(template)}: ${reason}\n${details}\n`,
        1,
        { cause: error },
      );
    }
  };
}

function goPrinter(text: string, strict: boolean): Print {
  const template = parsed("template", text, parseGoTemplate);
  return (object) => {
    const { text: done, failure } = executeGoTemplate(template, object, strict);
    if (failure === undefined) return done;
    const reason = `Error executing template: ${failure}. Printing more information for debugging the template:`;
    const details = `\ttemplate was:\n\t\t${text}\n\traw data was:\n\t\t${compactJson(object)}\n\tobject given to template engine was:\n\t\t${goText(object)}`;
    throw new PartlyPrintedError(
      `error executing template ${quote(text)}: ${failure}`,
      `${done}${reason}\n${details}\n\n`,
    );
  };
}

async function templateFile(path: string, files: Files): Promise<string> {
  const bytes = await files.read(path);
  if (!bytes) {
    throw new CommandError(
      `error reading --template ${path}, open ${path}: no such file or directory`,
    );
  }
  return new TextDecoder().decode(bytes);
}
