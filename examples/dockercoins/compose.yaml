# DockerCoins on one host. Run `./build.sh --base` first, and then `docker compose up --build`.
services:
  redis:
    image: ${REGISTRY:-dockercoins}/redis:${TAG:-v0.1}
    build: { context: ., dockerfile: redis/Dockerfile }
  rng:
    image: ${REGISTRY:-dockercoins}/rng:${TAG:-v0.1}
    build: { context: ., dockerfile: rng/Dockerfile }
  hasher:
    image: ${REGISTRY:-dockercoins}/hasher:${TAG:-v0.1}
    build: { context: ., dockerfile: hasher/Dockerfile }
  worker:
    image: ${REGISTRY:-dockercoins}/worker:${TAG:-v0.1}
    build: { context: ., dockerfile: worker/Dockerfile }
  webui:
    image: ${REGISTRY:-dockercoins}/webui:${TAG:-v0.1}
    build: { context: ., dockerfile: webui/Dockerfile }
    ports: ["30001:80"]
