# shellcheck shell=bash
# The common half of the scripts kv, simulate and compare-*: finds Java, and builds the program when that is needed.
# A script sets these variables, reads this file, defines the function build, and calls build_if_needed:
#   program    its name
#   module     its folder
#   jar        its jar
#   modules    the folders of the modules that it runs; the last one makes the jar
#   libraries  the folders into which Maven copies those modules; none if the jar contains them
root="$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
target="$module/target"
stamp="$target/$program.stamp"
lock="$target/$program.lock"
log="$target/$program-build.log"
# The folder with Java's argument files.
option_files="$root/tools/kv/src/main/resources/dev/quorate/sample/kv/cli/local"

fail() {
  echo "$program: $1" >&2
  exit 2
}

if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
  java="$JAVA_HOME/bin/java"
else
  [ -z "${JAVA_HOME:-}" ] || echo "$program: JAVA_HOME has no bin/java, so java from the PATH is used" >&2
  java="$(command -v java)" || fail "no java found: install a JDK 25 or newer, or set JAVA_HOME"
fi

# Arguments reach Java as text only in a locale that has all of Unicode. The one that LANG names need not be installed:
# a remote login takes it along from another machine.
if [ "$(locale charmap 2>/dev/null)" != UTF-8 ]; then
  export LC_ALL=C.UTF-8
fi

# is_current FILE MODULE...: whether the file exists, and no source of these modules is newer.
is_current() {
  local sources=("$root/pom.xml" "$root/tools/pom.xml") name
  for name in "${@:2}"; do
    sources+=("$root/$name/pom.xml" "$root/$name/src/main")
  done
  [ -f "$1" ] && [ -z "$(find "${sources[@]}" -newer "$1" -print 2>/dev/null | head -n 1)" ]
}

is_built() {
  [ -f "$jar" ] && is_current "$stamp" "${modules[@]}"
}

# Whether "mvn package" has left all that a build would. After "mvn -pl", the copy of another module may be an old one.
is_packaged() {
  local version name file packaged folder
  [ -n "${libraries[*]:-}" ] || return 1
  version="$(sed -n 's,^  <version>\(.*\)</version>,\1,p' "$root/pom.xml")"
  for name in "${modules[@]}"; do
    file="${name##*/}-$version.jar"
    packaged="$root/$name/target/$file"
    [ "$name" != "${modules[${#modules[@]} - 1]}" ] || packaged="$jar"
    is_current "$packaged" "$name" || return 1
    for folder in "${libraries[@]}"; do
      [ ! -f "$folder/$file" ] || cmp -s "$packaged" "$folder/$file" || return 1
    done
  done
  # Maven leaves the copies of an earlier version in place.
  for folder in "${libraries[@]}"; do
    [ -d "$folder" ] && [ -z "$(find "$folder" -name 'bft-*.jar' ! -name "*-$version.jar")" ] || return 1
  done
}

# Runs Maven with these arguments, and says which module it is building.
maven() {
  mvn -B -f "$root/pom.xml" "$@" </dev/null 2>&1 | tee "$log" |
    awk -v program="$program" '/^\[INFO\] Building [a-z-]+ / { print program ":   " $3 " " $NF; fflush() }' >&2 || {
    cat "$log" >&2
    fail "the build failed; its output is above, and in $log"
  }
}

# Whether the build that holds the lock has ended without giving it back.
lock_is_stale() {
  local pid
  if ! pid="$(cat "$lock/pid" 2>/dev/null)"; then
    # Perhaps it is just about to write its number.
    sleep 1
    pid="$(cat "$lock/pid" 2>/dev/null)" || return 0
  fi
  ! kill -0 "$pid" 2>/dev/null
}

# unless CHECK STEP: runs the step unless the check holds. Commands that were started together wait for the first one.
unless() {
  "$1" && return
  mkdir -p "$target" && [ -w "$target" ] || fail "cannot write to $target: run this once as its owner"
  until mkdir "$lock" 2>/dev/null; do
    if lock_is_stale; then
      rm -rf "$lock"
    fi
    sleep 0.2
  done
  # The step goes on if only this script is killed, so the step's own process holds the lock.
  (
    trap 'rm -rf "$lock"' EXIT
    sh -c 'echo $PPID' >"$lock/pid"
    "$1" || "$2"
  )
  # In Bash 3, a failed subshell does not end the script.
  return $?
}

update_jars() {
  local name
  if [ -f "$stamp.new" ]; then
    # The last build did not finish. A jar that it has half written would count as up to date.
    for name in "${modules[@]}"; do
      find "$root/$name/target" -maxdepth 1 -name '*.jar' -newer "$stamp.new" -delete 2>/dev/null || true
    done
  fi
  # What changes from now on is newer than this build.
  touch "$stamp.new"
  if ! is_packaged; then
    command -v mvn >/dev/null || { rm "$stamp.new" && fail "no mvn found: install Maven 3.10 or newer to build this"; }
    echo "$program: building from source; this takes a minute, and longer where Maven has to download libraries" >&2
    # Removed rather than overwritten: processes that run keep the files that they have opened.
    rm -rf "$stamp" "$jar" ${libraries[@]+"${libraries[@]}"}
    build
  fi
  mv "$stamp.new" "$stamp"
}

build_if_needed() {
  unless is_built update_jars
}
