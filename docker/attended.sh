# Sourced by the scripts in this directory to run commands that stop when the script receives SIGINT or SIGTERM.
#
# The shell runs traps only between commands or during `wait`, and background commands ignore Ctrl-C. So run long
# commands with `attended`, which starts them in the background and waits, and call `end_attended` from the script's
# EXIT trap to kill the current one. Do not use `attended` inside $(…): a subshell does not inherit the traps.
# shellcheck shell=bash

attended_pid=

trap 'exit 130' INT
trap 'exit 143' TERM

attended() {
  local code=0
  "$@" <&0 &
  attended_pid=$!
  wait "$attended_pid" || code=$?
  attended_pid=
  return "$code"
}

# with_deadline SECONDS COMMAND...: like `attended`, but kills the command and returns 124 after SECONDS. This replaces
# timeout(1), which macOS lacks.
with_deadline() {
  local ends=$((SECONDS + $1)) code=0
  shift
  "$@" &
  attended_pid=$!
  while kill -0 "$attended_pid" 2>/dev/null; do
    if [ "$SECONDS" -ge "$ends" ]; then
      end_attended
      return 124
    fi
    sleep 0.1
  done
  wait "$attended_pid" || code=$?
  attended_pid=
  return "$code"
}

end_attended() {
  if [ -n "$attended_pid" ]; then
    kill "$attended_pid" 2>/dev/null || true
    wait "$attended_pid" 2>/dev/null || true
    attended_pid=
  fi
}
