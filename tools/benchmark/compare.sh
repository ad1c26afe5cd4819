# shellcheck shell=bash
# The common half of breadth, compare-etcd, compare-cost and tpcc, which set the variables module, program and main.
# Builds the benchmarks when they are missing or older than their sources, and runs the main class.
jar="$module/target/benchmarks.jar"
libraries=()
mapfile -t modules < <(cd "$module/../.." && printf '%s\n' {,extensions/}bft-* tools/{kv,benchmark})
source "$module/../launcher.sh"
# All programs share one build.
stamp="$target/compare.stamp"
lock="$target/compare.lock"

build() {
  maven -pl :benchmark -am -Dmaven.test.skip=true package
}

build_if_needed

# In compare-etcd, this process has the clients of both systems. docs/operate/jvm-options.md explains its options.
exec "$java" "@$option_files/java.options" \
  -XX:+UseSerialGC -Xmn64m -XX:+UseTransparentHugePages -Xlog:disable -Xlog:all=error:stderr \
  -Djava.io.tmpdir="${TMPDIR:-/tmp}" -Dquorate.checkout="$root" \
  -Dslf4j.internal.verbosity=ERROR -cp "$jar" "dev.quorate.benchmark.$main" "$@"
