// Requires: root
import { proveLayer } from "./fixture.ts";

proveLayer("node");
