# The base of all five images: node and redis-server, which ../build.sh copies from the host.
FROM scratch
COPY rootfs /
ENV PATH=/bin NODE_ENV=production
