#!/bin/sh
# Builds DockerCoins from this host's node and redis-server, so it needs no registry.
#   build.sh               builds the Docker images dockercoins/*:$TAG
#   build.sh --base        only builds their base image, for `docker compose build`
#   build.sh --no-docker   writes root file systems to dist/rootfs, for the process runtime
# TAG (v0.1) is the images' tag, NODE_BINARY the node binary (the repository's own), and OUT the directory that is used instead of dist.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
repository=$(cd "$here/../.." && pwd)
out=${OUT:-$here/dist}
TAG=${TAG:-v0.1}
NODE=${NODE_BINARY:-$(echo "$repository"/node_modules/node-linux-*/bin/node)} # npm sets NODE to its own node, which may be too old
[ -x "$NODE" ] || NODE=$(command -v node)
mode=${1:-}

# copy_with_libraries ROOT BINARY NAME: the binary as /bin/NAME, and every library it loads, where the loader looks.
copy_with_libraries() {
  mkdir -p "$1/bin"
  cp -L "$2" "$1/bin/$3"
  libraries=$(ldd "$2" | sed -n -e 's/.*=> \(\/[^ ]*\) .*/\1/p' -e 's/^[[:space:]]*\(\/[^ ]*\) .*/\1/p')
  for library in $libraries; do
    # Libraries of an unpacked package go where the system would have them.
    target=$1${library#*/redis-packages}
    mkdir -p "$(dirname "$target")"
    cp -L "$library" "$target"
    # Name lookup is loaded on demand, so ldd does not see it (only before glibc 2.34).
    case $library in
      */libc.so.6)
        for extra in libnss_dns.so.2 libnss_files.so.2 libresolv.so.2; do
          [ -e "$(dirname "$library")/$extra" ] && cp -L "$(dirname "$library")/$extra" "$(dirname "$target")/"
        done ;;
    esac
  done
}

rm -rf "$out/rootfs" "$out/base"
base=$out/base/rootfs
mkdir -p "$base/etc" "$base/tmp" "$base/proc" "$base/sys" "$base/dev" "$base/var/run"
chmod 1777 "$base/tmp"
echo 'root:x:0:0:root:/:/bin/sh' > "$base/etc/passwd"
echo 'root:x:0:' > "$base/etc/group"
echo 'hosts: files dns' > "$base/etc/nsswitch.conf"
copy_with_libraries "$base" "$NODE" node
redis=$(sh "$here/find-redis.sh" "$out/redis-packages")
LD_LIBRARY_PATH=$(ls -d "${redis%/usr/bin/*}"/usr/lib/*-linux-gnu 2>/dev/null || true) copy_with_libraries "$base" "$redis" redis-server

if [ "$mode" = --no-docker ]; then
  mkdir "$out/rootfs"
  # With hard links, the binaries are only on disk once.
  for service in redis rng hasher worker webui; do cp -al "$base" "$out/rootfs/$service"; done
  cp "$here/redis/redis.conf" "$out/rootfs/redis/etc"
  for service in rng hasher worker webui; do
    mkdir "$out/rootfs/$service/app"
    cp -R "$here/shared" "$here/$service" "$out/rootfs/$service/app"
  done
  echo "root file systems are in $out/rootfs"
  exit
fi

command -v docker >/dev/null || { echo "build.sh: docker not found. For the process runtime, run build.sh --no-docker" >&2; exit 1; }
docker build -q -t dockercoins-base -f "$here/base/Dockerfile" "$out/base"
rm -rf "$out/base"
echo "built dockercoins-base"
[ "$mode" != --base ] || exit 0

for service in redis rng hasher worker webui; do
  docker build -q -t "dockercoins/$service:$TAG" -f "$here/$service/Dockerfile" "$here"
done
echo "built dockercoins/{redis,rng,hasher,worker,webui}:$TAG"
