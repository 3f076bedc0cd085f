#!/bin/sh
# Creates simulated hosts on this Linux computer for trying `flotilla init` and `flotilla join`. Requires root.
#
#   flotilla hosts up berlin madrid     starts hosts, each in its own network with a firewall, and a router between them
#   flotilla hosts up --nat rome        starts a host behind its own NAT router
#   flotilla hosts up --offline oslo    doesn't connect the router with this computer's networks, so no image can be pulled
#   flotilla hosts enter berlin         opens a shell on a host, or runs the given command
#   flotilla hosts off berlin           powers off a host, like a power failure; up restarts it
#   flotilla hosts down                 removes all of them
#
#   [berlin 10.61.1.2] ── 10.61.1.1 [router] 10.61.2.1 ── [madrid 10.61.2.2]
#                                   10.61.3.1 ── 10.61.3.2 [router with NAT] 192.168.1.1 ── [rome 192.168.1.2]
#
# Each host has its own network, processes, hostname, home directory, /etc, /var/lib, /var/log, /run and /tmp. This computer's other files
# and its kernel settings are read-only there. HOSTS_DIR is the directory for all of this.
set -eu
dir=${HOSTS_DIR:-/var/lib/flotilla-hosts}
case $dir in /*) ;; *) dir=$PWD/$dir ;; esac
OWN="/etc /var/log /var/lib" # /var/lib comes last, because it may hide HOSTS_DIR
MARKER=.flotilla-hosts
HOST_HOME=/var/lib/root
UPLINK=169.254.78 # slirp4netns relays DNS at .3
install=$(cd "$(dirname "$0")/../.." && pwd)

# `down` deletes the directory, so it must be empty or have the marker that `up` writes.
check_directory() {
  [ ! -e "$dir" ] || [ -e "$dir/$MARKER" ] || { [ -d "$dir" ] && [ -z "$(ls -A "$dir/")" ]; } && return
  echo "flotilla hosts: $dir isn't empty and wasn't created by 'flotilla hosts up'. Nothing was changed; set HOSTS_DIR to another directory" >&2
  exit 1
}

pid() { cat "$dir/$1/pid"; }
# Pids are reused, so a process is identified by the boot and its start time too.
identity() { echo "$(cat /proc/sys/kernel/random/boot_id) $(sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d' ' -f20)"; }
runs() { [ -s "$dir/$1/started" ] && [ -e "/proc/$(pid "$1")/ns/net" ] && [ "$(identity "$(pid "$1")")" = "$(cat "$dir/$1/started")" ]; }
private_dir() { echo "$dir/$1/$(echo "$2" | tr / _)"; }

inside() { # NAME COMMAND…
  name=$1
  shift
  nsenter --target="$(pid "$name")" --mount --net --uts --pid -- "$@"
}

# Starts the init process of a host or router, and records its PID. Further flags are passed to unshare.
# The script finds its directory in HOST_DIR.
start() { # NAME SCRIPT FLAGS…
  name=$1 script=$2
  shift 2
  rm -f "$dir/$name/ready" "$dir/$name/started"
  HOST_DIR=$dir/$name setsid unshare --net "$@" sh -c "$script" >"$dir/$name/log" 2>&1 </dev/null &
  holder=$!
  until [ -e "$dir/$name/ready" ]; do
    kill -0 $holder 2>/dev/null || { cat "$dir/$name/log" >&2; exit 1; }
    sleep 0.1
  done
  child=$(cat "/proc/$holder/task/$holder/children")
  echo "${child%% *}" >"$dir/$name/pid"
  [ "$child" ] || echo $holder >"$dir/$name/pid"
  identity "$(pid "$name")" >"$dir/$name/started"
}

# Starts a router, unless it runs already.
router() { # NAME
  runs "$1" && return
  mkdir -p "$dir/$1"
  start "$1" 'ip link set lo up && echo 1 >/proc/sys/net/ipv4/ip_forward && touch "$HOST_DIR/ready" && exec sleep infinity'
}

# Gives the router an uplink. slirp4netns opens the connections as a process, so this computer's routes and firewall stay as they are.
uplink() {
  runs .uplink && return
  command -v slirp4netns >/dev/null || { echo "The hosts can't pull images, because slirp4netns is not installed" >&2; return; }
  mkdir -p "$dir/.uplink"
  : >"$dir/.uplink/ready"
  setsid slirp4netns --configure --disable-host-loopback --cidr=$UPLINK.0/24 --ready-fd=3 "$(pid .router)" uplink \
    3>"$dir/.uplink/ready" >"$dir/.uplink/log" 2>&1 </dev/null &
  echo $! >"$dir/.uplink/pid"
  identity $! >"$dir/.uplink/started"
  until [ -s "$dir/.uplink/ready" ]; do
    runs .uplink || { echo "The hosts can't pull images: $(head -n 1 "$dir/.uplink/log")" >&2; return; }
    sleep 0.1
  done
  # Packets for hosts, pods and Services must not reach real devices that have these addresses.
  for range in 10.61.0.0/16 192.168.1.2 10.244.0.0/16 10.96.0.0/12; do on_network_of .router ip route replace unreachable $range; done
  on_network_of .router nft 'table ip uplink { chain outgoing { type nat hook postrouting priority 100; oifname "uplink" masquerade; }; }'
}

on_network_of() { # NAME COMMAND…
  net=/proc/$(pid "$1")/ns/net
  shift
  nsenter --net="$net" "$@"
}

# Connects a router to a host or to another router with a veth pair. The router gets address .1 in this subnet, and the peer .2.
connect() { # ROUTER CARD NAME NETWORK
  on_network_of "$1" ip -batch - <<END
link add $2 type veth peer name eth0 netns $(pid "$3")
address add $4.1/24 dev $2
link set $2 up
END
  on_network_of "$3" sh -c "ip address add $4.2/24 dev eth0 && ip link set eth0 up && ip route add default via $4.1"
}

# A home router: it masquerades outgoing packets, and only lets replies in. The body runs in a subshell,
# so it can't change the caller's variables.
home() ( # NAME CARD NETWORK
  runs "$1" && return
  router "$1"
  connect .router "$2" "$1" "$3"
  on_network_of "$1" nft -f - <<END
table ip home {
  chain outgoing { type nat hook postrouting priority 100; oifname "eth0" masquerade; }
  chain forward { type filter hook forward priority 0; iifname "eth0" ct state new drop; }
}
END
)

# Makes this computer's files and global sysctls read-only on a host. Its kubelet needs /sys and /dev. If Flotilla or the hosts are in
# /tmp, that stays shared, because a private one would hide them.
protect() { # NAME
  case $dir:$install in /tmp/* | *:/tmp/*) tmp="--rbind /tmp" ;; *) tmp="-t tmpfs tmpfs" ;; esac
  inside "$1" sh -es -- "$tmp" "$HOST_HOME" <<'END'
mount -n $1 /tmp
mkdir -p "$2"
for path in /proc/sys /proc/sys/net /proc/sysrq-trigger; do [ ! -e $path ] || mount -n --bind $path $path; done
mounts=$(findmnt --list --noheadings --output TARGET)
printf '%s\n' "$mounts" | while read -r point; do
  # The host's own /proc hides a container's other mounts there.
  case $point/ in /proc/sys/ | /proc/sysrq-trigger/) ;; /proc/* | /sys/* | /dev/* | /etc/* | /var/lib/* | /var/log/* | /run/* | /tmp/*) continue ;; esac
  # Hidden mounts are listed too.
  if mountpoint -q "$point"; then mount -n -o remount,bind,ro "$point"; fi
done
END
}

up() {
  name=$1
  runs "$name" && return
  echo "$name" | grep -Eqx '[a-z]([-a-z0-9]{0,61}[a-z0-9])?' || { echo "$name: use lower-case letters, digits and -" >&2; exit 1; }
  [ -e "$dir/$name/number" ] || { mkdir -p "$dir/$name" && ls "$dir" | wc -l >"$dir/$name/number"; }
  number=$(cat "$dir/$name/number")
  [ -z "$nat" ] || touch "$dir/$name/nat"
  mounts=
  for path in $OWN; do
    own=$(private_dir "$name" "$path")
    mounts="$mounts && mount --bind \"\$HOST_DIR/${own##*/}\" $path"
    [ -d "$own" ] && continue
    mkdir -p "$own"
    # The real host's container networks don't exist there. The two files are written below, which must not follow a symlink.
    [ "$path" != /etc ] || { cp -a /etc/. "$own" && rm -rf "$own/cni" "$own/hostname" "$own/hosts"; }
  done
  mkdir -p "$dir/$name/cgroup"
  # A new sysfs shows the host's own network interfaces. `ready` is in the working directory, whose path the mounts may hide.
  # The shell reaps orphaned processes, as an init system does.
  start "$name" "cd \"\$HOST_DIR\" && mount --make-rprivate / && mount --rbind /sys/fs/cgroup cgroup && mount -t sysfs sysfs /sys &&
    mount --rbind cgroup /sys/fs/cgroup $mounts && mount -t tmpfs tmpfs /run && hostname $name &&
    echo $name >/etc/hostname && echo 127.0.0.1 localhost >/etc/hosts && ip link set lo up && touch ready &&
    while :; do sleep 2147483647 & wait; done" --mount --uts --pid --fork --kill-child --mount-proc
  protect "$name" || { off "$name"; exit 1; }
  subnet=10.61.$number
  if [ -e "$dir/$name/nat" ]; then
    home ".home-$name" "lan$number" "$subnet"
    subnet=192.168.1
    connect ".home-$name" lan "$name" "$subnet"
  else
    connect .router "lan$number" "$name" "$subnet"
  fi
  # `hostname -i` prints the address that the name has here.
  inside "$name" sh -c 'echo "$1 $0" >>/etc/hosts' "$name" "$subnet.2"
  # This computer's nameserver may be on its loopback address.
  ! runs .uplink || inside "$name" sh -c 'rm -f /etc/resolv.conf && echo "nameserver $0" >/etc/resolv.conf' $UPLINK.3
  inside "$name" nft -f - <<END
