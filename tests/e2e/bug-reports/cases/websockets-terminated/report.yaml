source: https://github.com/sky1wu/Bili-SyncPlay/pull/219
language: JavaScript
server: Node with ws
cause: "The graceful shutdown ends WebSockets with terminate(), which drops TCP without a close handshake, so clients see 1006."
repair: "Send close 1001 first, and terminate only the clients that haven't answered after 2 s."
truth: "10 of 10 WebSockets ended with 1006; in the twin all 10 ended with 1001 and reconnected."
scenario: rollout-sync
finding: websockets-cut (sync), observed
