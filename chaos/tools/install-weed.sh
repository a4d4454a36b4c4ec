#!/usr/bin/env bash
# Installs SeaweedFS, an S3 store, for the tests.
exec "$(dirname "${BASH_SOURCE[0]}")/install-from-conda.sh" weed seaweedfs 4.18
