#!/bin/sh
# Stops Kvorum and everything it runs on this host: services, containers, mounts, network interfaces and rules. Keeps the data.
# A node that leaves its cluster calls it with --keep-services.
[ "$(id -u)" = 0 ] || exec sudo ${K3S_DATA_DIR:+--preserve-env=K3S_DATA_DIR} "$0" "$@"
# The service's data directory.
[ -n "${K3S_DATA_DIR:-}" ] ||
  K3S_DATA_DIR=$(cat /etc/systemd/system/k3s*.service.env /etc/rancher/k3s/k3s*.env 2>/dev/null |
    sed -n "s/^\(export \)\{0,1\}K3S_DATA_DIR=[\"']\(.*\)[\"']\$/\2/p" | head -n 1)
data=${K3S_DATA_DIR:-/var/lib/rancher/k3s}
# Use the programs that the node selected, or else the bundled ones.
PATH=/run/k3s/bin:$PATH:/usr/sbin:/sbin:$data/data/current/programs/bin

if [ "${1:-}" != --keep-services ]; then
  for service in /etc/systemd/system/k3s*.service; do
    [ ! -s "$service" ] || systemctl stop "$(basename "$service")"
  done
  for service in /etc/init.d/k3s*; do
    [ ! -x "$service" ] || "$service" stop
  done
fi

# Prints root's processes in this PID namespace whose command line matches the pattern.
processes() {
  for process in /proc/[0-9]*; do
    # shellcheck disable=SC2254 # a pattern
    case $(tr '\0' ' ' 2>/dev/null <"$process/cmdline") in $1) ;; *) continue ;; esac
    [ "$(readlink "$process/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] || continue
    ! grep -qs '^Uid:[[:space:]]*0[[:space:]]' "$process/status" || echo "${process#/proc/}"
  done
}

# The watchdog would start the standby again.
for pattern in '* kvorum-watchdog *' '*.StandbyMain /run/k3s/standby*'; do
  for pid in $(processes "$pattern"); do
    kill -9 "$pid" 2>/dev/null
  done
done
# Other servers take a virtual IP only when this host no longer has it.
sed -n 's/^virtual-ips //p' /run/k3s/standby/state 2>/dev/null | tr ' ' '\n' | while read -r address; do
  ip -o address show to "$address" | while read -r _ device _ cidr _; do ip address delete "$cidr" dev "$device"; done
done

# Stop containers first: killing a shim would orphan its containers.
with_descendants() {
  for process in "$@"; do
    echo "$process"
    # shellcheck disable=SC2046
    with_descendants $(grep -ls "^PPid:[[:space:]]*$process\$" /proc/[0-9]*/status | cut -d/ -f3)
  done
}
shims=$(processes '*containerd-shim* -address /run/k3s/containerd/containerd.sock*')
# shellcheck disable=SC2046,SC2086
[ -z "$shims" ] || kill -9 $(with_descendants $shims) 2>/dev/null
for pid in $(processes '*containerd*/agent/etc/containerd/config.toml*'); do
  kill -9 "$pid" 2>/dev/null
done

unmount_below() {
  # Unmount the deepest first, and twice, because mounts can be stacked.
  for _ in 1 2; do
    awk -v place="$1" '$2 == place || index($2, place "/") == 1 { print $2 }' /proc/self/mounts | sort -r |
      while read -r mount; do umount -f -- "$mount" 2>/dev/null || umount -l -- "$mount" 2>/dev/null; done
  done
}
# A frozen replicated volume cannot be unmounted, and its containers are dead.
devices=$(ls /run/kvorum-volumes/devices 2>/dev/null)
for minor in $devices; do
  ! grep -q "^$minor: .* s.....\$" /proc/drbd || { drbdsetup-84 detach "$minor" --force && drbdsetup-84 resume-io "$minor"; }
done
rm -f /run/kvorum-volumes/by-name/*
unmount_below /run/kvorum-volumes
unmount_below /run/k3s
unmount_below /var/lib/kubelet/pods
unmount_below /var/lib/kubelet/plugins
# The link exists while the kubelet uses another root-dir.
if [ -L /var/lib/kubelet/root-dir ] && root=$(readlink -f /var/lib/kubelet/root-dir); then
  unmount_below "$root/pods"
  unmount_below "$root/plugins"
fi
unmount_below "$data/agent/containerd"
for space in /run/netns/cni-*; do
  [ -e "$space" ] || continue
  ip netns delete "$(basename "$space")" 2>/dev/null || { umount "$space" 2>/dev/null; rm -f "$space"; }
done

for link in $(ip -o link show master cni0 2>/dev/null | sed 's/^[0-9]*: \([^:@]*\).*/\1/'); do
  ip link delete "$link" 2>/dev/null
done
# wireguard-go exits when its device is deleted.
for link in cni0 flannel.1 flannel-v6.1 flannel-wg flannel-wg-v6; do
  ip link delete "$link" 2>/dev/null
