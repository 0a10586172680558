# Removes Kvorum and its data from this host. Keeps the local volumes, unless the argument is --delete-only-copies.
[ "$(id -u)" = 0 ] || exec sudo ${K3S_DATA_DIR:+--preserve-env=K3S_DATA_DIR} "$0" "$@"
# The service's data directory.
[ -n "${K3S_DATA_DIR:-}" ] ||
  K3S_DATA_DIR=$(sed -n "s/^\(export \)\{0,1\}K3S_DATA_DIR=[\"']\(.*\)[\"']\$/\2/p" "$environment" 2>/dev/null)
export K3S_DATA_DIR

data=${K3S_DATA_DIR:-/var/lib/rancher/k3s}
if [ "${1:-}" != --delete-only-copies ] && ls "$data"/replicated/*/record >/dev/null 2>&1 &&
  ! "$bin/k3s" volume check-host --data-dir "$data"; then
  echo "Nothing was changed. To delete that data, run: $0 --delete-only-copies" >&2
  exit 1
fi

# The other one of two voters would have no quorum without this server, and so could not even remove it.
etcdctl() { ETCDCTL_ENDPOINTS='' ETCDCTL_CACERT='' timeout 60 "$bin/k3s" etcdctl "$@" 2>/dev/null; }
if [ "${0##*/}" = k3s-uninstall.sh ] && [ -d "$data/server/db/etcd" ] && [ "$(etcdctl member list | grep -c ', false$')" = 2 ]; then
  member=$(etcdctl endpoint status | cut -d , -f 2 | tr -d ' ')
  if [ -n "$member" ] && etcdctl member remove "$member" >/dev/null; then
    echo "Removed this server's etcd member, so that the other server keeps its quorum."
  else
    echo "The other server has no quorum without this one; see docs/operating/recovery.md#permanent-quorum-loss." >&2
  fi
fi

if command -v systemctl >/dev/null 2>&1; then
  systemctl stop "$service" 2>/dev/null
  systemctl disable -q "$service" 2>/dev/null
  systemctl reset-failed "$service" 2>/dev/null
fi
command -v rc-update >/dev/null 2>&1 && rc-update -q delete "$service" default 2>/dev/null
"$bin/k3s-killall.sh"
rm -f "$systemd/$service.service" "$environment" "${environment%.env}.releases"
rm -f "/etc/init.d/$service" "/etc/logrotate.d/$service" "/var/log/$service.log"
rm -rf "$systemd/$service.service.d" "$data/rollback/$service" "$bin/.$service.kept".*
rmdir "$data/rollback" 2>/dev/null
! command -v systemctl >/dev/null 2>&1 || systemctl daemon-reload 2>/dev/null

# Another Kvorum service still needs the remaining files.
for other in "$systemd"/k3s*.service /etc/init.d/k3s*; do
  if [ -e "$other" ]; then
    echo "$other is still installed; keeping the binary and the data"
    rm -f "$0"
    exit 0
  fi
done

# is_mounted PATH END: succeeds if a mount point is PATH followed by END, which is a space for PATH itself and a slash for what is below it.
is_mounted() { grep -qF " $(readlink -f "$1" | sed 's/\\/\\134/g; s/ /\\040/g')$2" /proc/self/mounts; }

# Removes directories, which may be mount points. File systems below them, such as NFS shares, keep their files, unless they hold the
# node's own state: a new installation would start with a part of it.
remove() (
  for path in "$@"; do
    if [ -L "$path" ] || [ ! -d "$path" ] || ! { is_mounted "$path" ' ' || is_mounted "$path" /; }; then
      rm -rf "$path"
      continue
    fi
    for entry in "$path"/* "$path"/.[!.]*; do
      case $entry in /var/lib/rancher/k3s/uninstalled-volumes.*) continue ;; esac
      case ${entry#"$data"/} in
        server | server/db | server/db/etcd | server/tls | agent | agent/containerd | data | replicated) ;;
        *)
          if [ ! -L "$entry" ] && [ -e "$entry" ] && is_mounted "$entry" ' '; then
            echo "Kept the files in $entry, which is a mount point."
            continue
          fi
          ;;
      esac
      remove "$entry"
    done
    rmdir "$path" 2>/dev/null
  done
)

# Moves the volumes on their file system, so that a new installation starts without them. Those in other places are not removed.
keep_volumes() {
  default=/var/lib/rancher/k3s kept=''
  [ ! -L "$default" ] && [ ! -L "$default/storage" ] && ! is_mounted "$default/storage" ' ' || return 0
  if is_mounted "$default" ' '; then parent=$default; else parent=${default%/*}; fi
  for volume in "$default"/storage/*; do
    if [ ! -d "$volume" ] || is_mounted "$volume" ' '; then continue; fi
    [ -n "$kept" ] || kept=$(mktemp -d "$parent/uninstalled-volumes.XXXXXX") || return
    mv "$volume" "$kept/" || return
  done
  [ -z "$kept" ] || echo "Kept the local volumes in $kept. Delete that directory when you no longer need their data."
}

if [ "${1:-}" != --delete-only-copies ] && ! keep_volumes; then
  echo "The local volumes could not be moved, so no data was deleted. To delete them, run: $0 --delete-only-copies" >&2
  exit 1
fi
for tool in kubectl crictl ctr etcdctl; do
  [ "$(readlink "$bin/$tool" 2>/dev/null)" != k3s ] || rm -f "$bin/$tool"
done
remove /etc/rancher/k3s /etc/rancher/node /run/k3s /run/flannel /var/lib/rancher/k3s /var/log/k3s-crash.log
# A custom data directory may be a separate disk with unrelated files, even a directory named data.
if [ -n "$K3S_DATA_DIR" ]; then
  programs=$K3S_DATA_DIR/data
  for unpacked in "$programs"/*; do
    version=${unpacked##*/}
    case $version in *[!0-9a-f]*) continue ;; esac
    [ ${#version} != 64 ] || rm -rf "$unpacked"
  done
  remove "$K3S_DATA_DIR/server" "$K3S_DATA_DIR/agent" "$programs/cni" "$programs"/.new.*
  rm -f "$programs/current" "$programs/previous"
  rmdir "$programs" 2>/dev/null
fi
# Certificates that 'k3s certificate trust' installed.
for renew in update-ca-certificates:/usr/local/share/ca-certificates update-ca-trust:/etc/pki/ca-trust/source/anchors \
  update-ca-certificates:/etc/pki/trust/anchors; do
  if ls "${renew#*:}"/kvorum-*.crt >/dev/null 2>&1; then
    rm -f "${renew#*:}"/kvorum-*.crt
    "${renew%%:*}" >/dev/null 2>&1
  fi
done
[ ! -d /var/lib/selinux/default/active/modules/400/kvorum ] || semodule -r kvorum 2>/dev/null
# Another root-dir of the kubelet may contain unrelated files.
root=$(readlink /var/lib/kubelet/root-dir) || root=/var/lib/kubelet
for directory in "$root/pods" "$root/plugins" "$root/plugins_registry" /var/lib/kubelet /var/lib/cni /var/log/pods /var/log/containers; do
  [ -L "$directory" ] || remove "$directory"
done
rmdir /etc/rancher /var/lib/rancher 2>/dev/null
rm -f "$bin/k3s" "$bin"/.k3s.new* "$bin/k3s-killall.sh" "$0"
exit 0
