#!/usr/bin/env bash
# Compares the rate of puts with different JVM options or builds. All clusters run at once and take turns of a tenth of a second, so
# changes in the machine's speed affect them equally. Only the ratios of the rates mean something. Needs Linux.
#
#   compare-options.sh WARM_SECONDS SECONDS VARIANT...   such as: 270 45 '' '-Xmn64m -XX:ParallelGCThreads=1' /opt/old/isochrone
#
#   VARIANT     JVM options, options of bench such as --history, or the path of another build's command
#   ISOCHRONE   the command to measure; by default that of this checkout
set -euo pipefail
[ $# -ge 4 ] || { echo 'usage: compare-options.sh WARM_SECONDS SECONDS VARIANT VARIANT...' >&2 && exit 2; }
warm=$1 seconds=$2
variants=("${@:3}")
isochrone=${ISOCHRONE:-$(cd "$(dirname "$0")/../.." && pwd)/isochrone}
dir=$(mktemp -d)

# Each benchmark and its nodes are one process group.
groups=()
signal() {
  for group in "${@:2}"; do
    kill "-$1" -- "-$group" 2>/dev/null || true
  done
}
trap 'signal CONT "${groups[@]}"; signal TERM "${groups[@]}"; wait; rm -r "$dir"' EXIT

for i in "${!variants[@]}"; do
  bench_options=()
  case ${variants[i]} in
    --*) command=$isochrone options='' bench_options=("${variants[i]}") ;;
    '' | -*) command=$isochrone options=${variants[i]} ;;
    *) command=${variants[i]} options= ;;
  esac
  node_options=()
  for option in $options; do
    node_options+=("--node-jvm=$option")
  done
  ISOCHRONE_JAVA_OPTS=$options setsid "$command" bench --local-processes --no-preload -w 256 --warm "${warm}s" \
    --seconds "$seconds" --repeat 1 "${bench_options[@]}" "${node_options[@]}" >"$dir/$i.out" 2>"$dir/$i.err" &
  groups+=($!)
done
for i in "${!variants[@]}"; do
  until grep -qs warm-up "$dir/$i.err"; do
    kill -0 "${groups[i]}" 2>/dev/null || { cat "$dir/$i.err" >&2 && exit 1; }
    sleep 0.2
  done
done

while [ -n "$(jobs -pr)" ]; do
  for turn in "${groups[@]}"; do
    signal STOP "${groups[@]}"
    signal CONT "$turn"
    sleep 0.1
  done
  signal CONT "${groups[@]}"
done
for i in "${!variants[@]}"; do
  echo "== ${variants[i]:-no further options}"
  wait "${groups[i]}" || { cat "$dir/$i.err" >&2 && exit 1; }
  cat "$dir/$i.out"
done
