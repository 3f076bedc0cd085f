#!/bin/sh
# Builds Flotilla's image (flotilla/node:dev) without any base image: the root file system is put together
# from the host's binaries and their shared libraries. KUBECTL and HELM override the binaries on the PATH.
# Where Docker can pull images, `docker compose up` builds it from deploy/Dockerfile.
set -eu
cd "$(dirname "$0")/.."
IMAGE="${1:-flotilla/node:dev}"

node tools/run.mjs tools/start.ts --prepare
NODE=$(echo node_modules/node-linux-*/bin/node)
command -v docker >/dev/null || { echo "docker not found; it is required to build the image" >&2; exit 1; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root="$work/rootfs"
mkdir -p "$root/usr/bin" "$root/usr/sbin" "$root/usr/lib64" "$root/opt/flotilla/dist" \
  "$root/tmp" "$root/proc" "$root/sys" "$root/dev" "$root/etc" "$root/run" "$root/usr/local/bin" "$root/var/lib" "$root/var/log" "$root/root"
for link in bin sbin lib lib64; do ln -s "usr/$link" "$root/$link"; done
ln -s /run "$root/var/run"

# Copies a binary with its shared libraries.
take() {
  [ -e "$root$2" ] || { mkdir -p "$(dirname "$root$2")"; cp -L "$1" "$root$2"; }
  takeLibraries "$1"
}
# Copies the shared libraries of binaries to the same paths. ldd is slow to start, so it gets many binaries at once.
takeLibraries() {
  ldd "$@" 2>/dev/null | sed -n 's/.*=> \(\/[^ ]*\).*/\1/p; s/^[[:space:]]\{1,\}\(\/[^ ]*\).*/\1/p' | sort -u | while read -r lib; do
    target=${lib#*/redis-packages} # a program that is unpacked, but not installed
    target="/usr${target#/usr}"
    [ -e "$root$target" ] || { mkdir -p "$root${target%/*}"; cp -L "$lib" "$root$target"; }
  done
}

set --
for program in sh cat ls cp mv rm mkdir rmdir ln mount umount unshare nsenter setpriv crun catatonit chroot hostname sleep env ps kill tar id true readlink stat du mkfifo mknod setsid timeout tee realpath find xargs seq expr test printf echo nice renice prlimit losetup mkfs.ext4 e2fsck debugfs resize2fs ldd bash false sync install dd df pgrep pkill free uptime top dirname basename cut sort uniq wc tr grep sed awk date touch uname whoami tail head sha256sum chmod chown flock setcap stty script curl base64 ip ss bridge iptables nft tc; do
  # `command -v` doesn't return a path for shell builtins.
  for bin_dir in /usr/sbin /usr/bin /sbin /bin; do
    [ -x "$bin_dir/$program" ] || continue
    set -- "$@" "$bin_dir/$program"
    case "$bin_dir" in */sbin) cp -L "$bin_dir/$program" "$root/usr/sbin/" ;; *) cp -L "$bin_dir/$program" "$root/usr/bin/" ;; esac
    break
  done
done
takeLibraries "$@"
# Small tools such as vi and wget come from busybox. Its directory is last on the PATH, so it shadows nothing.
if command -v busybox >/dev/null; then
  take "$(command -v busybox)" /usr/bin/busybox
  mkdir -p "$root/opt/busybox"
  busybox --install -s "$root/opt/busybox"
else echo "busybox not found: in containers of this image, most labs won't work" >&2; fi
KUBECTL=${KUBECTL:-$(command -v kubectl || true)}
if [ -x "$KUBECTL" ]; then take "$KUBECTL" /usr/bin/kubectl
else echo "kubectl not found: in containers of this image, labs and the terminals of pods won't work" >&2; fi
HELM=${HELM:-$(command -v helm || true)}
if [ -x "$HELM" ]; then take "$HELM" /usr/bin/helm
else echo "helm not found: this image won't have it" >&2; fi
if command -v bindfs >/dev/null; then take "$(command -v bindfs)" /usr/bin/bindfs
else echo "bindfs not found: with this image, Docker Compose only starts if the workspace belongs to root" >&2; fi
# Tools for working in the container. git runs its HTTP transport as a separate binary.
for program in /usr/bin/mktemp /usr/bin/jq /usr/bin/less /usr/bin/nano /usr/bin/findmnt /usr/bin/mountpoint /usr/bin/slirp4netns /usr/bin/strace /usr/bin/git /usr/lib/git-core/git-remote-http; do
  if [ -x $program ]; then take $program $program
  else echo "$program not found: this image won't have it" >&2; fi
done
if [ -d "$root/usr/lib/git-core" ]; then
  ln -s git-remote-http "$root/usr/lib/git-core/git-remote-https"
  for name in git git-upload-pack git-receive-pack; do ln -s /usr/bin/git "$root/usr/lib/git-core/$name"; done
fi
for data in /usr/share/bash-completion/bash_completion /usr/share/bash-completion/completions/git /usr/share/git-core/templates \
  /usr/lib/terminfo /usr/share/terminfo/x; do
  if [ -e $data ]; then cp -R --parents $data "$root"; fi
