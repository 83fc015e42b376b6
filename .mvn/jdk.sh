# Sourced by ./mvnw, ./faultline and other scripts to find a suitable Java, regardless of which `java` is on the PATH.
#
#   jdk_find NAME [java]   Exports JAVA_HOME. Keeps its value if that is a JDK of version 25 or later. Otherwise picks
#                          the best JDK in the usual installation directories, or else the one on the PATH. With `java`,
#                          a JRE is accepted too. NAME is the prefix of the error message.
#   $jdk_flags             The flags common to all Faultline JVMs.

jdk_flags='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'

# Maven stores its downloads in the home directory, but cron and systemd may leave HOME unset.
if [ -z "${HOME:-}" ]; then
  HOME=$(eval "echo ~$(id -un)")
  export HOME
fi

# In an ASCII-only locale, as under cron, the JVM cannot open paths with non-ASCII characters. Switch to UTF-8.
case $(locale charmap 2>/dev/null) in
  ANSI_X3.4-1968 | US-ASCII)
    if locale -a 2>/dev/null | grep -qix 'c\.utf-\{0,1\}8'; then
      LC_ALL=C.UTF-8
      export LC_ALL
    fi
    ;;
esac

# jdk_read_version DIRECTORY: sets jdk_number to the Java version (25000003 for 25.0.3), or to nothing if there is no
# Java. It starts no process, because every command waits for it.
jdk_read_version() {
  jdk_number=
  [ -x "$1/bin/${jdk_program:-java}" ] && [ -r "$1/release" ] || return 0
  while IFS='="' read -r jdk_name _ jdk_text _ || [ -n "$jdk_name" ]; do
    [ "$jdk_name" = JAVA_VERSION ] || continue
    jdk_text=${jdk_text%%[!0-9.]*}.0.0.
    jdk_number=0
    for _ in feature interim update; do
      jdk_part=${jdk_text%%.*}
      jdk_number=$((jdk_number * 1000 + ${jdk_part:-0}))
      jdk_text=${jdk_text#*.}
    done
    break
  done <"$1/release"
}

# jdk_consider DIRECTORY: selects the directory if it holds the best suitable Java seen so far. That is the newest,
# except that 25 beats later versions, which the Java simulator does not support.
jdk_consider() {
  [ -n "$1" ] || return 0
  jdk_read_version "$1"
  jdk_here=$jdk_number
  case $jdk_here in
    '') return 0 ;;
    2500000[0-2]) jdk_unfit=" (not 25.0.0 to 25.0.2, which corrupt memory: JDK-8377811)" ;; # The GC may move pinned objects.
    *)
      jdk_rank=$((jdk_here / 1000000 == 25 ? jdk_here + 1000000000 : jdk_here))
      if [ "$jdk_here" -lt 25000000 ]; then
        jdk_unfit=${jdk_unfit:-" ($1 is Java $((jdk_here / 1000000)))"}
      elif [ "$jdk_rank" -gt "$jdk_best_rank" ]; then
        jdk_best_rank=$jdk_rank
        jdk_home=$1
      fi
      ;;
  esac
}

# jdk_install_command [OS_RELEASE]: prints the command that installs JDK 25 on this system.
jdk_install_command() (
  ID='' ID_LIKE='' VERSION_ID=''
  [ ! -r "${1:-/etc/os-release}" ] || . "${1:-/etc/os-release}"
  case " $ID:$VERSION_ID $ID $ID_LIKE $(uname -s) " in
    *" debian:1"[0-2]" "*) ;; # These releases package only Java 17 or older.
    *" debian "* | *" ubuntu "*) echo "sudo apt-get install openjdk-25-jdk-headless" && exit ;;
    *" amzn "*) echo "sudo dnf install java-25-amazon-corretto-devel" && exit ;;
    *" rhel "* | *" fedora "*) echo "sudo dnf install java-25-openjdk-devel" && exit ;;
    *" suse "*) echo "sudo zypper install java-25-openjdk-devel" && exit ;;
    *" arch "*) echo "sudo pacman -S jdk25-openjdk" && exit ;;
    *" alpine "*) echo "sudo apk add openjdk25-jdk" && exit ;;
    *" Darwin "*) echo "brew install --cask temurin@25" && exit ;;
  esac
  echo 'mkdir -p ~/.jdks && curl -fL' \
    "https://api.adoptium.net/v3/binary/latest/25/ga/linux/$(uname -m | sed s/x86_64/x64/)/jdk/hotspot/normal/eclipse" \
    '| tar -xz -C ~/.jdks'
)

jdk_find() {
  jdk_program=${2:-javac}
  jdk_best_rank=0
  jdk_home=
  jdk_unfit=
  jdk_consider "${JAVA_HOME:-}"
  jdk_objection=${jdk_unfit:-" (${JAVA_HOME:-} lacks bin/$jdk_program or the file 'release')"}
  if [ -z "$jdk_home" ]; then
    for jdk_dir in "${JAVA_HOME_25_X64:-}" "${JAVA_HOME_25_ARM64:-}" \
      /usr/lib/jvm/* /opt/java/* /opt/jdk* "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* \
      /Library/Java/JavaVirtualMachines/*/Contents/Home "$HOME"/Library/Java/JavaVirtualMachines/*/Contents/Home \
      /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
      jdk_consider "$jdk_dir"
    done
  fi
  if [ -z "$jdk_home" ] && command -v java >/dev/null 2>&1; then
    jdk_consider "$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')"
  fi
  if [ -z "$jdk_home" ]; then
    jdk_kind=JDK
    [ "$jdk_program" = javac ] || jdk_kind=Java
    echo "$1: found no $jdk_kind 25 or later$jdk_unfit." >&2
    printf 'Set JAVA_HOME to one, or install one:\n  %s\n' "$(jdk_install_command)" >&2
    return 1
  fi
  if [ "${JAVA_HOME:-$jdk_home}" != "$jdk_home" ]; then
    echo "$1: ignoring JAVA_HOME, which must be Java 25 or later$jdk_objection; using $jdk_home" >&2
  fi
  JAVA_HOME=$jdk_home
  export JAVA_HOME
}

# jdk_read_memory [ROOT]: sets jdk_memory_mb to the machine's memory, or to the lowest limit of the enclosing cgroups
# (version 1 or 2). It is empty on systems other than Linux.
jdk_read_memory() {
  jdk_memory_mb=
  [ -r "${1:-}/proc/meminfo" ] && [ -r "${1:-}/proc/self/cgroup" ] || return 0
  read -r _ jdk_amount _ <"${1:-}/proc/meminfo" || return 0
  jdk_memory_mb=$((jdk_amount / 1024))
  while IFS=: read -r _ jdk_controller jdk_group; do
    case $jdk_controller in
      '') jdk_file=memory.max ;;
      memory) jdk_file=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    jdk_group=/$jdk_group/
    while [ -n "$jdk_group" ]; do
      jdk_group=${jdk_group%/*}
      read -r jdk_amount 2>/dev/null <"${1:-}/sys/fs/cgroup/$jdk_controller$jdk_group/$jdk_file" || continue
      if [ "$jdk_amount" != max ] && [ $((jdk_amount >> 20)) -lt "$jdk_memory_mb" ]; then
        jdk_memory_mb=$((jdk_amount >> 20))
      fi
    done
  done <"${1:-}/proc/self/cgroup"
}
