#!/usr/bin/env bash
# The main step of action.yml. Usage: run.sh LAUNCHER, with COMMAND, OUT and FAIL_ON_VERDICT in the environment.
set -euo pipefail

code=0
# shellcheck disable=SC2086 # COMMAND is split into words, and wildcards in it are expanded.
"$1" $COMMAND --out "$OUT" || code=$?
echo "exit-code=$code" >>"$GITHUB_OUTPUT"

# Without a verdict, the directory may hold only the cached results of an earlier night. Do not publish those.
[ "$code" -le 2 ] || exit "$code"

results=$OUT
# A hunt's results are hunt.json and all runs beside it. Its 'latest' is only one of them.
read -r name _ <<<"$COMMAND"
[ "$name" = hunt ] || [ ! -d "$OUT/latest" ] || results=$OUT/latest
results=$(cd "$results" && pwd -P)
echo "results=$results" >>"$GITHUB_OUTPUT"
[ ! -f "$results/summary.md" ] || cat "$results/summary.md" >>"$GITHUB_STEP_SUMMARY"

[ "$FAIL_ON_VERDICT" = false ] || exit "$code"
