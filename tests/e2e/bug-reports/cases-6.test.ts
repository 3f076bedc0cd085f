import { testPart } from "./parts.ts";

testPart(6);
