# The course's commands: `make` alone lists them. Works with GNU make 3.81, the one macOS ships.
#
#   PYTHON   the Python that makes the environment    make course PYTHON=python3.13
#   ARGS     options for JupyterLab                   make course ARGS="--no-browser --port 8899"
#   ENGINES  the servers to download, or none         make course ENGINES="postgres kafka"
#   STEPS    some of the test steps only              make test STEPS="unit"
#   ARGS     options for the benchmarks               make bench ARGS="--pairs 7"
#   NB       the notebooks to execute                 make notebooks NB=course/04-quorum.ipynb
#   LESSON   the concept to test, or to begin         make test LESSON=04-quorum
#   BASE     the commit that a change starts from     make test-changed BASE=origin/main

PYTHON ?= python3
VENV   ?= .venv
ARGS   ?=
STEPS  ?=
ENGINES ?=
NB     ?=
LESSON ?=
BASE   ?=

# make expands ~ in its targets, and the shell does not in quotes.
override VENV := $(patsubst ~/%,$(HOME)/%,$(patsubst ~,~/,$(or $(strip $(VENV)),.venv)))
ifneq ($(words $(VENV)),1)
$(error VENV cannot contain a space: name another folder, as in VENV=.venv)
endif

PY     := $(VENV)/bin/python
START  := course/00-start-here.ipynb
COPY   := my-course
OLDEST := $(shell sed -n 's/^requires-python = ">=\(.*\)"/\1/p' pyproject.toml)

# Each stamp is written by the last step of an install, so an interrupted one is done again.
# It holds the folder it was made in, because an environment does not survive being moved or copied.
COURSE := $(VENV)/.installed-course
DEV    := $(VENV)/.installed-dev
BENCH  := $(VENV)/.installed-bench
STAMPS := $(wildcard $(COURSE) $(DEV))
MOVED  := $(if $(STAMPS),$(shell grep -qxF "$(CURDIR)" $(STAMPS) && "$(PY)" -c "" || echo moved))

# The other checkout whose environment this is, if it is one: .venv as a link, in a second worktree.
# To clear it, or to install into it, would take it from that one.
LENT := $(shell here="$$(pwd -P)"; cd -P "$(VENV)" 2>/dev/null && cd -P .. && [ -f pyproject.toml ] && [ "$$(pwd -P)" != "$$here" ] && pwd -P)

# Set unless VENV is new or empty, this folder's own .venv, or an environment that was made here.
# The learner's shell may export a VENV for another project.
MARK    := .made-for-dsviz
FOREIGN := $(shell v="$(VENV)"; [ ! -e "$$v" ] || [ -z "$$(ls -A "$$v/" 2>&1)" ] \
  || { [ -d .venv ] && [ ! -L .venv ] && [ "$$v" -ef .venv ]; } \
  || { [ -f "$$v/pyvenv.cfg" ] && [ ! "$$v" -ef . ] && { [ -f "$$v/$(MARK)" ] || [ -f "$(COURSE)" ]; }; } || echo foreign)

# JupyterLab serves this machine only, and refuses root unless told.
LAB := --ServerApp.ip=127.0.0.1 --ServerApp.root_dir="$(CURDIR)" --LabApp.default_url=/lab/tree/$(START)
ifeq ($(shell id -u),0)
LAB += --allow-root
endif

# In a terminal of JupyterLab, and after ! in a cell, "python" then means the course's.
INSIDE = PATH="$$(cd "$(VENV)/bin" && pwd):$$PATH"

.DEFAULT_GOAL := help
.PHONY: help course edit pins wheels test test-tools test-changed test-plan test-all test-long durations lint player labs real-runs matrix notebooks rebuild pictures new site bench clean moved

help:
	@echo "make course    first time: sets everything up in $(VENV); then opens $(COPY)/ in JupyterLab"
	@echo "make edit      for authors: opens the sources themselves, course/ and solutions/"
	@echo "make test      first time: sets everything up in $(VENV); then runs the quick tests,"
	@echo "               or all tests of one concept, as in LESSON=04-quorum"
	@echo "make test-tools     after make test, repeats the tests that need an optional tool"
	@echo "make test-changed   what CI runs next: the guards, the notebooks, and the tests of recent changes"
	@echo "make test-plan      lists those without running them; BASE=COMMIT says since when"
	@echo "make test-all       every test that is not slow, in pieces; continues after an interruption"
	@echo "make test-long      the slow tests: ten thousand seeds, the largest searches"
	@echo "make durations      stores how long each test took in the last runs, for CI's budget"
	@echo "make lint      checks the style of the code, and each lesson against the anatomy"
	@echo "make pins      updates constraints.txt to the newest releases that pyproject.toml allows"
	@echo "make wheels    checks that those pins have wheels for every platform"
	@echo "make player    bundles the player's JavaScript after an edit; needs Node.js"
	@echo "make labs      regenerates labs/ from solutions/"
	@echo "make real-runs records the labs' solutions as real processes, for the web edition"
	@echo "make matrix    which check refuses which wrong answer to which lab; stores it for the tests"
	@echo "make notebooks executes course/ and solutions/ and stores what they show"
	@echo "make rebuild   regenerates all that belongs to one lesson and its lab, as in LESSON=04-quorum"
	@echo "make pictures  records the README's animation of the player"
	@echo "make new       begins a lesson: most of its files from templates, as in LESSON=25-your-topic"
	@echo "make site      builds the web edition into build/site: static pages for any web server"
	@echo "make bench     measures the simulator and the judges beside their peers, into build/bench.json"
	@echo "make clean     removes $(VENV) and every cache, but not $(COPY)/ or build/site"
	@echo
	@echo "Choose a Python:    make course PYTHON=python3.13"
	@echo "On a server:        make course ARGS=\"--no-browser --port 8899\""
	@echo "Some tests only:    make test STEPS=\"lint unit\"     (lint unit serial notebooks labs)"

