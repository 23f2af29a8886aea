"""The engine sections of lesson 24."""

from lesson_engines_support import EngineTests


class TestEngines(EngineTests):
    lesson = "24-rate-limiting"

    def test_get_and_set_spend_one_token_twice(self):
        assert self.stored("engine-race").count("read 1 token and admits") == 2

    def test_the_script_admits_five_and_names_the_wait(self):
        *admitted, rejected = self.stored("engine-script").splitlines()
        assert [line.split()[2] for line in admitted] == ["admits"] * 5
        assert rejected == "Gateway 3 429, retry in 6 minutes"

    def test_haproxy_serves_twenty_of_thirty(self):
        assert self.stored("engine-haproxy-run") == "20 requests were served, and 10 got 429.\n"
