"""Works with the learner's live classes, for the checks that run in their own kernel."""
