"""A shared hub offers only the incidents whose servers keep other users out."""

from dsviz.commands.cli import main
from dsviz.oncall._shop.catalog import choose


def test_only_protected_servers_are_offered_unless_the_machine_is_private(
    monkeypatch, tmp_path, capsys
):
    def listed():
        assert main(["oncall", "--list"]) == 0
        return {line.partition("-")[0] for line in capsys.readouterr().out.splitlines()}

    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    monkeypatch.setenv("JUPYTERHUB_USER", "ada")
    assert listed() == {"postgres", "etcd"}
    assert choose("")[0].system.name in listed()
    assert main(["oncall", "valkey-1"]) == 2
    assert "no password" in capsys.readouterr().err
    monkeypatch.setenv("DSVIZ_PRIVATE_MACHINE", "1")
    assert {"kafka", "valkey"} < listed()
