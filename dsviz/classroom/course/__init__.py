"""A course folder: its labs as the instructor has written them, and as students get them."""
