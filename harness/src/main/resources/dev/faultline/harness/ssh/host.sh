#!/bin/sh
# Faultline's part on a machine that runs a node. It lies in a directory of the run's own, with all that the run has there.
#
#   host.sh serve TABLE   answers requests on standard input until that ends, and takes everything of the run away then
#   host.sh leave         does that by hand
#
# A request is a line of quoted words: a number, and a function of this file with its arguments. The answer is a line too: the
# number, 0 or what went wrong, and what the function printed. Needs Linux; nothing but a shell and the usual small programs.
# shellcheck shell=dash disable=SC2317
set -uf

here=$(dirname "$0")
silent_at_most=800 # Hundredths of a second: then there is time left to be whole after ten seconds.
ours=fa17 # The handle of our queueing disciplines.
table=faultline_none
# shellcheck disable=SC2034 # Requests name it where a word has a line's end.
nl='
'

# ---- what is here --------------------------------------------------------------------------------------------------------

facts() {
  # shellcheck disable=SC2086 # The client's address and port, and ours.
  set -- ${SSH_CONNECTION:-}
  echo "user=$(id -u) from=${1:-} address=${3:-} port=${4:-} machine=$(uname -m) taken=$(taken) lacks=$(lacking nft bash timeout ip tc ping)"
}

# Prints those of the programs that are not here, with a comma after each.
lacking() { for program; do [ -n "$(where "$program")" ] || printf '%s,' "$program"; done; }

# Prints the ports that something listens at, in hexadecimal, with a comma after each.
taken() {
  set +f
  cat /proc/net/tcp* 2>/dev/null | while read -r _ local _ state _; do
    [ "$state" != 0A ] || printf '%s,' "${local##*:}"
  done
}

# Prints where a program is, or nothing. Debian keeps servers where the path of most users does not lead.
where() { PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin command -v "$1" || true; }

