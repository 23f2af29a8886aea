"""What a lab has besides its checks: its folder, steps, recordings and reference designs."""
