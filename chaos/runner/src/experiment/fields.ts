// Types of fields that several parts of an experiment file have.
import { text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { duration as chaosMeshDuration } from "../kinds/schema.ts";

/** A Go duration, such as "300ms" or "1m30s". */
export const duration = z.string().regex(new RegExp(chaosMeshDuration["pattern"]));
export const someTexts = z.array(text).min(1);
