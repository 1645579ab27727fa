# tests/admin/steps.sh -- to be sourced: run a command, and look at what it said.
# This is for the tests of quickstart and packaging. Tests of a cluster use tests/lib/kit.

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
parley=$top/build/parley # The release build, which tests/run makes first.
work=$(mktemp -d)
failed=0
out=
code=0

fail() { echo "FAILED: $*" && echo "$out" | sed 's/^/    /' && failed=1; }

run() { # COMMAND...: its output in $out, its exit code in $code
    out=$(timeout 60 "$@" 2>&1 9>&-)
    code=$?
}

again() { # COMMAND...: repeat a command that only reads until it succeeds
    local i
    for ((i = 0; i < 100; i++)); do
        run "$@"
        [[ $code == 0 ]] && return
        sleep 0.1
    done
}

until_says() { # TEXT COMMAND...: run it until that stands in its output, for a while
    local i text=$1
    for ((i = 0; i < 100; i++)); do
        run "${@:2}"
        [[ $out == *"$text"* ]] && return
        sleep 0.1
    done
}

want() { # WHAT, EXIT CODE, TEXT...: the output contains each TEXT. Prefer names and JSON fields to sentences.
    local text
    [[ $code == "$2" ]] || fail "$1: exit code $code, not $2"
    for text in "${@:3}"; do [[ $out == *"$text"* ]] || fail "$1: '$text' is missing from the output"; done
}

# Reserves a range of ports until the script ends, and sets $port to its base (tests/lib/reserve_ports).
take_port() {
    exec 9< <("$top/tests/lib/reserve_ports" &) # In the background, so that `wait` ignores it.
    read -r port <&9 || exit 1
}
