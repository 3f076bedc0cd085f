#!/bin/sh
# Prints the path of redis-server: the installed one, else Debian's packages, which are fetched and unpacked but not installed.
# Usage: find-redis.sh DIRECTORY, where the packages are kept
set -eu
if command -v redis-server; then exit; fi
here=$(cd "$(dirname "$0")" && pwd)
for packages in "$here/dist/redis-packages" "$1"; do
  if [ -e "$packages/usr/bin/redis-server" ]; then echo "$packages/usr/bin/redis-server"; exit; fi
done
mkdir -p "$packages/partial"
fetch="apt-get -qq -y --no-install-recommends --download-only -o Dir::Cache::archives=$packages -o Debug::NoLocking=1 install redis-server"
$fetch >&2 || { apt-get -qq update >&2 && $fetch >&2; } || {
  echo "redis-server is not installed, and its packages could not be fetched (apt-get install redis-server)" >&2
  exit 1
}
for package in "$packages"/*.deb; do dpkg-deb -x "$package" "$packages"; done
rm -f "$packages"/*.deb
echo "$packages/usr/bin/redis-server"
