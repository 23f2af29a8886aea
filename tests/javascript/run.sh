#!/usr/bin/env bash
# `run.sh bundle` writes the player's bundle. `run.sh check` lints the player's modules, and fails
# if the bundle is out of date. The bundle is committed, so that users do not need Node.js.
set -euo pipefail
cd "$(dirname "$0")/../.."

HERE=tests/javascript
TOOLS=.venv/javascript
BUNDLE=dsviz/widgets/player.bundle.js

if ! command -v npm >/dev/null; then
    echo "The player's JavaScript needs npm to be bundled or checked. Install Node.js 18 or later." >&2
    [ "$1" = check ] && [ -z "${CI:-}" ] && exit 0
    exit 1
fi

if ! cmp -s $HERE/package-lock.json $TOOLS/installed.json; then
    mkdir -p $TOOLS
    cp $HERE/package.json $HERE/package-lock.json $TOOLS
    npm ci --prefix $TOOLS --no-audit --no-fund --silent
    cp $HERE/package-lock.json $TOOLS/installed.json
fi

# Names are kept: saved pages call `mount` from the same script, and stack traces stay readable.
bundle() {
    $TOOLS/node_modules/.bin/esbuild dsviz/widgets/player_parts/entry.js --bundle --format=esm \
        --minify-whitespace --line-limit=200 --charset=utf8 --log-level=warning \
        --banner:js='// Generated from player_parts/ by `make player`. Do not edit.' "$@"
}

if [ "$1" = bundle ]; then
    bundle --outfile=$BUNDLE
else
    cp $HERE/eslint.config.js $TOOLS # beside the packages that it imports
    $TOOLS/node_modules/.bin/eslint --config $TOOLS/eslint.config.js dsviz/widgets/player_parts dsviz/widgets/asking.js \
        dsviz/widgets/connection.js dsviz/labextension/lib dsviz/web/assets dsviz/web/libraries
    bundle | cmp -s - $BUNDLE || { echo "$BUNDLE is out of date. Run: make player" >&2; exit 1; }
fi
