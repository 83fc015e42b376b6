#!/bin/sh
# Creates SSH hosts from namespaces of this machine. Each has its own network, processes, boot id and /var/tmp. Requires root.
#
#   machines.sh up DIR ID COUNT   creates n1 … nCOUNT, and DIR/config for ssh -F
#   machines.sh boot DIR ID I     starts sshd on nI, with a new boot id, and waits until it listens
#   machines.sh halt DIR ID I     simulates a power failure of nI: kills its processes and flushes its packet filter
#   machines.sh shrink DIR ID I   gives nI a disk that is too small for a run; `grow` undoes that
#   machines.sh down DIR ID       removes everything
#
# The hosts lack CAP_SYS_TIME, so they cannot set the real clock. Their `date` is a stand-in that keeps an offset in nanoseconds in
# DIR/nI.ahead. A host's boot id is the content of DIR/nI.boot.
#
# The addresses 198.18.ID.I are reserved for tests. The hosts have no route to other networks, and do not use DNS.
set -eu
verb=$1 dir=$2 id=$3
subnet=198.18.$id
space() { echo "flm$id-$1"; }
is_halted() { [ -z "$(ip netns pids "$(space "$1")")" ]; }

# Repeats a command until it succeeds, for about a minute.
await() {
  attempts=0
  until "$@"; do
    [ $((attempts += 1)) -lt 1200 ] || { echo "timed out waiting for: $*" >&2; exit 1; }
    sleep 0.05
  done
}

up() {
  count=$1
  mkdir -p "$dir"
  ssh-keygen -q -t ed25519 -N '' -f "$dir/key"
  ssh-keygen -q -t ed25519 -N '' -f "$dir/hostkey"
  printf 'hosts: files\npasswd: files\ngroup: files\nshadow: files\n' >"$dir/nsswitch.conf"
  echo "127.0.0.1 localhost $(cat /proc/sys/kernel/hostname)" >"$dir/hosts"
  mkdir "$dir/bin"
  cat >"$dir/bin/date" <<'END'
#!/bin/sh
now=$(/bin/date +%s%N)
case $1 in
  +%s%N) echo $((now + $(cat "$AHEAD"))) ;;
  -s) set -- "${2#@}" && echo $((${1%.*}${1#*.} - now)) >"$AHEAD.new" && mv "$AHEAD.new" "$AHEAD" ;;
  *) exit 1 ;;
esac
END
  chmod +x "$dir/bin/date"
  : >"$dir/config"
  : >"$dir/known_hosts"
  ip netns add "$(space 0)" # The switch. Packets between hosts bypass this machine's packet filter.
  ip -n "$(space 0)" link add sw type bridge
  ip -n "$(space 0)" link set sw up
  plug 0 "flm$id" ''
  ip addr add "$subnet.254/24" dev "flm$id"
  ip link set "flm$id" up
  i=0
  while [ $((i += 1)) -le "$count" ]; do
    echo "$subnet.$i n$i" >>"$dir/hosts"
    echo "$subnet.$i $(cat "$dir/hostkey.pub")" >>"$dir/known_hosts"
    printf 'Host n%s\n  HostName %s.%s\n' $i "$subnet" $i >>"$dir/config"
    ip netns add "$(space $i)"
    plug $i eth0 "$(space $i)"
    ip -n "$(space $i)" link set lo up
    ip -n "$(space $i)" addr add "$subnet.$i/24" dev eth0
    ip -n "$(space $i)" link set eth0 up
    mkdir -p "$dir/n$i"
    boot $i
  done
  printf 'Host *\n  User root\n  IdentityFile %s/key\n  IdentitiesOnly yes\n  UserKnownHostsFile %s/known_hosts\n  GlobalKnownHostsFile none\n' \
    "$dir" "$dir" >>"$dir/config"
}

# Connects the switch to a new interface $2 in namespace $3, or on this machine if $3 is empty.
plug() {
  ip -n "$(space 0)" link add "p$1" type veth peer name "flm$id-p$1"
  ip -n "$(space 0)" link set "flm$id-p$1" netns "${3:-1}"
  if [ -n "$3" ]; then ip -n "$3" link set "flm$id-p$1" name "$2"; else ip link set "flm$id-p$1" name "$2"; fi
  ip -n "$(space 0)" link set "p$1" master sw up
}

boot() {
  cat >"$dir/n$1.sshd" <<END
ListenAddress $subnet.$1
HostKey $dir/hostkey
AuthorizedKeysFile $dir/key.pub
PasswordAuthentication no
KbdInteractiveAuthentication no
UsePAM no
UseDNS no
StrictModes no
PidFile $dir/n$1.listening
PermitRootLogin yes
Subsystem sftp internal-sftp
SetEnv PATH=$dir/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin AHEAD=$dir/n$1.ahead
END
  rm -f "$dir/n$1.listening"
  echo 0 >"$dir/n$1.ahead"
  cat /proc/sys/kernel/random/uuid >"$dir/n$1.boot"
  # shellcheck disable=SC2016 # The inner shell expands these.
  setsid env -u container ip netns exec "$(space "$1")" unshare --pid --fork --kill-child --mount --mount-proc sh -c '
    mount -t tmpfs tmpfs /run && mkdir /run/sshd
    mount -t tmpfs tmpfs ~ # Hides the local home directory, so that nodes depend on the upload.
    mount --bind "$1/$2.boot" /proc/sys/kernel/random/boot_id
    mount --bind "$1/nsswitch.conf" /etc/nsswitch.conf && mount --bind "$1/hosts" /etc/hosts
    mount --bind "$1/$2" /var/tmp
    exec setpriv --bounding-set=-sys_time --inh-caps=-sys_time /usr/sbin/sshd -D -e -f "$1/$2.sshd"' sh "$dir" "n$1" >>"$dir/n$1.log" 2>&1 </dev/null &
  echo $! >"$dir/n$1.pid"
  # If halt killed unshare before its child had set the parent-death signal, sshd would survive.
  await test -e "$dir/n$1.listening"
}

halt() {
  kill -9 "$(cat "$dir/n$1.pid")" 2>/dev/null || true
  await is_halted "$1"
  ip netns exec "$(space "$1")" nft flush ruleset
}

shrink() {
  halt "$1"
  mount -t tmpfs -o size=200k tmpfs "$dir/n$1"
  boot "$1"
}

grow() {
  halt "$1"
  umount "$dir/n$1"
  boot "$1"
}

down() {
  for pid in "$dir"/n*.pid; do
    [ ! -e "$pid" ] || kill -9 "$(cat "$pid")" 2>/dev/null || true
  done
  ip netns list | sed -n "s/^\(flm$id-[0-9]*\).*/\1/p" | while read -r one; do ip netns del "$one"; done
  ip link del "flm$id" 2>/dev/null || true
}

shift 3
"$verb" "$@"