done
ip address delete fda9:fe14:a::a/128 dev lo 2>/dev/null
ip address delete 169.254.20.10/32 dev lo 2>/dev/null
# Routing loopback addresses to pods is safe only while the Service rules protect it.
if nft list table ip kvorum-services >/dev/null 2>&1; then
  echo 0 >/proc/sys/net/ipv4/conf/all/route_localnet
fi
for table in kvorum-services kvorum-policies kvorum-pods kvorum-startup; do
  nft delete table ip "$table" 2>/dev/null
  nft delete table ip6 "$table" 2>/dev/null
done
nft list tables inet 2>/dev/null | grep -o 'kvorum-drbd-[0-9]*$' | while read -r table; do nft delete table inet "$table"; done

# iptables has two backends, and the plain command uses only one of them.
filters() {
  for family in ip ip6; do
    echo "${family}tables"
    ! grep -q . "/proc/net/${family}_tables_names" 2>/dev/null || echo "${family}tables-legacy"
    ! nft list tables 2>/dev/null | grep -Eqx "table $family (nat|filter)" || echo "${family}tables-nft"
  done
}

# Remove the chains of the pod network (cbr0) and the rules that jump to them. Remove portmap's shared chains with their last user.
remove_host_ports() {
  "$1-save" -t nat 2>/dev/null | awk '
    /^:CNI-HOSTPORT-/ { common[substr($1, 2)] }
    $1 != "-A" { next }
    index($0, "name: \\\"cbr0\\\"") && $NF ~ /^CNI-/ { sub(/^-A/, "-D"); print; ours[$NF]; next }
    $2 == "CNI-HOSTPORT-DNAT" { others = 1 }
    $2 !~ /^CNI-/ && $NF ~ /^CNI-HOSTPORT-/ { sub(/^-A/, "-D"); leading[$0] }
    END {
      if (!others) {
        for (rule in leading) print rule
        for (chain in common) ours[chain]
      }
      for (chain in ours) print "-F " chain
      for (chain in ours) print "-X " chain
    }' | { echo '*nat'; cat; echo COMMIT; } | "$1-restore" --noflush 2>/dev/null
}

for filter in $(filters); do
  command -v "$filter" >/dev/null 2>&1 || continue
  for base in FORWARD INPUT; do
    while "$filter" -w 5 -D "$base" -j "KVORUM-$base" 2>/dev/null; do :; done
    "$filter" -w 5 -F "KVORUM-$base" 2>/dev/null && "$filter" -w 5 -X "KVORUM-$base"
  done
  remove_host_ports "$filter"
done
# iptables leaves its tables behind; a table without rules has no effect.
for table in 'ip filter' 'ip nat' 'ip6 filter' 'ip6 nat'; do
  nft "list table $table" 2>/dev/null |
    grep -Evq '^[[:space:]]*(table .* \{|chain (INPUT|FORWARD|OUTPUT|PREROUTING|POSTROUTING) \{|type .* policy accept;|\}|)$' ||
    nft "delete table $table" 2>/dev/null
done
# The kernel needs a moment to reap the processes.
for _ in 1 2 3 4 5 6 7 8 9 10; do
  [ -n "$(find /sys/fs/cgroup -path '*kubepods*' -name cgroup.procs -exec cat {} + 2>/dev/null)" ] || break
  sleep 0.2
done
for minor in $devices; do
  rmdir "/run/kvorum-volumes/mounts/$minor" 2>/dev/null
  drbdsetup-84 down "kvorum-$minor" && rm -r "/run/kvorum-volumes/devices/$minor"
done
for loop in /sys/block/loop*; do
  ! grep -qs '/replicated/.*_[0-9a-f]\{16\}/' "$loop/loop/backing_file" || losetup -d "/dev/${loop##*/}"
done
helper=/sys/module/drbd/parameters/usermode_helper
! grep -qs '^/run/kvorum-volumes/' "$helper" || printf /sbin/drbdadm >"$helper"
# A device that could not be stopped keeps its state.
if ! grep -q " /run/kvorum-volumes/" /proc/self/mounts && [ -z "$(ls /run/kvorum-volumes/devices 2>/dev/null)" ]; then
  rm -rf /run/kvorum-volumes
fi
[ ! -d /sys/fs/cgroup/kubepods.slice ] || systemctl stop kubepods.slice 2>/dev/null
find /sys/fs/cgroup -depth -type d -path '*kubepods*' -exec rmdir {} + 2>/dev/null
# Shims and runc share these directories between all containerd instances, so remove only unused entries.
for socket in /run/containerd/s/* /run/nri/nri.sock; do
  grep -qF "$socket" /proc/net/unix || rm -f "$socket"
done
rm -rf /run/containerd/runc/k8s.io
for directory in /run/systemd/system/kubepods.slice.d /run/systemd/system/kubepods-.slice.d; do
  rm -f "$directory/kvorum.conf"
  rmdir "$directory" 2>/dev/null
done
rmdir /run/containerd/s /run/containerd/runc /run/containerd/fifo /run/containerd /run/nri /run/netns 2>/dev/null
rm -rf /run/k3s /run/flannel /var/lib/cni/networks/cbr0 /var/lib/cni/results/cbr0-*
exit 0
