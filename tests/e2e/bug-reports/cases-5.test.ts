import { testPart } from "./parts.ts";

testPart(import.meta.filename);
