FROM dockercoins-base
COPY shared /app/shared
COPY rng /app/rng
EXPOSE 80
CMD ["node", "/app/rng/rng.ts"]
