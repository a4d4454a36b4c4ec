#!/usr/bin/env bash
# Installs Vault for the tests.
exec "$(dirname "${BASH_SOURCE[0]}")/install-from-conda.sh" vault vault 2.0.1