# Prints a Java whose release is at least $1: the one at $2, or another that is installed.
newest_java() {
  set +f
  for java in "$2" "${JAVA_HOME:-}/bin/java" "$(command -v java)" /usr/lib/jvm/*/bin/java /opt/*/bin/java; do
    release=$("$java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')
    if [ "${release:-0}" -ge "$1" ]; then
      echo "$java"
      return
    fi
  done
}

# Prints those of the files that are not here.
missing() { for file; do [ -e "$file" ] || printf '%s ' "$file"; done; }

# ---- the node ------------------------------------------------------------------------------------------------------------

# Starts the node unless it runs, which is then told. What it starts in turn is known by this variable, or by its session.
start() {
  [ -z "$(processes NODE)" ] || { echo runs && return; }
  ended
  rm -f "$here/session"
  [ -p "$here/in" ] || mkfifo "$here/in" || return
  FAULTLINE_NODE=$here setsid sh "$0" run "$@" <>"$here/in" >>"$here/node.log" 2>&1 &
  until [ -s "$here/session" ] || [ -s "$here/exit" ] || ! kill -0 $! 2>/dev/null; do sleep 0.02; done
}

# Waits for the node, to tell how it ended. Its input stays open. While it runs there is a file `session`.
run() {
  echo $$ >"$here/session"
  cd "$here" && "$@"
  echo $? >"$here/exit"
  rm -f "$here/session"
}

# Prints the ids of all that the node has started (NODE), or of all that the run has here, that still live.
processes() {
  set +f
  session=none
  ! [ -s "$here/session" ] || read -r session <"$here/session"
  marked=" $(grep -lsaF "FAULTLINE_$1=$here" /proc/[0-9]*/environ | tr -dc '0-9\n' | tr '\n' ' ')"
  for stat in /proc/[0-9]*/stat; do
    { read -r line <"$stat"; } 2>/dev/null || continue
    pid=${line%% *}
    # shellcheck disable=SC2086 # What follows the name: the state, the parent, the group, the session.
    set -- ${line##*) }
    [ "$1" != Z ] || continue
    case "$marked" in *" $pid "*) set -- "$1" 2 3 "$session" ;; esac
    [ "$4" != "$session" ] || printf '%s ' "$pid:$1"
  done
}

# Sends a signal to all of the node's processes, or to those that are named.
signal() {
  for one in ${2-$(processes NODE)}; do kill "-$1" "${one%:*}" 2>/dev/null; done
  return 0
}

# Prints the exit code of a node that has ended by itself, and forgets it.
ended() {
  [ ! -s "$here/exit" ] || cat "$here/exit"
  rm -f "$here/exit"
}

# Ends them all, those too that are being started meanwhile. Prints the exit code of a node that had ended before.
slay() {
  found=$(processes NODE)
  [ -n "$found" ] || ended
  while [ -n "$found" ]; do
    signal KILL "$found"
    sleep 0.05
    found=$(processes NODE)
  done
  rm -f "$here/exit" "$here/session"
}

# Stops them all. A stopped one starts no others.
halt() {
  while [ "$(look)" = running ]; do
    signal STOP
    sleep 0.02
  done
  [ "$(look)" = paused ]
}

# Asks them to end, and has them go on for that.
end() {
  signal TERM
  signal CONT
  tries=0
  while [ -n "$(processes NODE)" ] && [ $((tries += 1)) -le 30 ]; do sleep 0.1; done
  slay
}

# Prints how the node is: running, paused, down, or the exit code of one that has ended by itself.
look() {
  found=$(processes NODE)
  if [ -z "$found" ]; then
    if [ -s "$here/exit" ]; then cat "$here/exit"; else echo down; fi
    return
  fi
  for one in $found; do
    case ${one#*:} in [Tt]) ;; *) echo running && return ;; esac
  done
  echo paused
}

# Forgets what the node has written to its directory $1.
erase() {
  data=${here:?}/${1##*/} # Nothing outside of the run's own directory, whatever is asked.
  slay && { [ ! -d "$data" ] || find "$data" -mindepth 1 -delete; }
}

# Takes away a disk that could be made to fail, whose program has ended.
unmount() {
  sed -n "s#^faultline \([^ ]*/${here##*/}/[^ ]*\) fuse.faultline .*#\1#p" /proc/self/mounts | while read -r disk; do
    umount -l "$disk" 2>/dev/null || fusermount3 -uz "$disk"
  done
}

# Prints how many bytes the node has written into a file that is copied to the harness.
written() { wc -c <"$here/$1"; }

# ---- its network ---------------------------------------------------------------------------------------------------------

# Connects to a port of another machine within $3 seconds, and prints how many hundredths of one that took. A refusal has come from
# there as well.
reach() {
  # shellcheck disable=SC2016 # For bash.
  LC_ALL=C timeout "$3" bash -c '
    read -r begun _ </proc/uptime
    said=$( (true 3<>"/dev/tcp/$0/$1") 2>&1)
    read -r over _ </proc/uptime
    case $said in "" | *refused*) echo "$((10#${over/./} - 10#${begun/./}))" ;; *) echo "$said" ;; esac' "$1" "$2" || echo timeout
}

# Sends $2 packets of $3 bytes to another machine at once, and prints how many milliseconds the slowest took to come back.
carry() {
  said=$(LC_ALL=C timeout "$4" ping -q -n -c "$2" -i 0.002 -s "$3" "$1" 2>&1)
  slowest=$(printf %s "$said" | sed -n 's#.*= [0-9.]*/[0-9.]*/\([0-9]*\).*#\1#p')
  echo "${slowest:-timeout}"
}

# Puts rules in place of those that are there, all at once, and has connections to the other addresses begin anew, which would
# wait for TCP's next try else. A kernel that cannot do the latter leaves it at that.
filter() {
  PATH=$PATH:/usr/sbin:/sbin
  nft "$1" || return
  shift
  for address; do ss -Kt dst "$address" >/dev/null 2>&1; done
  return 0
}

# Sends what goes to other machines through disciplines of ours, in place of those of ours that are there. $1 has the ports of ssh,
# whose packets always pass at once. Each other argument is an address and what netem is told of it.
shape() {
  ports=$1
  shift
  PATH=$PATH:/usr/sbin:/sbin
  smooth
  [ $# -gt 0 ] || return 0
  echo "$ours" >"$here/shaped"
  band=1
  for peer; do
    address=${peer%% *}
    device=$(way "$address")
    case $address in *:*) family=ipv6 ip=ip6 order=3 length=128 ;; *) family=ip ip=ip order=1 length=32 ;; esac
    if ! tc qdisc show dev "$device" | grep -q "^qdisc prio $ours: root"; then
      tc qdisc add dev "$device" root handle "$ours:" prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 || return
    fi
    for port in $ports; do
      for end in sport dport; do
        tc filter add dev "$device" parent "$ours:" protocol $family prio $order u32 \
          match $ip protocol 6 0xff match $ip $end "$port" 0xffff flowid "$ours:1" || return
      done
    done
    band=$((band + 1))
    # shellcheck disable=SC2086 # Several words.
    tc qdisc add dev "$device" parent "$ours:$(printf %x $band)" netem ${peer#* } || return
    tc filter add dev "$device" parent "$ours:" protocol $family prio $((order + 1)) u32 \
      match $ip dst "$address/$length" flowid "$ours:$(printf %x $band)" || return
  done
}

# Prints the interface that leads to an address.
way() { ip -o route get "$1" | sed 's/.* dev \([^ ]*\).*/\1/'; }

# Takes them away. What the kernel has by itself takes their place.
smooth() {
  [ -e "$here/shaped" ] || return 0
  PATH=$PATH:/usr/sbin:/sbin
  tc qdisc show | sed -n "s/^qdisc prio $ours: dev \([^ ]*\) root.*/\1/p" | while read -r device; do
    tc qdisc del dev "$device" root
  done
  rm -f "$here/shaped"
}

# Prints what is in the way of that, if anything is: the kernel, tried in a network of its own, or a discipline of somebody else.
unshapable() {
  PATH=$PATH:/usr/sbin:/sbin
  tried=$(unshare -n sh -c 'tc qdisc add dev lo root handle 1: prio && tc qdisc add dev lo parent 1:1 netem delay 1ms rate 1gbit &&
    tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip dst 127.0.0.2/32 flowid 1:1' 2>&1) ||
    { echo "its kernel cannot delay packets: $tried" && return; }
  for address; do
    device=$(way "$address")
    tc qdisc show dev "$device" | grep ' root ' | grep -v '^qdisc [^ ]* 0: ' | while read -r _ kind handle _; do
      echo "its interface $device has a queueing discipline already: $kind $handle"
    done
  done | head -n 1
}

# ---- its clocks ----------------------------------------------------------------------------------------------------------

# Prints the time since the machine started, in hundredths of a second. Nobody sets that clock.
uptime() {
  read -r up _ </proc/uptime
  echo "${up%.*}${up#*.}"
}

# Prints the same as soon as it has gone on, so that it is right to less than a hundredth.
tick() {
  read -r last _ </proc/uptime
  up=$last
  while [ "$up" = "$last" ]; do read -r up _ </proc/uptime; done
  echo "${up%.*}${up#*.}"
}

# Puts the wall's clock $1 nanoseconds ahead of the time that it would show by itself, or there and back every $2 seconds.
wrong() {
  right || return
  # What was seen here first, by both clocks, tells the right time from now on.
  cat /proc/sys/kernel/random/boot_id >"$here/boot"
  up=$(tick)
  echo "$(date +%s%N) $up" >"$here/time"
  echo "$1" >"$here/ahead"
  put "$1" || return
  if [ $# -gt 1 ]; then
    while sleep "$2" && put 0 && sleep "$2" && put "$1"; do :; done </dev/null >/dev/null 2>&1 &
    echo $! >"$here/strobe"
  fi
}

put() {
  read -r wall since <"$here/time"
  now=$((wall + ($(tick) - since) * 10000000 + $1))
  date -s "@$((now / 1000000000)).$(printf %09d $((now % 1000000000)))" >/dev/null
}

# Has the wall's clock show the right time again. A machine that was restarted has it from elsewhere.
right() {
  [ -s "$here/ahead" ] || return 0
  if [ -s "$here/strobe" ]; then
    read -r strobe <"$here/strobe"
    kill "$strobe" 2>/dev/null
    rm "$here/strobe"
    sleep 0.1 # It may be setting the clock at this moment.
  fi
  read -r boot <"$here/boot"
  [ "$boot" != "$(cat /proc/sys/kernel/random/boot_id)" ] || put 0 || return
  rm "$here/ahead"
}

# Prints by how many nanoseconds the wall's clock is ahead.
ahead() {
  [ -s "$here/time" ] || { echo 0 && return; }
  read -r wall since <"$here/time"
  up=$(tick)
  echo $(($(date +%s%N) - wall - (up - since) * 10000000))
}

# ---- the run -------------------------------------------------------------------------------------------------------------

# Takes everything of the run away from this machine. Ends all but the shells that do it.
leave() {
  case $here in /var/tmp/faultline-*) ;; *) echo "$here is not a directory of a run" >&2 && return 1 ;; esac
  [ -d "$here" ] || return 0
  [ ! -s "$here/table" ] || read -r table <"$here/table"
  PATH=$PATH:/usr/sbin:/sbin nft "add table inet $table; delete table inet $table"
  smooth
  right
  # First, since a node that waits for its disk cannot be killed.
  set +f
  for helper in $(grep -lsaF "FAULTLINE_HELPER=$here" /proc/[0-9]*/environ | tr -dc '0-9\n'); do kill -KILL "$helper" 2>/dev/null; done
  slay
  unmount
  cd / || return
  rm -rf "$here" 2>/dev/null || { sleep 0.2 && rm -rf "$here"; } # A word of the harness may just have been noted there.
}

# Lives as long as it hears of the harness.
guard() {
  server=$PPID
  trap 'is_over=1' TERM
  trap '' HUP INT
  is_over=
  heard=$(uptime)
  echo $$ >"$here/guard"
  while [ -z "$is_over" ] && [ $(($(uptime) - heard)) -lt $silent_at_most ]; do
    sleep 0.5
    ! [ -s "$here/heard" ] || read -r heard <"$here/heard"
  done
  leave
  # A harness that has only stopped still holds the connection, and the shell there would wait for its next word.
  [ -n "$is_over" ] || ! grep -qsaF "$here/host.sh" "/proc/$server/cmdline" || kill "$server"
}

# Tells the guard that the harness lives, and the harness how a node ended that has done so by itself.
beat() {
  kill -0 "$guard" || return
  uptime >"$here/heard"
  ! [ -s "$here/exit" ] || cat "$here/exit"
}

lives() { [ -s "$1/guard" ] && read -r pid <"$1/guard" && grep -qsaF "$1/host.sh" "/proc/$pid/cmdline"; }

sweep() {
  set +f
  for left in /var/tmp/faultline-*; do
    if [ -O "$left/host.sh" ] && ! lives "$left"; then
      here=$left
      rm -f "$here/session" # Its number may be another's since.
      leave
      echo "$left"
    fi
  done
}

answer() {
  id=$1
  shift
  said=$("$@" 2>&1)
  code=$?
  printf '%s\n' "$id $code $(printf %s "$said" | tr '\n' ' ')"
}

serve() {
  for program in setsid mkfifo grep sed tr tar; do
    command -v "$program" >/dev/null || { echo "there is no '$program' here" >&2 && return 1; }
  done
  [ -r /proc/self/stat ] || { echo "it runs $(uname -s), and has to run Linux" >&2 && return 1; }
  ! lives "$here" || return # It is about to take away what is here.
  table=$1
  rm -f "$here/session" "$here/guard" "$here/heard"
  echo "$table" >"$here/table"
  : >>"$here/node.log"
  : >>"$here/assertions.jsonl"
  setsid sh "$0" guard </dev/null >/dev/null 2>&1 &
  until lives "$here"; do sleep 0.02; done
  read -r guard <"$here/guard"
  echo ready
  while IFS= read -r request && kill -0 "$guard"; do
    eval "set -- $request"
    answer "$@" &
  done
  leave # At once. Should this shell be killed, the guard does it when it has heard nothing for a while.
  kill "$guard"
}

"$@"
