#!/bin/sh
# Faultline's agent on an SSH host. It is stored in the run directory, /var/tmp/faultline-RUN, which holds all files of the run.
#
#   host.sh serve TABLE   executes requests from standard input, and cleans up when the input ends
#   host.sh leave         cleans up by hand: kills the node, undoes all faults and deletes the run directory
#
# A request is one line of quoted words: an id, the name of a function in this file, and its arguments. The reply is one line too:
# the id, the function's exit status, and its output. The script needs Linux, a POSIX shell and coreutils.
# shellcheck shell=dash disable=SC2317
set -uf

here=$(cd "$(dirname "$0")" && pwd) || exit
boot_id=$(cat /proc/sys/kernel/random/boot_id 2>/dev/null)
heartbeat_timeout=800 # In hundredths of a second. This leaves time to finish the cleanup within ten seconds.
# shellcheck disable=SC2034 # Requests use it to encode a newline in an argument.
nl='
'

# ---- host facts ----------------------------------------------------------------------------------------------------------

facts() {
  # shellcheck disable=SC2086 # Client address, client port, server address, server port.
  set -- ${SSH_CONNECTION:-}
  echo "user=$(id -u) from=${1:-} address=${3:-} machine=$(uname -m) boot=$boot_id container=$(in_container)" \
    "taken=$(used_ports) lacks=$(missing_programs nft bash timeout ip tc ping)"
}

# Detects LXC, systemd-nspawn and Podman. Such containers may show a boot id of their own although they share the kernel.
in_container() {
  if [ -e /run/systemd/container ] || [ -e /run/.containerenv ] || tr '\0' '\n' </proc/1/environ | grep -q '^container='; then
    echo true
  else
    echo false
  fi 2>/dev/null
}

# Prints each of the given programs that is not installed, followed by a comma.
missing_programs() { for program; do [ -n "$(find_program "$program")" ] || printf '%s,' "$program"; done; }

# Prints each of the given paths that does not exist, followed by a blank.
missing_files() { for file; do [ -e "$file" ] || printf '%s ' "$file"; done; }

# Prints protocol, hexadecimal ADDRESS:PORT and inode of each listening TCP socket and each unconnected UDP socket.
server_sockets() {
  for kind in tcp:0A udp:07; do
    grep -hs "^[^:]*: [^ ]* [^ ]* ${kind#*:} " "/proc/net/${kind%:*}" "/proc/net/${kind%:*}6" |
      while read -r _ bound _ _ _ _ _ _ _ inode _; do echo "${kind%:*} $bound $inode"; done
  done
}

# Prints the ports of these sockets in hexadecimal, each followed by a comma.
used_ports() { server_sockets | while read -r _ bound _; do printf '%s,' "${bound#*:}"; done; }

# Prints the path of a program, or nothing. Debian installs servers in sbin, which is not on the PATH of ordinary users.
find_program() { PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin command -v -- "$1" || true; }

