#!/bin/sh
# The kernel runs this for every DRBD event: helper EVENT RESOURCE|minor-NUMBER
number=${2##*-}
device=/run/kvorum-volumes/devices/$number
if [ ! -d "$device" ]; then
  [ -x /sbin/drbdadm ] || exit 0
  exec /sbin/drbdadm "$@"
fi
# Exists while the source takes blocks as copied that may be only in this disk's cache.
unflushed=$device/directory/unflushed-resync
case $1 in
  fence-peer)
    # Status 4 allows a promotion, which the arbiter has granted before. A primary that has lost its peer stays frozen until Kvorum resumes it.
    grep -q "^$number: cs:StandAlone ro:Secondary" /proc/drbd && exit 4
    echo >"$device/lost-link"
    exit 1
    ;;
  before-resync-target)
    # A failure prevents the resynchronization. A device stays attached through upgrades, so it may have no links.
    echo >>"$device/resynchronizations" || exit 1
    [ -L "$device/directory" ] || exit 0
    # A copy in logical volumes outlasts its directory.
    [ -d "$device/directory" ] || mkdir -m 700 "$(readlink "$device/directory")" || exit 1
    touch "$unflushed" && sync "$unflushed" "$device/directory/" "$device/directory/.."
    ;;
  after-resync-target)
    [ -e "$unflushed" ] || exit 0
    sync "$device/data" && rm "$unflushed" && sync "$device/directory/"
    ;;
esac
