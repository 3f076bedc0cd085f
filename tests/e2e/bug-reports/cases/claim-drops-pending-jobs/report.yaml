source: https://github.com/ThreeDotsLabs/watermill-redisstream/issues/24
language: Ruby
server: Sinatra on Puma with Redis Streams (the reported library is in Go)
cause: "After claiming a dead consumer's first pending message, the worker deletes that consumer with XGROUP DELCONSUMER, which discards its other pending messages."
repair: "Don't delete consumers while claiming; delete only those that have long been idle and have nothing pending."
truth: "18 of 647 acknowledged jobs were never done; the twin lost or repeated 0 of 532."
scenario: crash-worker
finding: crash-loses-jobs (worker), observed
