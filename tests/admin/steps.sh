# tests/admin/steps.sh -- to be sourced: run a command, and look at what it said.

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

again() { # COMMAND...: run it until it succeeds, for a while: a leadership may just be moving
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

# Nodes of a test that has no `parley dev`; they end with ${pids[@]}.
start() { # NODE BUILD [PORTS ABOVE ITS USUAL ONES [THE SAME FOR THE OTHER NODES]]
    "$2/logd" --node "$1" --dir "$work/node-$1" --client "127.0.0.1:$((port + $1 + ${3-0}))" \
        --peer "127.0.0.1:$((port + 100 + $1 + ${4-${3-0}}))" 9>&- 2>>"$work/said-$1" &
    pids[$1]=$!
}

stop() { # NODE: politely, as systemd does
    { kill "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null
}

# Alice says the first line of a chat to front-end 1: her WebSocket, masked with zeroes.
make_chat() { # CHAT, her token
    local text line
    exec 8<>"/dev/tcp/127.0.0.1/$((port + 1001))" || return
    printf '%s\r\n' 'GET /ws HTTP/1.1' "Host: 127.0.0.1:$((port + 1001))" 'Upgrade: websocket' \
        'Connection: Upgrade' 'Sec-WebSocket-Version: 13' 'Sec-WebSocket-Protocol: parley.v1' \
        'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==' '' >&8
    read -rt 10 line <&8
    [[ $line == *101* ]] || fail "the front-end takes a WebSocket: $line"
    for text in "{\"i\":1,\"hello\":{\"v\":[1,1],\"dev\":\"d\",\"tok\":\"$2\"}}" \
        "{\"i\":2,\"send\":{\"c\":\"$1\",\"n\":1,\"k\":\"msg\",\"b\":{\"text\":\"hi\"}}}"; do
        text=$(printf '%-200s' "$text") # Long enough for a length of two bytes.
        printf "$(printf '\\x81\\xfe\\x%02x\\x%02x\\0\\0\\0\\0' $((${#text} / 256)) $((${#text} % 256)))%s" \
            "$text" >&8
    done
}
