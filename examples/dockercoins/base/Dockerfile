# Node and the libraries it needs, gathered from this host by ../build.sh: no registry involved.
FROM scratch
ADD rootfs.tar /
ENV PATH=/bin NODE_ENV=production
