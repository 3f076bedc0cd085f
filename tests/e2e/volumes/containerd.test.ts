import { volumeLifecycleSuite } from "./lifecycle.ts";

volumeLifecycleSuite("containerd");
