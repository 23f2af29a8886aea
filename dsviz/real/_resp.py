"""The Redis serialization protocol (RESP): parsing commands, and encoding replies."""

from __future__ import annotations

MAX_COMMAND = 1 << 20  # bytes
MAX_ARGUMENTS = 1_024
OK = b"+OK\r\n"


class ProtocolError(Exception):
    """The client sent something that is not a command, so the connection has to be closed."""


def take_command(buffer: bytearray) -> list[bytes] | None:
    """Remove the first command from the buffer and return its words, or None if it is partial."""
    words, end = _array(buffer) if buffer.startswith(b"*") else _inline(buffer)
    if end > MAX_COMMAND:
        raise ProtocolError(f"a command may have at most {MAX_COMMAND >> 20} MiB")
    if words is not None:
        del buffer[:end]
    return words


def _inline(buffer: bytearray) -> tuple[list[bytes] | None, int]:
    end = buffer.find(b"\n")
    if end < 0:
        return None, len(buffer)
    words = bytes(buffer[:end]).split()
    # A web page can make a browser post text to a local port. Its lines must not run as commands.
    if len(words) == 3 and words[2].startswith(b"HTTP/"):
        raise ProtocolError("this port speaks the Redis protocol, not HTTP")
    if len(words) > MAX_ARGUMENTS:
        raise ProtocolError(f"a command may have at most {MAX_ARGUMENTS:,} words")
    return words, end + 1


def _array(buffer: bytearray) -> tuple[list[bytes] | None, int]:
    count, position = _length(buffer, 0, b"*")
    if count > MAX_ARGUMENTS:
        raise ProtocolError(f"a command may have at most {MAX_ARGUMENTS:,} words")
    words = []
    for _ in range(count):
        size, start = _length(buffer, position, b"$")
        position = start + size + 2
        if size < 0 or position > len(buffer):
            return None, position
        if not buffer.startswith(b"\r\n", position - 2):
            raise ProtocolError("a string is longer than its declared length")
        words.append(bytes(buffer[start : position - 2]))
    return (None if count < 0 else words), position


def _length(buffer: bytearray, start: int, marker: bytes) -> tuple[int, int]:
    """Return the number in a header line, or -1 if the line is partial, and the position after."""
    end = buffer.find(b"\r\n", start, start + 24)
    if end < 0 and len(buffer) < start + 24:
        return -1, start
    digits = buffer[start + 1 : end]
    if end < 0 or buffer[start] != marker[0] or not digits.isdigit():
        raise ProtocolError(f"expected {marker.decode()} and a length")
    return int(digits), end + 2


def text(word: bytes) -> str:
    """Return bytes as text, in a way that `bulk` reverses even if they are not UTF-8."""
    return word.decode(errors="surrogateescape")


def bulk(value: object) -> bytes:
    """Return a string."""
    data = value if isinstance(value, bytes) else str(value).encode(errors="surrogateescape")
    return b"$%d\r\n%b\r\n" % (len(data), data)


def array(*values: object) -> bytes:
    """Return an array of strings, which is also the form of a command."""
    return b"*%d\r\n%b" % (len(values), b"".join(map(bulk, values)))


def error(message: str) -> bytes:
    """Return an error. It is one line, whatever text it quotes."""
    return b"-%b\r\n" % " ".join(message.split()).encode(errors="replace")