# Prints the path of a Java whose version is at least $1. Prefers $2.
find_java() {
  set +f
  for java in "$2" "${JAVA_HOME:-}/bin/java" "$(command -v java)" /usr/lib/jvm/*/bin/java /opt/*/bin/java; do
    release=$("$java" -XX:-UsePerfData -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')
    if [ "${release:-0}" -ge "$1" ]; then
      printf '%s\n' "$java"
      return
    fi
  done
}

# ---- process identity ----------------------------------------------------------------------------------------------------
# The kernel reuses process ids, especially after a reboot. A process is therefore always recorded as "PID START_TIME BOOT_ID",
# and is signalled only while all three still match.

# Prints the identity of process $1. Fails if the process has exited.
identity() {
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return
  # shellcheck disable=SC2086 # The fields after the command name; see proc(5).
  set -- "$1" ${line##*) }
  [ $# -gt 20 ] && [ "$2" != Z ] && [ -n "$boot_id" ] && echo "$1 ${21} $boot_id"
}

is_alive() { [ -n "$1" ] && [ "$(identity "${1%% *}")" = "$1" ]; }

# Sends SIGTERM to the process with identity $1, if it is still running.
terminate() { ! is_alive "$1" || kill "${1%% *}" 2>/dev/null; }

# Prints the content of a state file in the run directory, or nothing.
stored() { cat "$here/$1" 2>/dev/null; }

# Prints the ids of the processes that have FAULTLINE_$1 set to this run directory. The final slash keeps the pattern from matching
# another run whose name starts with ours.
with_variable() {
  set +f
  grep -lsaF "FAULTLINE_$1=$here/" /proc/[0-9]*/environ | tr -dc '0-9\n' | tr '\n' ' '
}

# ---- the node ------------------------------------------------------------------------------------------------------------

# Starts the node. Prints "running" if it is running already, or else the exit code of its previous incarnation, if any.
start_node() {
  [ -z "$(node_processes)" ] || { echo running && return; }
  take_exit_code
  rm -f "$here/session" "$here/listened" "$here/daemon"
  [ -p "$here/in" ] || mkfifo "$here/in" || return
  FAULTLINE_NODE=$here/ setsid sh "$here/host.sh" supervise "$@" <>"$here/in" >>"$here/node.log" 2>&1 &
  until [ -s "$here/session" ] || [ -s "$here/exit" ] || ! kill -0 $! 2>/dev/null; do sleep 0.02; done
}

# Runs the node and records its exit code. The file `session` exists while it runs. Its standard input stays open.
supervise() {
  # A daemon leaves our session, and servers such as Redis overwrite their environment to set a process title. Resource limits
  # survive both, so the node is also tagged with the run's random number as its RLIMIT_LOCKS, which Linux does not enforce.
  # shellcheck disable=SC3045 # bash calls this limit -x, and dash calls it -w.
  { ulimit -S -x "$(stored tag)" || ulimit -S -w "$(stored tag)"; } 2>/dev/null
  identity $$ >"$here/session"
  cd "$here" && "$@"
  echo $? >"$here/exit"
  rm -f "$here/session"
}

# Prints the node's session id. Once the session leader has exited, the id may belong to someone else, so it prints "none".
node_session() {
  leader=$(stored session)
  if is_alive "$leader"; then echo "${leader%% *}"; else echo none; fi
}

# Prints PID:STATE for each live process of the node: those with its variable, its tag or its session id ($1, if given).
node_processes() {
  session=${1:-$(node_session)}
  marked=" $(with_variable NODE)"
  tag=$(stored tag)
  set +f
  [ -z "$tag" ] || marked=$marked$(grep -ls "^Max file locks  *$tag " /proc/[0-9]*/limits | tr -dc '0-9\n' | tr '\n' ' ')
  for process in /proc/[0-9]*; do
    set -f
    { read -r line <"$process/stat"; } 2>/dev/null || continue
    pid=${process#/proc/}
    # shellcheck disable=SC2086 # The fields after the command name: state, parent, process group, session.
    set -- ${line##*) }
    if [ $# -lt 20 ] || [ "$1" = Z ]; then continue; fi
    case $marked in *" $pid "*) ;; *) [ "$4" = "$session" ] || continue ;; esac
    printf '%s ' "$pid:$1"
  done
}

# Sends signal $1 to all processes of the node, or to those listed in $2.
signal_node() {
  for one in ${2-$(node_processes)}; do kill "-$1" "${one%:*}" 2>/dev/null; done
  return 0
}

# Prints the exit code of a node that has exited on its own, and forgets it.
take_exit_code() {
  exit_code
  rm -f "$here/exit"
}

# Prints the exit code of the node's program, or -1 if it had daemonized: the exit code of a daemon cannot be observed.
exit_code() { [ ! -s "$here/exit" ] || if [ -e "$here/daemon" ]; then echo -1; else stored exit; fi; }

# Prints the exit code of a node that has exited on its own. A program that exits with 0 and leaves processes behind has
# daemonized, and runs until the last of them exits. The exception is a program whose client port $1 closes with it: that was the
# server itself, and what it left behind are helpers.
check_exit() {
  case $(stored exit) in
    "") [ -e "$here/listened" ] || [ ! -s "$here/session" ] || ! is_listening "$1" || : >"$here/listened" ;;
    0)
      if [ -e "$here/session" ]; then return; fi # The supervisor has not exited yet.
      if { [ -e "$here/daemon" ] || [ ! -e "$here/listened" ] || is_listening "$1"; } && [ -n "$(node_processes)" ]; then
        : >"$here/daemon"
      else
        exit_code
      fi
      ;;
    *) exit_code ;;
  esac
}

is_listening() { case ,$(used_ports) in *,"$(printf %04X "$1")",*) ;; *) return 1 ;; esac; }