# A server that cannot be downloaded stops nothing: its cells replay a recording, its tests skip.
GET_ENGINES = $(if $(filter none,$(ENGINES)),true,$(INSIDE) "$(PY)" -m dsviz engines install $(ENGINES) || true)

course: $(COURSE)
	@$(GET_ENGINES)
	@"$(PY)" -m dsviz doctor
	@$(INSIDE) "$(PY)" -m dsviz course $(COPY) $(ARGS)

edit: $(COURSE)
	@$(GET_ENGINES)
	@"$(PY)" -m dsviz doctor
	@$(INSIDE) "$(PY)" -m jupyterlab $(LAB) $(ARGS)

RUN_TESTS = $(INSIDE) PY="$(PY)" LESSON="$(LESSON)" TARGET=$@ bash tests/run.sh
SUITE = $(INSIDE) LESSON= TARGET=$@ BASE="$(BASE)" "$(PY)" -m tests.suite

test: $(DEV)
	@$(GET_ENGINES)
	@$(if $(LESSON),$(RUN_TESTS),$(SUITE) quick) $(STEPS)

test-tools: $(DEV)
	@$(SUITE) tools $(STEPS)

test-changed: $(DEV)
	@$(GET_ENGINES)
	@$(SUITE) changed $(STEPS)

test-plan: $(DEV)
	@$(SUITE) plan

test-all: $(DEV)
	@$(GET_ENGINES)
	@$(SUITE) all

test-long: $(DEV)
	@$(GET_ENGINES)
	@$(RUN_TESTS) long

durations: $(DEV)
	@$(SUITE) durations

lint: $(DEV)
	@$(INSIDE) PY="$(PY)" bash tests/run.sh lint

player: $(DEV)
	@bash tests/javascript/run.sh bundle

matrix: $(DEV)
	@$(INSIDE) "$(PY)" tests/matrix.py $(ARGS)

labs: $(DEV)
	@$(INSIDE) "$(PY)" -m dsviz.grading.release

real-runs: $(DEV)
	@$(INSIDE) "$(PY)" -m dsviz.authoring._real_runs $(LESSON)

# With its own hash seed and IPython settings, as the tests run them.
notebooks: $(DEV)
	@$(INSIDE) PYTHONHASHSEED=0 IPYTHONDIR="$$(mktemp -d)" "$(PY)" -m dsviz.authoring $(NB)
	@"$(PY)" -m dsviz.authoring._listings

rebuild: $(DEV)
	@$(INSIDE) PYTHONHASHSEED=0 IPYTHONDIR="$$(mktemp -d)" "$(PY)" tests/rebuild.py $(LESSON)

pictures: $(DEV)
	@$(INSIDE) PYTHONPATH="$(CURDIR):$(CURDIR)/tests" "$(PY)" tests/browser/readme.py

new: $(DEV)
	@$(INSIDE) PYTHONHASHSEED=0 IPYTHONDIR="$$(mktemp -d)" "$(PY)" -m dsviz.authoring.new $(LESSON)
	@"$(PY)" -m dsviz.authoring._listings

site: $(DEV)
	@$(INSIDE) "$(PY)" -m dsviz.web build/site $(ARGS)

bench: $(BENCH)
	@$(INSIDE) "$(PY)" -m benchmarks $(ARGS)

# The prerequisite stops `make -f` in another project's folder.
clean: dsviz/lab_settings.json
	@$(if $(LENT)$(FOREIGN),echo "$(VENV) is not this folder's environment: it was left alone.",rm -rf "$(VENV)")
	@rm -rf .pytest_cache .ruff_cache .mypy_cache .hypothesis *.egg-info
	@rm -rf build/lib build/bdist.* build/bench.json build/tests build/site-cache
	@rmdir build 2>/dev/null || [ ! -d build ] || echo "The rest of build/ may have files of yours: it was left alone."
	@for folder in benchmarks course dsviz labs solutions tests; do [ ! -d $$folder ] \
	  || find $$folder -name __pycache__ -prune -exec rm -rf {} +; done

# ---- the environment ------------------------------------------------------------------------

