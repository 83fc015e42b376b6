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
read -r name _ <<<"${COMMAND//$'\n'/ }"
[ "$name" = hunt ] || [ ! -d "$OUT/latest" ] || results=$OUT/latest
results=$(cd "$results" && pwd -P)
echo "results=$results" >>"$GITHUB_OUTPUT"

# upload-artifact follows symbolic links, and rejects the whole upload if one name has a character that NTFS forbids.
# Nodes choose the names of their data files, so upload a copy in which those characters are percent-encoded.
upload=$(mktemp -d "${RUNNER_TEMP:-/tmp}/faultline-artifact.XXXXXX")
cp -R "$results/." "$upload"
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

if [ -f "$results/summary.md" ]; then
  cat "$results/summary.md" >>"$GITHUB_STEP_SUMMARY"
fi

[ "$FAIL_ON_VERDICT" = false ] || exit "$code"
