"""What learning platforms export and import: downloads, rosters and gradebooks."""
