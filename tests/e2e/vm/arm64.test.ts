import { ARCHITECTURES } from "./debian.ts";
import { machineSuite } from "./ways.ts";

machineSuite(ARCHITECTURES.arm64);
