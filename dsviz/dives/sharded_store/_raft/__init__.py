"""The Raft that each shard runs."""
