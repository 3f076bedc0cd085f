import { ARCHITECTURES } from "./debian.ts";
import { vmSuite } from "./ways.ts";

vmSuite(ARCHITECTURES.arm64);
