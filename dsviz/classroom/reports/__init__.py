"""All that is derived from the standings: tables, pages, files to import and messages."""
