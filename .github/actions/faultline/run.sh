#!/usr/bin/env bash
# The main step of action.yml. Usage: run.sh LAUNCHER, with COMMAND, OUT and FAIL_ON_VERDICT in the environment.
set -euo pipefail

earlier=$(printf '%s\n' "$OUT"/2*)
set -m # Otherwise a background command, and so the nodes, would ignore SIGINT.
# shellcheck disable=SC2086 # COMMAND is split into words, and wildcards in it are expanded.
"$1" $COMMAND --out "$OUT" &
command=$!
set +m
# At a time limit, the runner signals only this script. Let Faultline store what it has found.
trap 'kill "$command" 2>/dev/null || true' INT TERM
while code=0; wait "$command" || code=$?; kill -0 "$command" 2>/dev/null; do :; done
echo "exit-code=$code" >>"$GITHUB_OUTPUT"

upload=$(mktemp -d "${RUNNER_TEMP:-/tmp}/faultline-artifact.XXXXXX")
if [ "$code" -le 2 ]; then
  results=$OUT
  # A hunt's results are hunt.json and all runs beside it. Its 'latest' is only one of them.
  read -r name _ <<<"${COMMAND//$'\n'/ }"
  [ "$name" = hunt ] || [ ! -d "$OUT/latest" ] || results=$OUT/latest
  results=$(cd "$results" && pwd -P)
  echo "results=$results" >>"$GITHUB_OUTPUT"
  tar -cf - -C "$results" --exclude=.faultline-builds . | tar -xf - -C "$upload" # Builds are not published.
  [ ! -f "$results/summary.md" ] || cat "$results/summary.md" >>"$GITHUB_STEP_SUMMARY"
else
  # Without a verdict, publish the logs of this command, but not the cached results of earlier nights.
  for directory in "$OUT"/2*; do
    [ ! -d "$directory" ] || grep -qxF -- "$directory" <<<"$earlier" || cp -R "$directory" "$upload"
  done
  [ -n "$(ls -A "$upload")" ] || exit "$code"
fi
sh "$(dirname "$0")/../../../docs/ci/remove-unmasked" "$upload"

# upload-artifact follows symbolic links, and rejects the whole upload if one name has a character that NTFS forbids.
# Nodes choose the names of their files, so those characters are percent-encoded.
find "$upload" ! -type f ! -type d -delete
find "$upload" -depth -name $'*[":<>|*?\r\n]*' -print0 | while IFS= read -r -d '' path; do
  file=${path##*/}
  for character in '"' : '<' '>' '|' '*' '?' $'\r' $'\n'; do
    printf -v encoded '%%%02X' "'$character"
    file=${file//"$character"/$encoded}
  done
  mv "$path" "${path%/*}/$file"
done
echo "upload=$upload" >>"$GITHUB_OUTPUT"

[ "$code" -le 2 ] || exit "$code"
[ "$FAIL_ON_VERDICT" = false ] || exit "$code"
