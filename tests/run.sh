#!/usr/bin/env bash
# Runs the tests step by step, every step even when an earlier one failed, and says at the end which did.
#   tests/run.sh                 all of them
#   tests/run.sh lint unit       only these
# PY names the Python of the environment (default: .venv/bin/python), LESSON one concept, as in
# 04-quorum: then all that is run is what belongs to it. SELECTION names a file with the tests to run,
# which tests/suite writes, and RESULTS the file that gets each test's outcome and cost.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 1
PY=${PY:-.venv/bin/python}
LESSON=${LESSON:-}
SELECTION=${SELECTION:-}
UNIT="not browser and not engine and not slow"

if [ -n "$LESSON" ]; then
    known=$("$PY" tests/cost.py --concepts)
    case " $known " in
        *" $LESSON "*) ;;
        *) echo "there is no concept $LESSON; there are: $known" >&2; exit 2 ;;
    esac
fi

scratch=$(mktemp -d) || exit 1
wrapper=  # a script through which a step runs pytest
background=  # the process id of the untimed tests, while they run beside the steps
trap '[ -z "$background" ] || kill -- "-$background" 2>/dev/null; rm -rf "$scratch"' EXIT
trap 'exit 130' INT # pytest handles Ctrl-C, so the next step would begin

# What a person has set up or answered on this machine must not change what the tests see.
export IPYTHONDIR=$scratch/ipython JUPYTER_CONFIG_DIR=$scratch/jupyter DSVIZ_HOME=$scratch/dsviz
mkdir "$IPYTHONDIR" "$JUPYTER_CONFIG_DIR" "$DSVIZ_HOME"

RESULTS=${RESULTS:-$scratch/results.jsonl}
mkdir -p "$(dirname "$RESULTS")"
: >"$RESULTS"
PLUGINS=(-p cost -p suite.plugin "--results=$RESULTS")

# Where a machine says that no compiled Python is to be kept, each of thousands of processes would
# compile the package anew.
unset PYTHONDONTWRITEBYTECODE

# Tests that start this script or make must not inherit the selection.
export -n SELECTION RESULTS

# selected KINDS: the names of the selected tests of these kinds, as in "browser|engine".
selected() {
    sed -nE "s/^($1) //p" "$SELECTION"
}

# A test that hangs should say its name, not use up CI's time.
pytest() {
    ${wrapper:+"$PY" "$wrapper"} "$PY" -m pytest "${PLUGINS[@]}" --timeout=300 "$@"
}

# tests KINDS OPTIONS...: what belongs to a concept has its slug in its name: its folder, or a
# parameter. It may be nothing. Importing nbval takes seconds, and only the notebooks need it.
tests() {
    local kinds=$1 only= code=0
    shift
    if [ -n "$SELECTION" ]; then
        only=$scratch/only-$kinds
        selected "$kinds" >"$only"
        [ -s "$only" ] || { echo "none selected"; return 0; }
    fi
    pytest -p no:nbval tests ${only:+"--only=$only"} ${LESSON:+-k "$LESSON"} "$@" || code=$?
    if [ -n "$LESSON$SELECTION" ] && none_is_fine $code; then return 0; fi
    return $code
}

lint() {
    local bad=0 checker
    types >"$scratch/types" 2>&1 & # the slowest part, which uses only one core
    checker=$!
    "$PY" -m ruff check . || bad=1
    "$PY" -m ruff format --check . || bad=1
    javascript || bad=1
    anatomy || bad=1
    wait $checker || bad=1
    cat "$scratch/types"
    return $bad
}

# A lab such as 00 has no lesson.
anatomy() {
    if [ -z "$LESSON" ] || [ -f "course/$LESSON.ipynb" ]; then
        "$PY" -m dsviz.authoring.lint ${LESSON:+"$LESSON"}
    fi
}

javascript() {
    bash tests/javascript/run.sh check
}

types() {
    find dsviz -name '*.py' | grep -vxFf mypy-older.txt | xargs "$PY" -m mypy
}

# Tests of one concept share what was computed, so they stay in one process; alone, they use both.
unit() {
    local together=loadgroup
    [ -z "$LESSON" ] || together=loadfile
    if [ -n "$background" ]; then
        tests unit -m "$UNIT and not untimed" -n 2 --dist $together
    else
        tests "unit|untimed" -m "$UNIT" -n 2 --dist $together
    fi
}

# The other steps often wait, for a server or for their last worker. Unit tests that only compute
# can use that time. They may get no CPU for minutes, hence the long timeouts.
start_untimed() {
    selected untimed >"$scratch/only-untimed"
    [ -s "$scratch/only-untimed" ] || return 0
    DSVIZ_HANDLER_SECONDS=600 "$PY" tests/when_idle.py "$PY" -m pytest "${PLUGINS[@]}" \
        -p no:nbval --timeout=3600 tests "--only=$scratch/only-untimed" -n 2 --dist loadgroup \
        >"$scratch/untimed" 2>&1 &
    background=$!
}

