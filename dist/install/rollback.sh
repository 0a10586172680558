#!/bin/sh
# Returns a node to the last binary and configuration with which it was healthy. It needs no part of the new release, and runs from a
# copy in its state directory. See docs/decisions/sites.md.
# usage: rollback.sh setup STATE BINARY RELEASES_FILE CONFIG | begin | start | confirm | return REASON [keep] | restart | is-edited
#
# The state directory is named after the service:
#   sets/ID     copies of the configuration files, the header of the binary, and their checksum
#   good        the ID of the set to return to
#   trial       the ID of the set that the service has started with, until the node confirms it
#   rejected    the set that was replaced by the last rollback
#   rejected-binaries   the binaries that were rolled back, unless with "keep"; Plans and scheduled upgrades skip them
#
# The state is the first of these whose file exists: returning, requested, strict, trial, returned, good. The files returning and returned
# hold the reason. The service runs "start" before each of its starts. Each transition can be repeated after a power loss.
#
#   from            event                                                      to
#   (no state)      setup                                                      trial, without a set to return to
#   not returning   begin: the installer is about to change a running node     requested
#   requested       start with changed files                                   strict
#   good, returned  start with changed files, after an edit by hand            trial
#   trial, strict   start with the same files                                  the same state; the start is counted
#   trial, strict   start with other changed files                             trial
#   not returning   start with the good files                                  good, or still returned
#   trial, strict   confirm: the node is healthy                               good
#   strict          the watcher counts four starts, or the time limit passes   returning
#   trial           the time limit passes while the starts still fail          returning; otherwise the watcher ends
#   any             return, if the good set is intact                          returning
#   returning       the good set is restored, at once or by the next start     returned
set -u
umask 077
unset NOTIFY_SOCKET
limit=${KVORUM_ROLLBACK_SECONDS:-300}
case $limit in '' | *[!0-9]*) limit=300 ;; esac
max_starts=4

write() { cat >"$1.new" && sync "$1.new" && mv -f "$1.new" "$1" && sync "${1%/*}"; }
text() { cat "$1" 2>/dev/null; }
checksum() { sha256sum | cut -c 1-16; }

# The header names the hash of the whole release.
header() { head -c 16384 "$1" 2>/dev/null | sed '/^exit 1$/q'; }

