# tests/bench/cluster.sh -- to be sourced: three nodes and the front-ends of one build, on loopback.
# shellcheck shell=bash
#
# `parley dev` is not used: it encrypts between the nodes and builds a search index, which earlier
# builds do not. The folder looks like one of its own, so that `parley bench --dir` finds the processes.
source "$(dirname "${BASH_SOURCE[0]}")/../admin/steps.sh"
cmake -S "$top" -B "$top/build" -G Ninja -DCMAKE_BUILD_TYPE=Release >/dev/null || exit
take_port
data='' pids=()

cluster_start() { # BUILD, FOLDER TO MAKE ITS OWN IN, [FRONT-ENDS: 2, [CHATD OPTION...]]
    local i fronts=${3:-2} nodes=127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2)),127.0.0.1:$((port + 3))
    data=$(mktemp -d -p "$2") || exit
    echo "{\"port\":$port,\"nodes\":3,\"fronts\":$fronts}" >"$data/dev.json"
    head -c 32 /dev/urandom | base64 >"$data/secret"
    for i in 1 2 3; do
        "$1/logd" --node $i --dir "$data/logd-$i" --client "127.0.0.1:$((port + i))" \
            --peer "127.0.0.1:$((port + 100 + i))" 9>&- 2>"$data/logd-$i.log" &
        pids+=($!) && echo $! >"$data/logd-$i.pid"
    done
    again "$1/parley" cluster init --nodes "$nodes"
    for ((i = 1; i <= fronts; i++)); do
        "$1/chatd" --listen "127.0.0.1:$((port + 1000 + i))" --nodes "$nodes" \
            --key "HS256::$data/secret" "${@:4}" 9>&- 2>"$data/chatd-$i.log" &
        pids+=($!) && echo $! >"$data/chatd-$i.pid"
    done
    again "$1/parley" status --nodes "$nodes"
    for ((i = 1; i <= fronts; i++)); do
        [[ $code != 0 ]] || again curl -sf "http://127.0.0.1:$((port + 1000 + i))/readyz"
    done
    [[ $code == 0 ]] || { fail "the cluster of $1 does not start" && exit 1; }
}

cluster_stop() {
    ((${#pids[@]} == 0)) || { kill -9 "${pids[@]}" && wait "${pids[@]}"; } 2>/dev/null
    rm -rf "$data"
    data='' pids=()
}
trap 'cluster_stop; rm -rf "$work"' EXIT
