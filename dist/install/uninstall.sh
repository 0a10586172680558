# Removes Kvorum and its data from this host. Keeps the local volumes that have no current backup, unless the argument is
# --delete-only-copies.
[ "$(id -u)" = 0 ] || exec sudo ${K3S_DATA_DIR:+--preserve-env=K3S_DATA_DIR} "$0" "$@"
# The service's data directory.
[ -n "${K3S_DATA_DIR:-}" ] ||
  K3S_DATA_DIR=$(sed -n "s/^\(export \)\{0,1\}K3S_DATA_DIR=[\"']\(.*\)[\"']\$/\2/p" "$environment" 2>/dev/null)
export K3S_DATA_DIR

data=${K3S_DATA_DIR:-/var/lib/rancher/k3s}
data=${data%/}
if [ "${1:-}" != --delete-only-copies ] && ls "$data"/replicated/*/record >/dev/null 2>&1 &&
  ! "$bin/k3s" volume check-host --data-dir "$data"; then
  echo "Nothing was changed. To delete that data, run: $0 --delete-only-copies" >&2
  exit 1
fi

# Only a running server can prove that a backup exists outside the cluster. Without that proof, a volume is kept.
copies=''
if [ "${1:-}" != --delete-only-copies ] && [ -d "$data/storage/.kvorum" ] && [ -d "$data/server" ]; then
  copies=$(timeout 120 "$bin/k3s" backup external-copies --data-dir "$data" 2>/dev/null) || copies=''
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

# Succeeds if a volume has not changed since its backup began. The file in .kvorum is written at that moment, by this host's clock.
# A host may boot with a clock that is behind, which hides its writes, so a backup from before the boot does not count.
is_saved() {
  printf '%s\n' "$copies" | while read -r name position path; do
    began=${1%/*}/.kvorum/$name
    if [ "$path" != "$1" ] || [ "$(cat "$began" 2>/dev/null)" != "$position" ] || is_mounted "$1" /; then continue; fi
    [ "$(sed -n 's/^btime //p' /proc/stat)" -le "$(stat -c %Y "$began")" ] || continue
    [ "$(stat -c %Y "$began")" -le "$(date +%s)" ] && changed=$(find "$1" -cnewer "$began" -print -quit) && [ -z "$changed" ] && echo saved
  done | grep -q saved
}

# keep PATH NAME: moves data out of the way on its file system, so that a new installation starts without it.
keep() {
  [ -n "$kept" ] || kept=$(mktemp -d "$parent/uninstalled-volumes.XXXXXX") || return
  mv "$1" "$kept/$2"
}

has_files() { [ -e "$1" ] && [ "$(ls -A "$1" 2>&1)" != '' ]; }

# Deletes the volumes that have a current backup, and keeps all else that may be an only copy.
keep_only_copies() { # DATA_DIRECTORY
  kept='' parent=$1 storage=$1/storage
  [ "$1" != "$default" ] || [ -L "$1" ] || is_mounted "$1" ' ' || parent=${1%/*}
  # Other hosts may use a mounted or linked directory.
  if [ "$1" = "$default" ] && [ ! -L "$1" ] && [ ! -L "$storage" ] && ! is_mounted "$storage" ' '; then
    for volume in "$storage"/* "$storage"/.[!.]* "$storage"/..?*; do
      if [ "${volume##*/}" = .kvorum ] || ! has_files "$volume" || is_mounted "$volume" ' '; then
        continue
      elif is_saved "$volume"; then
        echo "Deleting $volume, which has a current backup."
      else
        keep "$volume" "${volume##*/}" || return
      fi
    done
  elif has_files "$storage"; then
    echo "Kept the local volumes in $(readlink -f "$storage")."
  fi
  if [ "$1" = "$default" ] && [ ! -L "$1" ]; then
    # Such as another storage path, or a workload's hostPath.
    for other in "$1"/*; do
      case ${other##*/} in server | agent | data | rollback | replicated | storage | lock | uninstalled-volumes.*) continue ;; esac
      ! has_files "$other" || [ -L "$other" ] || is_mounted "$other" ' ' || keep "$other" "other-${other##*/}" || return
    done
    ! has_files "$1/replicated/.replaced" || keep "$1/replicated/.replaced" deleted-replicated-volumes || return
  fi
  # These may be the only backups of a failed node. They stay encrypted with the token, which the other servers have.
  if has_files "$1/server/backup/peers/volumes" && grep -qs '^https:' "$1/server/cluster"; then
    keep "$1/server/backup/peers" backups-of-peers || return
  fi
  [ -z "$kept" ] || echo "Kept the data that may have no other copy in $kept. Delete that directory when you no longer need it."
}

default=/var/lib/rancher/k3s
if [ "${1:-}" = --delete-only-copies ]; then
  [ "$data" = "$default" ] || [ -L "$data/storage" ] || is_mounted "$data/storage" ' ' ||
    remove "$data"/storage/pvc-* "$data/storage/.replaced" "$data/storage/.kvorum" "$data/replicated/.replaced"
elif ! keep_only_copies "$default" || { [ "$data" != "$default" ] && ! keep_only_copies "$data"; }; then
  echo "The local volumes could not all be moved${kept:+ to $kept}, so no data was deleted. To delete them, run: $0 --delete-only-copies" >&2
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