finish_untimed() {
    local code=0
    # Nothing of ours is left to yield to, and other programs must not starve the rest.
    echo 0 2>/dev/null >"/proc/$background/autogroup"
    wait "$background" || code=$?
    background=
    cat "$scratch/untimed"
    return $code
}

# Real browsers and real servers have deadlines, so they compete only with each other. A busy
# machine may still starve one of seconds that it needs: what failed is tried once more, and both
# outcomes are in the report.
serial() {
    tests "browser|engine" -m "(browser or engine) and not slow" -n 2 --dist loadgroup \
        --reruns 1 --max-suite-reruns 3 --rerun-show-tracebacks || none_is_fine $?
}

notebooks() {
    nbval notebook "course solutions" --nbval --nbval-sanitize-with tests/nbval.cfg
}

# Without its optional server, a lesson replays a recording.
recorded() {
    [ -n "$SELECTION" ] || return 0
    local wrapper=tests/without_tools.py
    nbval recorded course --recorded --nbval --nbval-sanitize-with tests/nbval.cfg
}

# An unsolved lab has no outputs to compare: it must run to its end.
labs() {
    nbval lab labs --nbval-lax
}

# More of the same: ten thousand seeds, the largest state spaces. Only `make test-long` runs them.
long() {
    tests slow -m slow -p shards "--shard=${SHARD:-1/1}" --timeout=3600 -n 2 --dist loadgroup
}

# nbval KIND "FOLDERS" OPTIONS...: the selected notebooks of a kind, or else all below the folders,
# in fresh kernels of this environment.
nbval() {
    local kind=$1 folders=$2 file found=()
    shift 2
    # shellcheck disable=SC2086  # the folders are several words
    while IFS= read -r file; do found+=("${file%\[recorded\]}"); done < <(
        if [ -n "$SELECTION" ]; then selected "$kind"; else
            find $folders -path "*$LESSON*.ipynb" -not -path '*/.ipynb_checkpoints/*' 2>/dev/null | LC_ALL=C sort
        fi)
    if [ ${#found[@]} -eq 0 ]; then
        echo "none selected"
        return 0
    fi
    # Progress bars come and go with the speed of the machine, so outputs are compared without them.
    TQDM_DISABLE=1 PYTHONHASHSEED=0 pytest -p kernel_sockets -p no:cacheprovider --nbval-current-env \
        --nbval-cell-timeout=120 --nbval-kernel-startup-timeout=120 \
        -n 2 --dist loadfile "$@" "${found[@]}"
}

# pytest ends with 5 when it selected no test, which is no failure for a step that may be empty.
none_is_fine() {
    [ "$1" -eq 5 ]
}

title() {
    case $1 in
        lint) echo "style: ruff check, ruff format --check, mypy, the anatomy of the lessons" ;;
        types) echo "types: mypy, which is part of lint" ;;
        javascript) echo "JavaScript: ESLint and the bundle, which are part of lint" ;;
        unit) echo "tests: unit, property, golden, lab matrix" ;;
        serial) echo "tests: real engines, real browser" ;;
        notebooks) echo "notebooks: lessons and solutions, outputs compared" ;;
        recorded) echo "notebooks: lessons without their optional servers" ;;
        long) echo "tests: the slow ones" ;;
        labs) echo "notebooks: labs/, unsolved, run to their end" ;;
        *) return 1 ;;
    esac
}

[ $# -gt 0 ] || set -- lint unit serial notebooks labs
for step in "$@"; do
    title "$step" >/dev/null || { echo "no such step: $step (lint types javascript unit serial notebooks recorded labs long)" >&2; exit 2; }
done

asked=" $* "
if [[ -n $SELECTION && $asked == *" unit "* && $asked == *" serial "* ]]; then
    start_untimed
fi

failed=()
for step in "$@"; do
    printf '\n==== %s ====\n' "$(title "$step")"
    SECONDS=0
    "$step" || failed+=("$step")
    echo "---- $step: ${SECONDS} s"
done

if [ -n "$background" ]; then
    printf '\n==== tests: the untimed part of unit, which ran in the background ====\n'
    SECONDS=0
    finish_untimed || [[ " ${failed[*]:-} " == *" unit "* ]] || failed+=(unit)
    echo "---- untimed: ${SECONDS} s after the last step"
fi

if [ -s "$RESULTS" ]; then
    echo
    "$PY" tests/cost.py "$RESULTS"
fi

echo
if [ ${#failed[@]} -gt 0 ]; then
    again="make ${TARGET:-test}${LESSON:+ LESSON=$LESSON}"
    [ "${TARGET:-}" = test-all ] || again+=" STEPS=\"${failed[*]}\""
    echo "FAILED: ${failed[*]}    (again, these only: $again)"
    exit 1
fi
echo "All steps passed: $*"
