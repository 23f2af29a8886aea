"""The guided search for a failing run, which `hunt` and the labs share. See docs/search.md."""