define make-venv
[ -z "$(LENT)" ] || { echo "$(VENV) is the environment of $(LENT), so nothing was changed in it: choose one for this folder, as in: make $(1) VENV=.venv-own" >&2; exit 1; }; \
[ -z "$(FOREIGN)" ] || { echo "$(VENV) is not an environment that the course made, so nothing was changed in it: name a new folder, as in: make $(1) VENV=.venv-own" >&2; exit 1; }; \
"$(PYTHON)" -c "" >/dev/null 2>&1 || { echo "There is no working '$(PYTHON)' here: install Python $(OLDEST) or newer, or name one you have, as in: make $(1) PYTHON=/path/to/python3" >&2; exit 1; }; \
"$(PYTHON)" -c 'import sys; sys.exit(sys.version_info < tuple(map(int, "$(OLDEST)".split("."))))' \
  || { echo "The course needs Python $(OLDEST) or newer and '$(PYTHON)' is $$("$(PYTHON)" -V 2>&1): name a newer one, as in: make $(1) PYTHON=python3.13" >&2; exit 1; }; \
if [ -n "$(MOVED)" ] || ! $(OWN_PIP) --version >/dev/null 2>&1; then \
  "$(PYTHON)" -m venv --clear "$(VENV)" --without-pip && touch "$(VENV)/$(MARK)" && "$(PYTHON)" -m venv "$(VENV)" \
    || { echo "'$(PYTHON) -m venv' failed, see above: on Debian and Ubuntu it needs the package python3-venv" >&2; exit 1; }; \
fi; \
touch "$(VENV)/$(MARK)"; rm -f "$(COURSE)" "$(DEV)"; \
echo "Installing into $(VENV) with $$("$(PY)" -V): about a minute, the first time only."
endef

# What an editable install copies: a change needs a new one.
INSTALLED := pyproject.toml constraints.txt dsviz/lab_settings.json \
  $(wildcard dsviz/labextension/*.json dsviz/labextension/lib/* dsviz/widgets/pictures.css)

# The learner's settings may choose a mirror, but not where the packages go.
OWN_PIP := env -u PIP_TARGET -u PIP_PREFIX PIP_USER=0 PIP_ROOT=/ PIP_PYTHON="$(abspath $(PY))" "$(PY)" -m pip
PIP := $(OWN_PIP) install --target "" --prefix "$(abspath $(VENV))" --quiet --disable-pip-version-check -c constraints.txt
UV  := env -u UV_PYTHON -u UV_SYSTEM_PYTHON -u UV_WORKING_DIR -u UV_WORKING_DIRECTORY "$(PY)" -m uv
# No option of uv undoes a target or a prefix in a uv.toml.
UV_STAYS := ! $(UV) pip list --show-settings | grep -E '^ *(target|prefix): Some' >/dev/null

# uv is several times faster than pip, but does not read pip's settings, such as a company's mirror.
# jsonschema imports rfc3987-syntax if it is there, which adds three seconds to every start of
# JupyterLab or nbformat, for a format of addresses that neither of them uses.
define install
{ $(PIP) uv && $(UV_STAYS) && $(UV) pip install --python "$(PY)" --quiet -c constraints.txt -b constraints.txt -e "$(1)"; } \
  || { echo "uv could not install the packages (see above): trying with pip." >&2; $(PIP) -e "$(1)"; } \
  && { $(OWN_PIP) uninstall --quiet --yes rfc3987-syntax 2>/dev/null || true; }
endef

$(COURSE): $(INSTALLED) $(MOVED)
	@$(call make-venv,course)
	@$(call install,.[engines]) || { \
	  echo "The real engines could not be installed here (see above): trying without, their cells then show a recorded run." >&2; \
	  $(call install,.); }
	@echo "$(CURDIR)" > $@

# Holds all that the course needs, so it stands for both.
$(DEV): $(INSTALLED) $(MOVED)
	@$(call make-venv,test)
	@$(call install,.[dev])
	@echo "$(CURDIR)" | tee $(COURSE) > $@

# The player is measured as it is tested. A peer that cannot be installed is a row that says so.
$(BENCH): pyproject.toml $(DEV)
	@$(call install,.[bench]) || echo "Some peers could not be installed (see above): their rows will be empty." >&2
	@echo "$(CURDIR)" > $@

# Where a learner must not need a compiler. Windows on Arm lacks wheels for Python 3.11.
PLATFORMS := x86_64-manylinux_2_28 aarch64-manylinux_2_28 x86_64-apple-darwin aarch64-apple-darwin \
  x86_64-pc-windows-msvc aarch64-pc-windows-msvc
WHEELS_FOR := 3.13

# For every platform and supported Python. It names no registry, so it works with any mirror.
pins: $(COURSE)
	@$(UV) pip compile --quiet --upgrade --universal --python-version $(OLDEST) --no-annotate \
	  --extra dev --extra bench --group installer --custom-compile-command "make pins" pyproject.toml -o constraints.txt

wheels: $(COURSE)
	@for platform in $(PLATFORMS); do \
	  $(UV) pip compile --quiet --only-binary :all: --python-platform $$platform --python-version $(WHEELS_FOR) \
	    --extra engines -c constraints.txt pyproject.toml >/dev/null \
	    || { echo "A pin has no wheel for $$platform (see above): give it an upper bound there in pyproject.toml" >&2; exit 1; }; \
	done

moved:
