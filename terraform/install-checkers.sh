#!/usr/bin/env bash
# Installs linters for the Terraform files and their scripts. tflint (needs Go 1.27 or newer; takes three minutes) and checkov (needs
# Python 3.9 or newer; takes half a minute) go to chaos/.tools, where the tests search. shellcheck is installed with apt if it is missing.
# Tools that are already installed in the right version stay. Exits with status 3 if a program for the installation is missing.
set -euo pipefail
tflint=0.64.0
checkov=3.3.30
tools=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../chaos/.tools")
mkdir -p "$tools"

need() {
  command -v "$1" >/dev/null || {
    echo "install-checkers.sh: $2 needs $1, which is not installed." >&2
    exit 3
  }
}

if ! "$tools/tflint" --version 2>/dev/null | grep -q "version $tflint\b"; then
  need go tflint
  GOBIN=$tools go install "github.com/terraform-linters/tflint@v$tflint"
fi

if ! command -v shellcheck >/dev/null; then
  need apt-get shellcheck
  apt-get install -qq -y shellcheck >/dev/null || { apt-get update -qq && apt-get install -qq -y shellcheck >/dev/null; }
fi

home=$tools/checkov-$checkov
if ! [ -x "$home/bin/checkov" ]; then
  need python3 checkov
  rm -rf "$home"
  trap 'rm -rf "$home"' EXIT # an incomplete installation would look complete
  python3 -m venv "$home"
  "$home/bin/pip" install --quiet --no-compile "checkov==$checkov"
  trap - EXIT
fi
ln -sfn "checkov-$checkov/bin/checkov" "$tools/checkov"
