#!/bin/sh
# Installs Kvorum as a service on this host. Run it again to change the configuration or to upgrade. It downloads and verifies the
# binary, whose command 'k3s node install' does the rest.
#
#   curl -sfL ADDRESS | sh -s - server --cluster-init
#   curl -sfL ADDRESS | K3S_URL=https://10.0.0.1:6443 K3S_TOKEN=... sh -
#
# Arguments are the command (server or agent) and its flags. The default command is agent if K3S_URL is set, otherwise
# server. Without arguments, an installed service keeps its command, flags and variables. Environment variables:
#
#   K3S_*                       stored in the service's environment file (mode 0600), such as K3S_TOKEN and K3S_URL
#   HTTP_PROXY, HTTPS_PROXY, NO_PROXY   stored there too; a run without any of them keeps the stored ones
#   GITHUB_URL                  base URL or directory of the releases: GITHUB_URL/download/VERSION/k3s
#   INSTALL_K3S_VERSION         version to install (default: that of the channel INSTALL_K3S_CHANNEL, or stable)
#   INSTALL_K3S_SKIP_DOWNLOAD   true: use the existing binary BIN_DIR/k3s
#   INSTALL_K3S_EXEC            command and flags, inserted before the arguments; quotes and backslashes work as in
#                               a shell, but nothing is expanded
#   INSTALL_K3S_NAME            names the service k3s-NAME
#   INSTALL_K3S_TYPE            systemd service type: exec or notify
#   INSTALL_K3S_BIN_DIR         /usr/local/bin, or /opt/bin if that is not writable
#   INSTALL_K3S_BIN_DIR_READ_ONLY  true: do not write to BIN_DIR, and skip the download
#   INSTALL_K3S_SYSTEMD_DIR     /etc/systemd/system
#   INSTALL_K3S_SYMLINK         skip, or force to replace commands named kubectl, crictl, ctr, etcdctl
#   INSTALL_K3S_SKIP_ENABLE, INSTALL_K3S_SKIP_START, INSTALL_K3S_FORCE_RESTART   true or false; SKIP_ENABLE implies
#                               SKIP_START
#   INSTALL_K3S_SKIP_SELINUX_RPM  true: do not add Kvorum's module to Debian's SELinux policy
#
# If /etc/rancher/k3s/release-key.pem exists, a download must have a signature of that public key. The script of a
# signed release creates this file unless it exists.
# shellcheck disable=SC2016 # commands in single quotes are for a shell that runs as root
set -e
set -o noglob

DEFAULT_RELEASES=@RELEASES@
# The release that this script belongs to.
OWN_VERSION=
# The public key of a signed release, in base64.
RELEASE_KEY=
key_file=/etc/rancher/k3s/release-key.pem

info() { echo "[INFO]  $*"; }
warn() { echo "[WARN]  $*" >&2; }
fatal() { echo "[ERROR] $*" >&2; exit 1; }

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

decide_architecture() {
  case $(uname -m) in
    x86_64 | amd64) arch=amd64 suffix='' ;;
    aarch64 | arm64) arch=arm64 suffix=-arm64 ;;
    *) fatal "$(uname -m) is not supported; Kvorum runs on x86_64 and aarch64" ;;
  esac
  # Raspberry Pi OS (32-bit) boots a 64-bit kernel on newer boards.
  [ "$(getconf LONG_BIT 2>/dev/null)" != 32 ] ||
    fatal "this is a 32-bit system with a 64-bit kernel; install a 64-bit system, such as Raspberry Pi OS (64-bit)"
}