files() {
  for file in "$unit" "$unit.d"/*.conf "$environment" "$config" "$config.d"/*.yaml "$config.d"/*.yml "${config%/*}/registries.yaml" \
    "/etc/default/$service" "/etc/sysconfig/$service"; do
    [ ! -f "$file" ] || echo "$file"
  done
}

identify() { { header "$binary" && files | while read -r file; do echo "$file" && cat "$file"; done; } | checksum; }

checksum_of_set() { (cd "$1" && find header files -type f -exec sha256sum {} +) 2>/dev/null | LC_ALL=C sort | checksum; }
is_intact() { [ "$(checksum_of_set "$1")" = "$(text "$1/checksum")" ]; }

save() { # DIRECTORY
  rm -rf "$1.new" && mkdir -p "$1.new/files" && header "$binary" >"$1.new/header" || return
  files | while read -r file; do mkdir -p "$1.new/files${file%/*}" && cp -pL "$file" "$1.new/files$file" || exit; done || return
  checksum_of_set "$1.new" >"$1.new/checksum" || return
  { sync -f "$1.new" 2>/dev/null || sync; } && rm -rf "$1" && mv "$1.new" "$1"
}

is_systemd() { [ "${unit%.service}" != "$unit" ]; }
is_same() { [ "$(header "$1" | checksum)" = "$(checksum <"$2/header")" ]; }

is_stopped() {
  if is_systemd; then
    case $(systemctl is-active "$service") in inactive | failed) return 0 ;; *) return 1 ;; esac
  fi
  ! rc-service -q "$service" status
}

restart() {
  if is_systemd; then
    systemctl daemon-reload
    systemctl --no-block restart "$service" 9>&-
  else
    setsid rc-service "$service" restart </dev/null >/dev/null 2>&1 9>&- &
  fi
}

add_hook() {
  is_systemd && [ -e "$unit" ] || return 0
  hook=$(printf '[Service]\nExecStartPre=-/bin/sh "%s/rollback.sh" start' "$state")
  [ "$(text "$unit.d/rollback.conf")" != "$hook" ] || return 0
  (umask 022 && mkdir -p "$unit.d" && echo "$hook" | write "$unit.d/rollback.conf") && systemctl daemon-reload
}

# Makes the set on trial the good one.
confirm() {
  trial=$(text "$state/trial") && [ ! -e "$state/returning" ] || return 0
  # A hard link costs no space until the binary is replaced.
  if is_same "$binary" "$state/sets/$trial"; then ln -f "$binary" "$kept.$trial" 2>/dev/null; fi
  echo "$trial" | write "$state/good" || return
  rm -f "$state/trial" "$state/strict"
  for old in "$state"/sets/* "$kept".*; do
    case $old in *"$trial") ;; *) rm -rf "$old" ;; esac
  done
}

start() {
  if [ -e "$state/returning" ]; then
    restore && restart
    return
  fi
  id=$(identify)
  if [ "$id" = "$(text "$state/good")" ]; then
    rm -f "$state/trial" "$state/requested" "$state/strict"
    is_intact "$state/sets/$id" || save "$state/sets/$id"
    return
  fi
  if [ "$id" != "$(text "$state/trial")" ]; then
    for old in "$state"/sets/*; do [ "$old" = "$state/sets/$(text "$state/good")" ] || rm -rf "$old"; done
    rm -f "$state/returned" "$run/starts" "$run/trouble"
    save "$state/sets/$id" || rm -rf "$state/sets/$id.new"
    if [ -e "$state/requested" ]; then : >"$state/strict"; else rm -f "$state/strict"; fi
    echo "$id" | write "$state/trial"
    rm -f "$state/requested"
  fi
  echo >>"$run/starts"
  if [ -e "$state/good" ] && [ "$limit" != 0 ] && ! grep -qsF "$state" "/proc/$(text "$run/pid")/cmdline"; then
    start_watcher 9>&-
  fi
}

# systemd may kill what ExecStartPre leaves behind, so the watcher gets a unit of its own.
start_watcher() {
  is_systemd && timeout 30 systemd-run --quiet --no-block --collect --description="Rollback timer of $service" \
    --property="SyslogIdentifier=$service-rollback" --setenv="KVORUM_ROLLBACK_SECONDS=$limit" /bin/sh "$state/rollback.sh" watch && return
  setsid sh "$state/rollback.sh" watch </dev/null &
}

# Can be repeated after a power loss at any point.
restore() {
  good=$(text "$state/good")
  set=$state/sets/$good
  if ! is_same "$binary" "$set"; then
    # If the binary was overwritten in place, its header still starts the unpacked release.
    if is_same "$kept.$good" "$set"; then ln -f "$kept.$good" "$binary.new"; else cp "$set/header" "$binary.new"; fi || return
    chmod 755 "$binary.new" && sync "$binary.new" && mv -f "$binary.new" "$binary" || return
  fi
  release=$(sed -n 's/^hash=//p' "$set/header")
  [ ! -e "$state/../../data/$release/complete" ] || ln -sfn "$release" "$state/../../data/current"
  (cd "$set/files" && find . -type f) | while read -r file; do
    file=${file#.}
    [ ! -f "$file" ] || [ "$(checksum <"$file")" != "$(checksum <"$set/files$file")" ] || continue
    mkdir -p "${file%/*}" && target=$(readlink -f "$file") || exit
    cp -p "$set/files$file" "$target.new" && sync "$target.new" && mv -f "$target.new" "$target" || exit
  done || return
  files | while read -r file; do [ -e "$set/files$file" ] || rm -f "$file"; done
  sync
  mv -f "$state/returning" "$state/returned" && rm -f "$state/trial" "$state/requested" "$state/strict" && sync "$state"
}

roll_back() { # REASON [keep]
  if [ ! -s "$state/sets/$(text "$state/good")/header" ] || ! is_intact "$state/sets/$(text "$state/good")"; then
    echo "$service has no intact copy of an earlier release or configuration to return to" >&2
    return 1
  fi
  if [ ! -e "$state/returning" ]; then
    echo "returning $service to its previous release and configuration: $1; the replaced files are in $state/rejected" >&2
    # A full disk must not prevent the rollback.
    save "$state/rejected"
    [ "${2:-}" = keep ] || is_same "$binary" "$state/sets/$(text "$state/good")" || header "$binary" | checksum >>"$state/rejected-binaries"
    echo "$1" | write "$state/returning" || : >"$state/returning"
  fi
  restore && restart
}

# Counts seconds instead of reading the clock, which may jump. The node creates the file "healthy" while it is.
watch() {
  echo $$ >"$run/pid"
  watched='' starts=0 waited=0 steady=0 stopped=0
  while sleep 2 && trial=$(text "$state/trial") && [ -d "$run" ] && [ "$stopped" -lt 60 ]; do
    if [ -e "$run/healthy" ]; then rm -f "$run/healthy" "$run/starts" && waited=0; fi
    [ "$trial" = "$watched" ] || watched=$trial waited=0
    if is_stopped; then stopped=$((stopped + 2)) && continue; fi
    count=$(text "$run/starts" | wc -l)
    [ "$count" = "$starts" ] || steady=0
    starts=$count stopped=0 waited=$((waited + 2)) steady=$((steady + 2))
    # An administrator's own change gets the whole time, and is only reverted if the service keeps failing.
    if [ "$starts" -ge "$max_starts" ] && [ "$steady" -le $((limit / 3)) ] && { [ -e "$state/strict" ] || [ "$waited" -ge "$limit" ]; }; then
      sh "$state/rollback.sh" return "the service did not start"
    elif [ "$waited" -lt "$limit" ]; then
      continue
    elif [ -e "$state/strict" ]; then
      sh "$state/rollback.sh" return "it was not healthy within $limit s$(text "$run/trouble" | sed 's/^./: &/')"
    else
      break
    fi
  done
  rm -f "$run/pid"
}

if [ "${1:-}" = setup ]; then
  state=$2
  mkdir -p "$state/sets" && printf '%s\n' "$3" "$4" "$5" | write "$state/node" && write "$state/rollback.sh" <"$0" || exit
else
  state=${0%/*}
fi
{ read -r binary && read -r releases && read -r config; } <"$state/node" || exit
service=${state##*/}
environment=${releases%.releases}.env
case $releases in *.service.releases) unit=${releases%.releases} ;; *) unit=/etc/init.d/$service ;; esac
kept=${binary%/*}/.$service.kept
run=/run/k3s/rollback/$service
mkdir -p "$run" && cd / || exit
case ${1:-} in
  watch) watch; exit ;;
  restart) restart; exit ;;
  is-edited) [ "$(identify)" != "$(text "$state/trial" || text "$state/good")" ]; exit ;;
esac
exec 9>"$run/lock"
! command -v flock >/dev/null || timeout 120 flock 9 || exit
case ${1:-} in
  setup) add_hook && { [ -e "$state/good" ] || [ -e "$state/trial" ] || start; } ;;
  # The caller has found the service running, which is the best that is known of a node without a good set.
  begin) { [ -e "$state/good" ] || confirm; } && rm -f "$state/returned" && : | write "$state/requested" ;;
  start) start ;;
  confirm) confirm ;;
  return) roll_back "$2" "${3:-}" ;;
  *) sed -n '4s/^# //p' "$0" >&2; exit 2 ;;
esac
