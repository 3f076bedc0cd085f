FROM dockercoins-base
COPY shared /app/shared
COPY worker /app/worker
CMD ["node", "/app/worker/worker.ts"]
