# shellcheck shell=bash
# Tells the scripts in .ci which files each module's tests depend on. Read it in the project's root.

# Prints the directories of all modules.
modules() {
  sed -n 's,.*<module>\(.*\)</module>.*,\1,p' pom.xml | awk '$0 != "tools" && !seen[$0]++'
}

directory_of() {
  modules | grep -E "(^|/)$1\$"
}

# Prints the classes that Surefire runs in a module, as -Dtest names them.
tests_of() {
  [ ! -d "$1/src/test/java" ] ||
    (cd "$1/src/test/java" && find . -name '*Test.java' -o -name '*Tests.java' -o -name '*TestCase.java' -o -name 'Test*.java') | cut -c 3-
}

# Prints the build files and main sources on a module's test class path. As in Maven, test and optional dependencies are not inherited.
class_path_of() {
  echo pom.xml tools/pom.xml .mvn .ci
  # shellcheck disable=SC2046
  awk -v start="${1##*/}" '
    FNR == 1 { name = FILENAME; sub("/pom.xml$", "", name); path = name; sub(".*/", "", name); directory[name] = path }
    /<(dependency|parent)>/ { text = "" }
    { text = text $0 }
    /<\/(dependency|parent)>/ && name != "bft-bom" && (name == start || name == "bft-parent" || text !~ /<scope>test|<optional>true/) && match(text, /<artifactId>[^<]*/) {
      needs[name] = needs[name] " " substr(text, RSTART + 12, RLENGTH - 12)
    }
    function visit(module, others, i) {
      if (!(module in directory) || seen[module]++) return
      print directory[module] "/pom.xml", directory[module] "/src/main"
      for (i = split(needs[module], others, " "); i > 0; i--) visit(others[i])
    }
    END { visit(start) }
  ' $(modules | sed 's,$,/pom.xml,')
}

# Prints the inputs of a module's tests in the gate, as git pathspecs. SharedFixtureTest finds tests that read other files.
inputs_of() {
  case ${1##*/} in
    system-tests) echo . && return ;;
    bft-core | bft-transport | bft-operator | bft-gateway) echo docs/examples ;;
    kv) echo tools/launcher.sh bft-sample-kv/{kv,src/test/resources/clusters} ;;
    simulate) echo testing/bft-simulator/src/test/{java,resources} ;;
  esac
  echo "$1 :!$1/README.md :!$1/src/test/scenarios.md"
  class_path_of "$1"
}

# Prints the inputs of a module's long tests.
long_inputs_of() {
  inputs_of "$1"
  case ${1##*/} in
    kv) echo README.md docs/operate/{creating,external-keys,reconfiguration,replicas,clients,keys,switching-protocols,administrators,signing,tpm-setup,tpm-maintenance}.md docs/examples ;;
    benchmark) echo tools/launcher.sh bft-sample-kv/kv ;;
    bft-usig-testkit) echo docs/operate/custom-usig.md ;;
    bft-operator) echo docs/build/{auditing,proofs,receipts}.md docs/operate/journal-exports.md ;;
  esac
}

# Prints the id of a git tree that holds the working directory, including files that have not been added yet.
working_tree() (
  index=$(mktemp)
  trap 'rm -f "$index"' EXIT
  cp -p "$(git rev-parse --git-path index)" "$index"
  export GIT_INDEX_FILE=$index
  git add -A && git write-tree
)

# The file that names the last tree to pass the gate.
passed_tree=.evidence/gate.tree

# record_pass TREE: notes that the tree has passed the gate, unless it was edited meanwhile.
record_pass() {
  if [ -n "$1" ] && [ "$1" = "$(working_tree)" ]; then
    mkdir -p .evidence && echo "$1" >"$passed_tree"
  fi
}