# Checks the prerequisites for unpacking and starting the binary, before anything is written.
check_host() { # ARGUMENT...
  for tool in tar gzip sha256sum; do
    command -v $tool >/dev/null 2>&1 || fatal "$tool is not installed; install it with your package manager, then run this again"
  done
  case $(ldd --version 2>&1) in
    *musl*) fatal "Kvorum needs glibc, but this system has musl; use Debian, Ubuntu or a RHEL-compatible system" ;;
  esac
  # Unpacking would replace K3s's programs. A snapshot can be restored over these files before the first start.
  etcd=${K3S_DATA_DIR:-/var/lib/rancher/k3s}/server/db/etcd
  case " ${INSTALL_K3S_EXEC:-} $* " in *" agent "*) return 0 ;; *" server "*) ;; *) [ -z "${K3S_URL:-}" ] || return 0 ;; esac
  if [ "${INSTALL_K3S_SKIP_START:-}" != true ] && as_root test -f "$etcd/member/snap/db"; then
    fatal "$etcd belongs to K3s, and Kvorum cannot use it; nothing was changed. Migrate with a snapshot, as in docs/operating/k3s.md"
  fi
}

decide_places() {
  bin=${INSTALL_K3S_BIN_DIR:-}
  if [ -z "$bin" ]; then
    bin=/usr/local/bin
    as_root mkdir -p "$bin" 2>/dev/null || true
    if ! as_root sh -c 'touch "$0" && rm -f "$0"' "$bin/.k3s-write" 2>/dev/null && [ -d /opt/bin ]; then
      bin=/opt/bin
    fi
  fi
  systemd=${INSTALL_K3S_SYSTEMD_DIR:-/etc/systemd/system}
  for directory in "$bin" "$systemd"; do
    case $directory in
      *[!a-zA-Z0-9/._+@:,-]* | [!/]*) fatal "invalid directory '$directory': use an absolute path without special characters" ;;
    esac
  done
  releases=${GITHUB_URL:-$DEFAULT_RELEASES}
  # The binary unpacks itself into the service's data directory.
  data=${K3S_DATA_DIR:-$(as_root sh -c 'cat "$0"/k3s*.service.env /etc/rancher/k3s/k3s*.env' "$systemd" 2>/dev/null |
    sed -n "s/^\(export \)\{0,1\}K3S_DATA_DIR=[\"']\(.*\)[\"']\$/\2/p" | head -n 1)}
}

write_file() {
  # write_file MODE FILE: writes standard input to the file atomically, also if the power fails.
  as_root sh -c 'umask 077; cat >"$1.new" && chmod "$0" "$1.new" && sync "$1.new" && mv -f "$1.new" "$1"' "$@"
}

# Writes a small file to standard output, up to 64 KiB.
fetch() { # ADDRESS
  { status=$({ { fetch_from "$1" 0 3 || echo $? >&3; } | head -c 65536 >&4; } 3>&1); } 4>&1
  [ -z "$status" ] || fatal "could not download $1"
}

