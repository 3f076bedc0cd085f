FROM dockercoins-base
COPY shared /app/shared
COPY webui /app/webui
EXPOSE 80
CMD ["node", "/app/webui/webui.ts"]
