#!/usr/bin/env bash
# Builds the manual in docs/ into a searchable site, and fails on a dead link or anchor. Open target/site/index.html, or serve that
# directory; the site loads nothing from the internet. The first run needs Python's venv and npm, and installs Zensical into the
# user's cache.
set -euo pipefail
zensical=0.1.9
iframe_worker=1.0.4 # lets the search run in pages that are opened as files
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

tools=${XDG_CACHE_HOME:-$HOME/.cache}/isochrone/tools/site-$zensical-$iframe_worker
mkdir -p "$tools"
(
  flock 9
  [ ! -f "$tools/installed" ] || exit 0
  python3 -m venv --clear "$tools/env"
  "$tools/env/bin/pip" install --quiet --disable-pip-version-check "zensical==$zensical"
  npm install --prefix "$tools" --loglevel=error --ignore-scripts --no-audit --no-fund "iframe-worker@$iframe_worker" >&2
  touch "$tools/installed"
) 9>"$tools/lock"

work=target/site-source
rm -rf "$work" target/site
mkdir -p "$work"
cp -r docs "$work"
cp chaos/site/manual.css "$work/docs"
cp "$tools/node_modules/iframe-worker/shim/index.js" "$work/docs/iframe-worker.js"

# The pages are written for GitHub, which differs in two points. It ignores the words after a fence's language, such as
# not-run="reason". And in a table, it needs a backslash before a | even in code, where Zensical would show the backslash.
# shellcheck disable=SC2016 # The backquotes are Markdown's.
find "$work/docs" -name '*.md' -exec sed -i -E \
  -e 's/^( *```[a-z]+) .*/\1/' \
  -e ':row; s/^(\|([^`]*`[^`]*`)*[^`]*`[^`]*)\\\|/\1|/; t row' {} +

# The navigation is the index: a section for each heading of docs/README.md, with the link that begins each item below it.
{
  cat chaos/site/zensical.yaml
  printf 'nav:\n  - Contents: README.md\n'
  sed -n -E -e 's/^## (.*)/  - "\1":/p' -e 's/^- \[([^]]*)\]\(([^)]*)\).*/      - "\1": \2/p' docs/README.md
} >"$work/mkdocs.yml"

"$tools/env/bin/zensical" build --strict --config-file "$work/mkdocs.yml"

# Zensical checks only the links to pages and pictures, and not those to other files, such as examples.
while IFS='"' read -r page link _; do
  [ -e "${page%/*}/$link" ] || {
    echo "build.sh: ${page%:*} links to $link, which is not in docs/" >&2
    exit 1
  }
done < <(grep -roP --include='*.html' --exclude=404.html 'href="(?![^"]*\.html")[^":#]+"' "$work/site")

mv "$work/site" target/site
echo "$PWD/target/site/index.html"
