import { testPart } from "./parts.ts";

testPart(4);