# Only the ports that docs/guides/multi-host.md names are open to other hosts.
table inet firewall {
  chain input {
    type filter hook input priority 0; policy accept;
    iifname != "eth0" accept
    ct state established,related accept
    meta l4proto icmp accept
    tcp dport { 2379, 2380, 6443, 10250, 10270, 30000-32767 } accept
    udp dport 8472 accept
    drop
  }
  chain forward {
    type filter hook forward priority 0; policy accept;
    iifname "eth0" ct state new drop
  }
}
END
  echo "$name has the address $subnet.2"
}

off() { runs "$1" && kill -9 "$(pid "$1")" || true; }

down() {
  check_directory
  [ -d "$dir" ] || return 0
  for path in "$dir"/*/ "$dir"/.[!.]*/; do [ -d "$path" ] && off "$(basename "$path")"; done
  # All hosts share one cgroup hierarchy. Their cgroups can be removed once the last process has exited.
  for path in "$dir"/*/; do
    [ -e "$path/number" ] || continue
    cgroup="*/flotilla-host-$(basename "$path")"
    for try in 1 2 3 4 5 6 7 8 9 10; do
      left=$(find /sys/fs/cgroup -depth -type d \( -path "$cgroup" -o -path "$cgroup/*" -o -path "$cgroup-pods" -o -path "$cgroup-pods/*" \) 2>/dev/null) || true
      [ "$left" ] || break
      [ $try = 1 ] || sleep 0.5
      echo "$left" | xargs rmdir 2>/dev/null || true
    done
  done
  # Only hosts and routers are deleted, and not what the user has put beside them.
  for path in "$dir"/* "$dir"/.router "$dir"/.uplink "$dir"/.home-*; do
    case ${path##*/} in .*) ;; *) [ -e "$path/number" ] || continue ;; esac
    rm -rf "$path"
  done
  rm -f "$dir/$MARKER"
  rmdir "$dir" 2>/dev/null || echo "flotilla hosts: kept $dir" >&2
}

