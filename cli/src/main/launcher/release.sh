#!/usr/bin/env bash
# Creates a release from the build of cli: a tarball of a directory with its own Java runtime. For container images without a
# Linux distribution, it also collects the system files that this directory needs.
#
#   release.sh TARGET JAVA_HOME VERSION TIME   the target directory of cli, the JDK to ship, and the modification time for all files
set -euo pipefail
target=$1 java_home=$2 version=$3 time=$4
module=$(cd "$(dirname "$0")/../../.." && pwd)
checkout=$(dirname "$module")
name=isochrone-$version
release=$target/release/$name
system=$target/release/system

rm -rf "$target/release"
mkdir -p "$release"/{lib,proto/isochrone,systemd} "$system"/{bin,etc/isochrone,tmp,var/lib/isochrone}

cp "$module/src/main/dist"/{isochrone,README.md} "$checkout"/{LICENSE,NOTICE} "$release"
cp -r "$checkout/api/src/main/protobuf/isochrone/v1" "$release/proto/isochrone"
cp "$module/src/main/dist/systemd/sysusers.conf" "$release/systemd"
for server in node controller; do
  sed "s/@server@/$server/" "$module/src/main/dist/systemd/isochrone.service" >"$release/systemd/isochrone-$server.service"
done
# shellcheck disable=SC2016 # systemd expands $OPTIONS.
sed -e 's/^Description=.*/Description=Isochrone backup %i/' -e 's/^StateDirectory=.*/StateDirectory=isochrone-backup/' \
  -e 's/^# Environment variables.*/# OPTIONS of the command, and variables such as ISOCHRONE_ENDPOINTS./' \
  -e 's#^EnvironmentFile=.*#EnvironmentFile=/etc/isochrone/backup-%i.env#' -e 's/@server@ .*/backup run --name %i $OPTIONS/' \
  "$module/src/main/dist/systemd/isochrone.service" >"$release/systemd/isochrone-backup@.service"
cp "$target/isochrone-cli-$version.jar" "$release/lib"
(cd "$target" && tr : '\n' <launcher.classpath | xargs cp -t "$release/lib")
# shellcheck disable=SC2016 # The launcher expands $root.
(cd "$release/lib" && echo "class_path=\"$(printf '$root/lib/%s\n' *.jar | LC_ALL=C sort | paste -s -d :)\"" >classpath)
"$module/src/main/launcher/link-runtime.sh" "$java_home" "$release/runtime"

# The manual, and the files that its commands name. They keep the paths of a checkout, so that the same commands work in both.
tar --create --directory "$checkout" --exclude=target --exclude=__pycache__ \
  docs examples chaos/tools/install-toxiproxy.sh cli/src/main/resources/dev/isochrone/cli/demo/cities.{tsv.gz,ATTRIBUTION.md} |
  tar --extract --directory "$release"
mkdir -p "$release"/{target,api/src/main}
ln -s ../lib "$release/target/launcher"
ln -s ../../../proto "$release/api/src/main/protobuf"

# Native libraries are moved from the jars to the runtime, where the JVM finds them. Otherwise each start would copy them to /tmp,
# which fails if /tmp is mounted with noexec. Zstd searches its jar first, so they are deleted there.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
zstd=$(echo "$release"/lib/zstd-jni-*.jar)
(
  cd "$work"
  for netty in "$release"/lib/{grpc-netty-shaded,ratis-thirdparty-misc}-*.jar; do
    "$java_home/bin/jar" --extract --file "$netty" META-INF/native
  done
  mkdir zstd
  cd zstd
  "$java_home/bin/jar" --extract --file "$zstd"
)
case $(uname -m) in
  x86_64) processor='(x86_64|amd64)' ;;
  *) processor='aarch_?64' ;;
esac
find "$work" -name '*.so' | grep -E "/(linux|native)/.*$processor" | xargs cp -t "$release/runtime/lib"
find "$work/zstd" -type f ! -name '*.class' ! -path '*/META-INF/*' -delete
"$java_home/bin/jar" --create --no-manifest --file "$zstd" -C "$work/zstd" .

# train servers|commands CACHE [JVM OPTION]: records what the JVM does for them. Adapters stay out of the cache, because they are machine code and
# could use instructions that only this machine's processor has. The nodes' data is not in $work, which may be in memory.
train() {
  ISOCHRONE_JAVA_OPTS="-XX:AOTCacheOutput=$work/$2 -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching ${3:-}" \
    "$release/isochrone" train "$1" "$target/release/training/$1" >>"$target/release/training.log" 2>&1 || {
    echo "release.sh: the training failed; see $target/release/training.log" >&2
    exit 1
  }
  # A second JVM writes the cache. If that JVM fails, the first one still ends with 0, and leaves an empty file.
  [ -s "$work/$2" ] || {
    echo "release.sh: the JVM could not write $2; see $target/release/training.log" >&2
    exit 1
  }
}

# The JVM compares the times of the jars with those in its cache, so they get the times that the tarball and the image give them.
touch --date="$time" "$release"/lib/*
"$release/runtime/bin/java" -XX:+UseCompactObjectHeaders -Xshare:dump >/dev/null # class data archive of the JDK
echo "Training the ahead-of-time caches, which takes several minutes"
train commands command.aot
# Linking the servers' lambdas ahead of time would make the JVM's table of method types larger than the 256 KiB that an object in the
# cache may have.
train servers server.aot -XX:-AOTInvokeDynamicLinking
mv "$work"/*.aot "$release"
rm -r "$target/release/training"

tar --create --gzip --file "$target/$name-linux-$(uname -m).tar.gz" --directory "$target/release" \
  --sort=name --owner=0 --group=0 --numeric-owner --mode=u+w,go=u-w --mtime="$time" "$name"

# System files for the image: a shell for the launcher, and the shared libraries that the release needs.
cp -L /bin/sh "$system/bin/sh"
mapfile -t libraries < <(
  find "$release/runtime" "$system/bin" -type f \( -name '*.so' -o -path '*/bin/*' \) -exec ldd {} \; 2>/dev/null |
    sed -n "s|^\t\(.* => \)\?\(/[^ ]*\) (0x.*|\2|p" | grep -v "^$release" | sort -u
)
cp -L --parents "${libraries[@]}" "$system"
[ ! -d /usr/lib/locale/C.utf8 ] || cp -r --parents /usr/lib/locale/C.utf8 "$system"
# The licenses of these files, from the packages of this machine.
for package in $(dpkg --search /bin/dash "${libraries[@]}" "${libraries[@]/#//usr}" 2>/dev/null | cut -d : -f 1 | sort -u); do
  cp -L --parents "/usr/share/doc/$package/copyright" "$system"
done
echo 'isochrone:x:65532:65532::/var/lib/isochrone:/bin/sh' >"$system/etc/passwd"
echo 'isochrone:x:65532:' >"$system/etc/group"
echo 'hosts: files dns' >"$system/etc/nsswitch.conf" # otherwise DNS would be queried first
