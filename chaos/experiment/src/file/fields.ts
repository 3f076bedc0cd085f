// Types of fields that several parts of an experiment file have.
import { text, textMap } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { duration as chaosMeshDuration } from "../kinds/schema.ts";

/** A Go duration, such as "300ms" or "1m30s". */
export const duration = z.string().regex(new RegExp(chaosMeshDuration["pattern"]));
export const someTexts = z.array(text).min(1);

export const HTTP_METHODS = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] as const;

/** What an HTTP request has besides its URL. */
export const HTTP_REQUEST = {
  method: z.enum(HTTP_METHODS).optional().describe("The request method. Defaults to `GET`."),
  headers: textMap.optional().describe("The request headers, such as `host`."),
  body: z.string().max(65_536).optional().describe("The request body."),
};
