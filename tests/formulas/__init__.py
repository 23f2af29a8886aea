"""Closed forms with which the tests compare simulations and the answers to questions."""