# Writes a file to standard output from an offset. Returns 33, as curl does, if the server or the program cannot start there.
fetch_from() { # ADDRESS OFFSET [RETRIES]
  case $1 in
    file:* | /*) as_root tail -c "+$(($2 + 1))" "${1#file://}"; return ;;
  esac
  if command -v curl >/dev/null 2>&1; then
    curl -sfL --retry "${3:-0}" --connect-timeout 60 --speed-time 60 --continue-at "$2" "$1"
  elif [ "$2" = 0 ]; then
    wget -qO - "$1"
  elif wget --help 2>&1 | grep -q -e --start-pos; then
    wget -q --start-pos "$2" -O - "$1"
  else
    return 33
  fi
}

size_of() { as_root sh -c 'touch "$0" && wc -c <"$0"' "$1" || fatal "cannot write $1"; }

# Appends the rest of a download to the file. Gives up after four attempts in a row that get no further.
download() { # ADDRESS FILE
  failures=0 furthest=$(size_of "$2")
  # Download the last byte again, because a server rejects a range that starts at the end of the file.
  [ "$furthest" = 0 ] || as_root dd if=/dev/null of="$2" bs=1 seek=$((furthest - 1)) 2>/dev/null || fatal "cannot write $2"
  while :; do
    offset=$(size_of "$2")
    [ "$offset" = 0 ] || info "resuming the download after $offset bytes"
    status=$({ { fetch_from "$1" "$offset" || echo $? >&3; } | as_root sh -c 'cat >>"$0"' "$2" || echo full >&3; } 3>&1)
    case $status in
      '') return ;;
      *full*) as_root rm -f "$2"; fatal "cannot write $2; it needs 400 MB" ;;
      33) as_root rm -f "$2"; continue ;;
    esac
    offset=$(size_of "$2")
    if [ "$offset" -gt "$furthest" ]; then failures=0 furthest=$offset; else failures=$((failures + 1)); fi
    [ "$failures" -lt 4 ] || fatal "could not download $1; run this again to resume"
    sleep "$failures"
  done
}

has_checksum() { [ "$(as_root sha256sum "$1" 2>/dev/null | cut -d' ' -f1)" = "$wanted" ]; }

# An empty file, a broken link and a failure of sudo count too, so that none of them disables the verification.
has_release_key() { ! as_root sh -c '[ ! -e "$0" ] && [ ! -L "$0" ]' "$key_file"; }

# Later runs and upgrade Plans use the stored key, whatever the download location offers then.
store_release_key() {
  if [ -z "$RELEASE_KEY" ] || has_release_key; then return; fi
  as_root mkdir -p "${key_file%/*}"
  echo "$RELEASE_KEY" | base64 -d | write_file 644 "$key_file"
  info "stored the release's public key in $key_file"
}

verify_checksums() {
  [ -n "$RELEASE_KEY" ] || has_release_key || return 0
  command -v openssl >/dev/null 2>&1 || fatal "openssl is needed to verify the release with $key_file; install it, then run this again"
  signature=$bin/.k3s.new.sig
  fetch "$releases/download/$version/sha256sum-$arch.txt.sig" | write_file 600 "$signature"
  as_root test -s "$signature" || { as_root rm -f "$signature"; fatal "the signature of $version is missing, and $key_file requires it"; }
  # The signed file ends with one line break.
  if printf '%s\n' "$sums" | as_root openssl dgst -sha256 -verify "$key_file" -signature "$signature" >/dev/null 2>&1; then
    as_root rm -f "$signature"
  else
    as_root rm -f "$signature"
    fatal "$version has no valid signature of the key in $key_file; check the release's origin and that file"
  fi
  # The tarball's name ties the signature to a version.
  case $sums in
    *"  kvorum-$(printf '%s' "$version" | sed 's/%2[Bb]/+/')-linux-$arch.tar.gz"*) info "verified the signature of $version" ;;
    *) fatal "the signed checksums belong to another version than $version" ;;
  esac
}

# Sets $wanted to the verified checksum of the binary of $version.
find_checksum() {
  sums=$(fetch "$releases/download/$version/sha256sum-$arch.txt")
  verify_checksums
  wanted=$(printf '%s\n' "$sums" | awk -v name="k3s$suffix" '$2 == name || $2 == "*" name { print $1 }')
  [ -n "$wanted" ] || fatal "the checksum file of $version has no entry for k3s$suffix"
  case $wanted in *[!0-9a-f]*) fatal "the checksum file of $version is damaged" ;; esac
}

download_binary() { # FILE
  has_checksum "$1" || download "$releases/download/$version/k3s$suffix" "$1"
  if ! has_checksum "$1"; then
    as_root rm -f "$1"
    fatal "the download is incomplete or damaged: its SHA-256 is not $wanted; try again"
  fi
  as_root chmod 755 "$1"
}

# Sets $new to the binary to install.
download_program() {
  new=$bin/k3s
  if [ "${INSTALL_K3S_SKIP_DOWNLOAD:-}" = true ] || [ "${INSTALL_K3S_SKIP_DOWNLOAD:-}" = binary ] ||
    [ "${INSTALL_K3S_BIN_DIR_READ_ONLY:-}" = true ]; then
    as_root test -x "$bin/k3s" || fatal "$bin/k3s does not exist, and INSTALL_K3S_SKIP_DOWNLOAD or INSTALL_K3S_BIN_DIR_READ_ONLY prevents the download"
    return
  fi
  [ -n "$releases" ] || fatal "set GITHUB_URL to the URL or directory of the releases"
  version=${INSTALL_K3S_VERSION:-}
  if [ -z "$version" ]; then
    version=$(fetch "$releases/channels/${INSTALL_K3S_CHANNEL:-stable}")
    version=$(echo "$version" | tr -d '[:space:]')
  fi
  info "installing version $version"
  find_checksum
  # Avoid /tmp, which may be small or in memory.
  file=$bin/.k3s.new.$wanted
  as_root sh -c 'for other in "$0"/.k3s.new*; do [ "$other" = "$1" ] || rm -rf "$other"; done' "$bin" "$file"
  if has_checksum "$bin/k3s"; then
    info "$bin/k3s is already at this version"
  else
    download_binary "$file"
    new=$file
  fi
}

# Debian's policy runs the service in the domain initrc_t and a root shell in unconfined_t. It allows neither to run the code that a JVM
# compiles, or to start containers, and it denies containers the capabilities that a runtime gives them by default.
install_selinux_module() {
  [ "${INSTALL_K3S_SKIP_SELINUX_RPM:-}" != true ] && [ -e /sys/fs/selinux/enforce ] || return 0
  grep -qsx SELINUXTYPE=default /etc/selinux/config || return 0
  info "installing the SELinux module kvorum"
  # The policy lets semodule read only a few directories.
  module=/usr/share/selinux/kvorum.cil
  write_file 600 "$module" <<'POLICY'
(allow initrc_t self (process (execmem)))
(allow unconfined_t self (process (execmem)))
(allow initrc_t container_domain (process (transition)))
(allow initrc_t container_domain (process2 (nnp_transition nosuid_transition)))
(allow container_domain initrc_t (fd (use)))
(allow container_domain initrc_t (fifo_file (append getattr ioctl open read setattr write)))
(allow container_domain initrc_t (process (sigchld)))
(allow container_t self (capability
  (audit_write chown dac_override fowner fsetid kill net_bind_service net_raw setfcap setgid setpcap setuid sys_chroot)))
POLICY
  as_root env PATH="$PATH:/usr/sbin" semodule -i "$module" || warn "the module was rejected; Kvorum does not run in enforcing mode without it"
  as_root rm "$module"
}

is_installer() { # BINARY
  installer=$1 status=0
  answer=$(as_root env ${data:+K3S_DATA_DIR="$data"} timeout 1200 "$1" node install 2>&1 </dev/null) || status=$?
  case $status:$answer in 0:*'Kvorum installer'*) ;; *) return 1 ;; esac
}

find_installer() {
  ! is_installer "$new" || return 0
  if [ "$status" != 2 ]; then
    [ "$new" = "$bin/k3s" ] || as_root rm -f "$new"
    fatal "the binary does not run on this host, and nothing was changed: $answer"
  fi
  # RemoveAfter 1.2: release 1.1.0 exits with 2, because it has no installer. Another release on this host installs it, or else this script's.
  unpacked=${data:-/var/lib/rancher/k3s}/data
  for other in "$bin/k3s" "$unpacked/current/bin/k3s" "$unpacked/previous/bin/k3s"; do
    ! is_installer "$other" || return 0
  done
  [ -n "${version:+$OWN_VERSION}" ] || fatal "$new is of an earlier release; run that release's install script"
  version=$OWN_VERSION installer=$bin/.k3s.new.installer data=$unpacked/.installer
  info "downloading the installer of $version; the earlier release's own install script does not need it"
  find_checksum
  download_binary "$installer"
  trap 'as_root rm -rf "$installer" "$data"' EXIT
}

decide_architecture
check_host "$@"
decide_places
store_release_key
version=
download_program
install_selinux_module
find_installer
export INSTALL_K3S_BIN_DIR="$bin" GITHUB_URL="$releases"
[ "$(id -u)" = 0 ] || export SUDO_USER="${USER:-user}"
# The arguments and variables hold secrets, which sudo would drop or log.
{ printf '%s\0' "$#" "$@" && env -0; } | as_root env ${data:+K3S_DATA_DIR="$data"} "$installer" node install --binary "$new"