command=${1:-}
[ $# -gt 0 ] && shift
case $command in
  up)
    nat= offline=
    while :; do
      case ${1:-} in --nat) nat=yes ;; --offline) offline=yes ;; *) break ;; esac
      shift
    done
    check_directory
    mkdir -p "$dir"
    touch "$dir/$MARKER"
    router .router
    if [ "$offline" ]; then
      ! runs .uplink || { echo "flotilla hosts: the router is online; for --offline, run 'flotilla hosts down' first" >&2; exit 1; }
      touch "$dir/.router/offline"
    fi
    [ -e "$dir/.router/offline" ] || uplink
    for name in "$@"; do up "$name"; done
    ;;
  enter)
    name=${1:?which host?}
    shift
    runs "$name" || { echo "$name is not running; start it with: flotilla hosts up $name" >&2; exit 1; }
    [ $# -gt 0 ] || set -- env "PS1=$name# " sh
    # The command is `flotilla` on all hosts, also in what it prints.
    PATH=$PATH:$install
    unset FLOTILLA_PROJECT FLOTILLA_LAUNCHER
    export FLOTILLA_COMMAND=flotilla HOME=$HOST_HOME
    inside "$name" sh -c 'cd "$0" 2>/dev/null || cd /; exec "$@"' "$PWD" "$@"
    ;;
  off) off "$1" ;;
  down) down ;;
  *)
    [ -z "$command" ] || echo "flotilla hosts: unknown command \"$command\"" >&2
    sed -n '2,/^set/s/^# \{0,1\}//p' "$0"
    exit 2
    ;;
esac