done
cp deploy/bashrc "$root/root/.bashrc"
cp deploy/bashrc "$root/etc/flotilla.bashrc"
# A lab makes an image with Redis.
if redis=$(examples/dockercoins/find-redis.sh "$PWD/examples/dockercoins/dist/redis-packages"); then
  LD_LIBRARY_PATH=$(ls -d "${redis%/usr/bin/*}"/usr/lib/*-linux-gnu 2>/dev/null || true)
  export LD_LIBRARY_PATH
  take "$redis" /usr/bin/redis-server
  unset LD_LIBRARY_PATH
else echo "redis-server not found: in containers of this image, the lab about DockerCoins won't work" >&2; fi
# The registry's package is only unpacked, because installing it would start a service on this host.
if ! registry=$(command -v docker-registry); then
  (cd "$work" && apt-get download -qq docker-registry && dpkg-deb --extract docker-registry_*.deb registry) >&2 ||
    { echo "docker-registry (CNCF Distribution) is not on the PATH, and its package could not be downloaded" >&2; exit 1; }
  registry=$work/registry/usr/bin/docker-registry
fi
take "$registry" /usr/bin/docker-registry
# Nodes have the standard CNI plugins in /opt/cni/bin.
for plugins in /usr/lib/cni /opt/cni/bin ""; do [ -x "$plugins/loopback" ] && break; done
if [ -n "$plugins" ]; then
  cp -RL "$plugins" "$root/usr/lib/cni"
  takeLibraries "$plugins"/*
else echo "CNI plugins not found: the nodes of this image will only have the built-in ones" >&2; fi
# Each node runs a Docker engine.
for program in docker dockerd docker-init docker-proxy containerd containerd-shim-runc-v2 runc; do
  if path=$(command -v $program); then take "$path" /usr/bin/$program
  else echo "$program not found: with this image, Docker Compose may need FLOTILLA_RUNTIME=process" >&2; fi
done
for plugin in compose buildx; do
  path=$(docker info --format "{{range .ClientInfo.Plugins}}{{if eq .Name \"$plugin\"}}{{.Path}}{{end}}{{end}}")
  if [ -x "$path" ]; then take "$path" /usr/libexec/docker/cli-plugins/docker-$plugin
  else echo "docker $plugin not found: the nodes of this image won't have it" >&2; fi
done
if [ -x /usr/bin/sudo ]; then
  for file in /usr/bin/sudo /usr/libexec/sudo/sudoers.so /usr/lib/*/security/pam_permit.so; do take "$file" "$file"; done
else echo "sudo not found: this image won't have it" >&2; fi
# Disk faults load libfuse at run time.
set -- /usr/lib/*/libfuse3.so.[34]
if [ -e "$1" ]; then take "$1" "$1"
else echo "libfuse 3 not found: in containers of this image, most disk faults won't work" >&2; fi
# xtables finds its extensions at run time.
for extensions in /usr/lib/*/xtables; do [ -d "$extensions" ] && cp -R --parents "$extensions" "$root" 2>/dev/null || true; done

take "$NODE" /usr/bin/node
if command -v strip >/dev/null; then strip "$root/usr/bin/node"; fi # its symbols take 18 MB
takeLibraries dist/*.node
cp -R dist/*js dist/*.node dist/dashboard "$root/opt/flotilla/dist/"
"$NODE" "$root/opt/flotilla/dist/precompile.mjs"
cp -R deploy/monitoring deploy/start.sh deploy/compose.sh LICENSE dist/THIRD_PARTY_NOTICES.txt "$root/opt/flotilla/"
mkdir "$root/opt/flotilla/learn"
cp -R learn/images learn/labs learn/drills "$root/opt/flotilla/learn/"
tar -c --exclude=dist --exclude=node_modules examples | tar -C "$root/opt/flotilla" -x
if [ -e company-ca.pem ]; then install -D -m 644 company-ca.pem "$root/etc/flotilla/ca.crt"; fi
cp deploy/flotilla.sh "$root/usr/local/bin/flotilla"
printf 'root:x:0:0:root:/root:/bin/bash\nnobody:x:65534:65534:nobody:/:/bin/false\n' >"$root/etc/passwd"
printf 'root:x:0:\nnogroup:x:65534:\n' >"$root/etc/group"
printf 'PRETTY_NAME="Flotilla node"\nID=flotilla\n' >"$root/etc/os-release"
printf 'icmp 1\ntcp 6\nudp 17\nipv6-icmp 58\nsctp 132\n' >"$root/etc/protocols"
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
[ -d /etc/ssl/certs ] && mkdir -p "$root/etc/ssl/certs" && cp -L /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/" 2>/dev/null || true
for nss in /lib/*/libnss_files.so.2 /lib/*/libnss_dns.so.2 /lib/*/libresolv.so.2; do [ -e "$nss" ] && cp -L --parents "/usr${nss#/usr}" "$root" 2>/dev/null || true; done

# The entrypoint and environment are defined once, at the end of deploy/Dockerfile.
{ printf 'FROM scratch\nCOPY rootfs/ /\n'; grep -E '^(ENV|LABEL|VOLUME|EXPOSE|WORKDIR|STOPSIGNAL|ENTRYPOINT|CMD) ' deploy/Dockerfile; } >"$work/Dockerfile"
last=$(docker images --quiet --no-trunc "$IMAGE")
docker build -q -t "$IMAGE" "$work" >/dev/null
# Remove the previous image, which is now dangling, unless a container still uses it.
if [ -n "$last" ] && [ "$(docker image inspect --format '{{len .RepoTags}}' "$last")" = 0 ]; then docker rmi "$last" >/dev/null 2>&1 || true; fi
echo "$IMAGE"
