#!/usr/bin/env bash
# Installs the tools that test the chart and the alerts into chaos/.tools, where the tests search:
# - Helm: needs Go 1.27 or newer; takes three to five minutes on two cores
# - promtool: from Debian's package if apt is available, otherwise compiled with Go
# - kubernetes-validate, which contains the schemas of the Kubernetes API: needs Python 3.10 or newer
# Tools that are already installed in the right version stay, and promtool in any version. Exits with status 3 if a program for the
# installation is missing.
set -euo pipefail
helm=4.3.1
promtool=0.316.0 # Prometheus 3.16
validate=1.37.0
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../chaos/.tools")
mkdir -p "$tools"

need() {
  command -v "$1" >/dev/null || {
    echo "install-tools.sh: $2 needs $1, which is not installed." >&2
    exit 3
  }
}

# Checks the version of an installed program. Go stores a module's name and version in its programs.
has() {
  [ -x "$tools/$1" ] && go version -m "$tools/$1" | grep -qP "^\tmod\t\S+\tv\Q$2\E\t"
}

# Extracts promtool from Debian's package. Installing the package would start a Prometheus server.
promtool_of_debian() {
  command -v apt-get >/dev/null || return 1
  local scratch status=0
  scratch=$(mktemp -d)
  (
    cd "$scratch" || exit 1
    apt-get download -qq prometheus || { apt-get update -qq && apt-get download -qq prometheus; } || exit 1
    dpkg-deb -x prometheus_*.deb . && mv usr/bin/promtool "$tools/"
  ) || status=1
  rm -rf "$scratch"
  return $status
}

need go "Helm"
export CGO_ENABLED=0 GOBIN=$tools
has helm "$helm" || go install -ldflags '-s -w' "helm.sh/helm/v4/cmd/helm@v$helm"
[ -x "$tools/promtool" ] || promtool_of_debian || go install -ldflags '-s -w' -tags remove_all_sd "github.com/prometheus/prometheus/cmd/promtool@v$promtool"

home=$tools/kubernetes-validate-$validate
if ! [ -x "$home/bin/kubernetes-validate" ]; then
  need python3 kubernetes-validate
  rm -rf "$home"
  trap 'rm -rf "$home"' EXIT # an incomplete installation would look complete
  python3 -m venv "$home"
  "$home/bin/pip" install --quiet "kubernetes-validate==$validate"
  trap - EXIT
fi
ln -sfn "kubernetes-validate-$validate/bin/kubernetes-validate" "$tools/kubernetes-validate"
