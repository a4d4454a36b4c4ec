#!/usr/bin/env bash
# Installs OpenSSL 3 for the tests. OpenSSL 1.1 and LibreSSL lack options that they use.
exec "$(dirname "${BASH_SOURCE[0]}")/install-from-conda.sh" openssl openssl 3 'OpenSSL 3.'
