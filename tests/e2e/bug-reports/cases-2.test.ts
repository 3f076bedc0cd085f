import { testPart } from "./parts.ts";

testPart(2);
