source: https://github.com/smg-project/smg/pull/1744
language: JavaScript
server: gRPC on Node's http2 (the report is a Python gRPC servicer with ZMQ)
cause: "On SIGTERM the server closes its channel to the inference engine before it drains gRPC, so the calls in flight fail."
repair: "Drain the gRPC server first and close the engine channel afterwards."
truth: "15 of 622 calls failed with INTERNAL; the twin failed 0 of 537."
scenario: rollout-model
finding: errors-after-sigterm (model), suspected