# Kills all processes of the node, including those that are forked meanwhile. Prints the exit code if the node had already exited.
kill_node() {
  session=$(node_session)
  found=$(node_processes "$session")
  [ -n "$found" ] || take_exit_code
  rm -f "$here/exit" # Otherwise a heartbeat would report that a daemon has exited on its own.
  while [ -n "$found" ]; do
    signal_node KILL "$found"
    sleep 0.05
    found=$(node_processes "$session")
  done
  rm -f "$here/exit" "$here/session"
}

# Stops all processes of the node. It repeats because a process may fork before the signal arrives.
pause_node() {
  while [ "$(node_state)" = running ]; do
    signal_node STOP
    sleep 0.02
  done
  [ "$(node_state)" = paused ]
}

# Gives the node three seconds to shut down, even if it is paused, and then kills it.
stop_node() {
  signal_node TERM
  signal_node CONT
  tries=0
  while [ -n "$(node_processes)" ] && [ $((tries += 1)) -le 30 ]; do sleep 0.1; done
  kill_node
}

# Prints running, paused, down, or the exit code of a node that has exited on its own.
node_state() {
  found=$(node_processes)
  if [ -z "$found" ]; then
    if [ -s "$here/exit" ]; then exit_code; else echo down; fi
    return
  fi
  for one in $found; do
    case ${one#*:} in [Tt]) ;; *) echo running && return ;; esac
  done
  echo paused
}

# Prints the ports on which the node accepts traffic from other hosts, in the form tcp/2380.
node_ports() {
  inodes=" $(for one in $(node_processes); do ls -l "/proc/${one%:*}/fd" 2>/dev/null; done |
    sed -n 's/.* socket:\[\([0-9]*\)\]$/\1/p' | tr '\n' ' ')"
  server_sockets | while read -r protocol bound inode; do
    case $bound in ??????7F:* | 0000000000000000FFFF0000??????7F:* | 00000000000000000000000001000000:*) continue ;; esac # Loopback.
    case $inodes in *" $inode "*) printf '%s/%d ' "$protocol" "0x${bound#*:}" ;; esac
  done
}

# Fails if a file system is mounted below the directory whose path ends in $1. Deleting the directory would delete its files too.
check_no_mounts() {
  ! grep -qF "/$1/" /proc/self/mounts || { echo "cannot delete /var/tmp/$1: a file system is mounted below it" >&2 && return 1; }
}

# Kills the node and empties its data directory $1, which must be a child of the run directory.
erase_data() {
  name=${1#"$here"/}
  case $name in "" | .* | */*) echo "$1 is not a data directory of this run" && return 1 ;; esac
  kill_node && check_no_mounts "${here##*/}/$name" && { [ ! -d "$here/$name" ] || find "$here/$name" -mindepth 1 -delete; }
}

# Unmounts the run's FUSE file system after the disk agent has exited.
unmount_disk() {
  while read -r _ place kind _; do
    case $kind:$place in fuse.faultline:*/"${here##*/}"/*) echo "$place" ;; esac
  done </proc/self/mounts | while read -r place; do
    umount -l "$place" 2>/dev/null || fusermount3 -uz "$place"
  done
}

# Prints the size in bytes of a file in the run directory.
file_size() { wc -c <"$here/$1"; }

# Replaces a file with an empty one. A `tail` that still follows the old file sees no more data.
renew_file() { rm -f "${here:?}/$1" && : >"$here/$1"; }

# ---- network faults ------------------------------------------------------------------------------------------------------

# Connects to address $1, port $2, with a timeout of $3 seconds. Prints the time taken in hundredths of a second. A refused
# connection also counts, because it proves that packets travel both ways.
probe_port() {
  # shellcheck disable=SC2016 # bash expands these.
  LC_ALL=C timeout "$3" bash -c '
    read -r begun _ </proc/uptime
    error=$( (true 3<>"/dev/tcp/$0/$1") 2>&1)
    read -r over _ </proc/uptime
    case $error in "" | *refused*) echo "$((10#${over/./} - 10#${begun/./}))" ;; *) echo "$error" ;; esac' "$1" "$2" || echo timeout
}

# Sends a burst of $2 pings of $3 bytes to address $1, with a timeout of $4 seconds. Prints the longest round trip in milliseconds.
probe_bandwidth() {
  output=$(LC_ALL=C timeout "$4" ping -q -n -c "$2" -i 0.002 -s "$3" "$1" 2>&1)
  slowest=$(printf %s "$output" | sed -n 's#.*= [0-9.]*/[0-9.]*/\([0-9]*\).*#\1#p')
  echo "${slowest:-timeout}"
}

