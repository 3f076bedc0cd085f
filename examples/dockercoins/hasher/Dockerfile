FROM dockercoins-base
COPY shared /app/shared
COPY hasher /app/hasher
EXPOSE 80
CMD ["node", "/app/hasher/hasher.ts"]