# Runs the nft commands in $1 as one transaction. The remaining arguments come in pairs, one for each peer whose link was healed:
# its address, and the node's TCP ports as sport:N or dport:N. These connections are reset, because they would otherwise stay idle
# until TCP's next retransmission. The reset is skipped if the kernel does not support it.
filter() {
  PATH=$PATH:/usr/sbin:/sbin
  echo "$table" >"$here/table" && nft "$1" || return # Each fault is recorded for the cleanup before it is injected.
  shift
  while [ $# -ge 2 ]; do
    ports=
    for port in $2; do ports="${ports:+$ports or }${port%:*} = :${port#*:}"; done
    [ -z "$ports" ] || ss -Kt "dst [$1] and ( $ports )" >/dev/null 2>&1
    shift 2
  done
  return 0
}

# Replaces this run's queueing disciplines. The arguments come in triples, one for each peer to slow down: its address, the netem
# parameters, and the node's ports as PROTOCOL_NUMBER:sport:N or PROTOCOL_NUMBER:dport:N. Pings to the peer are slowed down too,
# because probe_bandwidth uses them. All other packets go to the first band, which has no delay.
shape() {
  PATH=$PATH:/usr/sbin:/sbin
  unshape
  [ $# -gt 0 ] || return 0
  handle=$(printf %x $((0x1000 + $(stored tag) % 0x7000))) # Differs between runs. The kernel assigns handles from 0x8000.
  echo "$handle $boot_id" >"$here/shaped" || return
  band=1
  while [ $# -ge 3 ]; do
    device=$(interface_to "$1")
    case $1 in
      *:*) family=ipv6 ip=ip6 order=2 length=128 ping='58 44' ;; # ICMPv6, and the fragments of a large ping.
      *) family=ip ip=ip order=1 length=32 ping=1 ;;
    esac
    if ! tc qdisc show dev "$device" | grep -q "^qdisc prio $handle: root"; then
      tc qdisc add dev "$device" root handle "$handle:" prio bands 16 priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 || return
    fi
    band=$((band + 1))
    class=$handle:$(printf %x $band)
    # shellcheck disable=SC2086 # Several words.
    tc qdisc add dev "$device" parent "$class" netem $2 || return
    rule="filter add dev $device parent $handle: protocol $family prio $order u32 match $ip dst $1/$length match $ip protocol"
    {
      for protocol in $ping; do echo "$rule $protocol 0xff flowid $class"; done
      for port in $3; do
        end=${port#*:}
        echo "$rule ${port%%:*} 0xff match $ip ${end%:*} ${end#*:} 0xffff flowid $class"
      done
    } | tc -batch - || return
    shift 3
  done
}

# Prints the network interface that leads to address $1.
interface_to() { ip -o route get "$1" | sed 's/.* dev \([^ ]*\).*/\1/'; }

# Removes this run's queueing disciplines, which restores the kernel's default. None of them survives a reboot.
unshape() {
  [ -s "$here/shaped" ] || return 0
  PATH=$PATH:/usr/sbin:/sbin
  read -r handle boot <"$here/shaped"
  if [ "$boot" = "$boot_id" ]; then
    tc qdisc show | sed -n "s/^qdisc prio $handle: dev \([^ ]*\) root.*/\1/p" | while read -r device; do
      tc qdisc del dev "$device" root handle "$handle:"
    done
  fi
  rm -f "$here/shaped"
}

# Prints why traffic to the given addresses cannot be shaped, or nothing. The kernel is tested in a temporary network namespace.
check_shaping() {
  PATH=$PATH:/usr/sbin:/sbin
  error=$(unshare -n sh -c 'tc qdisc add dev lo root handle 1: prio && tc qdisc add dev lo parent 1:1 netem delay 1ms rate 1gbit &&
    tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip dst 127.0.0.2/32 flowid 1:1' 2>&1) ||
    { echo "its kernel cannot delay packets (sch_prio, sch_netem and cls_u32 are required): $error" && return; }
  for address; do
    device=$(interface_to "$address")
    tc qdisc show dev "$device" | grep ' root ' | grep -v '^qdisc [^ ]* 0: ' | while read -r _ kind handle _; do
      echo "interface $device already has a queueing discipline ($kind $handle)"
    done
  done | head -n 1
}

# ---- clock faults --------------------------------------------------------------------------------------------------------

# Prints the time since boot in hundredths of a second. Setting the wall clock does not affect it.
uptime() {
  read -r up _ </proc/uptime
  echo "${up%.*}${up#*.}"
}

# Waits until the uptime ticks and prints it, so that the value is accurate to much less than a hundredth of a second.
next_tick() {
  read -r last _ </proc/uptime
  up=$last
  while [ "$up" = "$last" ]; do read -r up _ </proc/uptime; done
  echo "${up%.*}${up#*.}"
}

# Registers this run as one that sets the clock, and prints the directory of any other live run that does. With two such runs, one
# would record the other's skewed time as the correct one, and restore that.
claim_clock() {
  echo >"$here/sets-clock" || return
  set +f
  for other in /var/tmp/faultline-*; do
    if [ "$other" != "$here" ] && is_run_directory "$other" && [ -e "$other/sets-clock" ] && has_guard "$other"; then
      echo "$other"
    fi
  done
}

# Sets the wall clock $1 nanoseconds ahead. If $2 is given, it alternates between that and the correct time every $2 seconds.
skew_clock() {
  restore_clock || return
  # From here on, the correct time is this wall time plus the uptime that has passed since.
  echo "$boot_id" >"$here/boot" || return
  up=$(next_tick)
  echo "$(date +%s%N) $up" >"$here/time" && echo "$1" >"$here/ahead" && set_offset "$1" || return
  if [ $# -gt 1 ]; then
    strobe_clock "$@" </dev/null >/dev/null 2>&1 &
    identity $! >"$here/strobe" || { kill $! && return 1; }
  fi
}

# The shell runs the trap only between commands, so the clock is not set again after this process has exited.
strobe_clock() {
  trap exit TERM
  offset=$1
  while :; do
    sleep "$2" &
    wait $! && set_offset $((offset = $1 - offset)) || return
  done
}

set_offset() {
  read -r wall since <"$here/time" || return
  now=$((wall + ($(next_tick) - since) * 10000000 + $1))
  date -s "@$((now / 1000000000)).$(printf %09d $((now % 1000000000)))" >/dev/null
}

# Restores the correct time. After a reboot the recorded uptime is meaningless, so the clock is left as it is.
restore_clock() {
  [ -s "$here/ahead" ] || return 0
  strobe=$(stored strobe)
  terminate "$strobe"
  while is_alive "$strobe"; do sleep 0.02; done
  rm -f "$here/strobe"
  if [ -n "$boot_id" ] && [ "$(stored boot)" = "$boot_id" ]; then
    set_offset 0 || return
  else
    rm -f "$here/time"
  fi
  rm "$here/ahead"
}

# Prints how many nanoseconds the wall clock is ahead of the correct time.
clock_offset() {
  [ -s "$here/time" ] || { echo 0 && return; }
  read -r wall since <"$here/time"
  up=$(next_tick)
  echo $(($(date +%s%N) - wall - (up - since) * 10000000))
}

# ---- lifecycle of the run ------------------------------------------------------------------------------------------------

# Anyone can create entries in /var/tmp. Only a real directory that we own and that holds this script is trusted.
is_run_directory() {
  case ${1#/var/tmp/faultline-} in *[!A-Za-z0-9._-]*) return 1 ;; [0-9]*-*) ;; *) return 1 ;; esac
  [ ! -L "$1" ] && [ -O "$1" ] && [ ! -L "$1/host.sh" ] && [ -O "$1/host.sh" ] && grep -qsF FAULTLINE_NODE "$1/host.sh"
}

# Tests whether the run in directory $1 is live. Until its guard has started, the file `guard` names the shell that starts it.
has_guard() { [ -s "$1/guard" ] && read -r pid <"$1/guard" && grep -qsaF "$1/host.sh" "/proc/$pid/cmdline"; }

# Undoes everything that the run did to this host, and deletes the run directory.
leave() {
  [ -e "$here" ] || return 0
  is_run_directory "$here" || { echo "$here is not the directory of a Faultline run by this user" >&2 && return 1; }
  table=$(stored table)
  case ${table#faultline_} in
    "$table" | *[!0-9a-f]*) ;;
    *) PATH=$PATH:/usr/sbin:/sbin nft "add table inet $table; delete table inet $table" ;;
  esac
  unshape
  restore_clock
  # The disk agent goes first, because a node that is blocked on its FUSE file system cannot be killed.
  for helper in $(with_variable HELPER); do kill -KILL "$helper" 2>/dev/null; done
  kill_node
  unmount_disk
  check_no_mounts "${here##*/}" && cd / || return
  rm -rf "$here" 2>/dev/null || { sleep 0.2 && rm -rf "$here"; } # A late heartbeat may have created a file.
}

# The watchdog: cleans up when heartbeats stop, or on SIGTERM. $1 is the identity of the shell that serves requests.
guard() {
  is_over=
  trap 'is_over=1' TERM
  trap '' HUP INT
  heard=$(uptime)
  echo $$ >"$here/guard.new" && mv "$here/guard.new" "$here/guard" || return
  while [ -z "$is_over" ] && [ $(($(uptime) - heard)) -lt $heartbeat_timeout ]; do
    sleep 0.5
    latest=$(stored heard)
    heard=${latest:-$heard}
  done
  # If Faultline was only suspended, it may resume at any time, and must not inject new faults during the cleanup.
  terminate "$1"
  leave
}

# Records a heartbeat, and prints the node's exit code if it has exited on its own. $1 is the node's client port.
heartbeat() {
  uptime >"$here/heard"
  [ $# -eq 0 ] || check_exit "$1"
}

# Cleans up after this user's runs whose guard is gone, usually because of a reboot. Prints their directories. Containers can share
# /var/tmp without seeing each other's processes, so directories that were created under another host name are skipped.
sweep() {
  set +f
  for here in /var/tmp/faultline-*; do
    set -f
    if is_run_directory "$here" && ! has_guard "$here"; then
      case $(stored hostname) in "" | "$(uname -n)") (leave) >/dev/null 2>&1 && echo "$here" ;; esac
    fi
  done
  return 0
}

reply() {
  id=$1
  shift
  output=$("$@" 2>&1)
  status=$?
  printf '%s\n' "$id $status $(printf %s "$output" | tr '\r\n' '  ')"
}

# Prints why this host cannot be used, or nothing.
check_host() {
  [ -r /proc/self/stat ] || { echo "it runs $(uname -s), but Linux is required" && return; }
  [ -n "$boot_id" ] || { echo "/proc/sys/kernel/random/boot_id is not readable" && return; }
  for program in setsid mkfifo find grep sed tr tar; do
    command -v "$program" >/dev/null || { echo "'$program' is not installed" && return; }
  done
}

# Serves a new run, or continues a run after a reboot. $1 is the name of the run's nftables table.
serve() {
  table=$1
  if has_guard "$here" && [ "$pid" != $$ ]; then return 1; fi # The guard of a lost connection is about to clean up.
  problem=$(check_host)
  if [ -n "$problem" ]; then
    leave >/dev/null 2>&1
    echo "$problem"
    return 1
  fi
  rm -f "$here/session" "$here/heard"
  [ "${pid:-}" = $$ ] || echo $$ >"$here/guard"
  uname -n >"$here/hostname"
  [ -s "$here/tag" ] || echo $((0x1$(tr -d - </proc/sys/kernel/random/uuid | cut -c 20-32))) >"$here/tag"
  : >>"$here/node.log"
  : >>"$here/assertions.jsonl"
  : >>"$here/sdk.jsonl"
  chmod 755 "$here" # Some servers switch to another user, who needs to reach the data directory.
  (setsid sh "$here/host.sh" guard "$(identity $$)" </dev/null >/dev/null 2>&1 &) # Not our child, so `wait` ignores it.
  tries=0
  until has_guard "$here" && [ "$pid" != $$ ]; do
    [ $((tries += 1)) -le 1500 ] || { leave; echo "the watchdog process did not start" && return 1; }
    sleep 0.02
  done
  guard=$(identity "$pid")
  printf '\nfaultline-ready\n'
  exec 2>/dev/null
  # A request that is still running could inject a fault after the cleanup, so the cleanup waits for all requests.
  while IFS= read -r request && is_alive "$guard"; do
    eval "set -- $request"
    [ "$2" != leave ] || wait
    reply "$@" &
  done
  wait
  leave
  terminate "$guard"
}

"$@"
