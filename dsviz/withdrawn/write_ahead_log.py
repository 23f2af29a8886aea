"""The given code of version 1 of lab 18, which was also a module."""

import struct

ACCOUNTS, EACH, PAGE = "ABCDEFGH", 125, 8192


def pack_page(lsn: int, balance: int, transfers: int) -> bytes:
    """Return a page as bytes, with the LSN in its first sector and the rest in its last."""
    return struct.pack("<Q", lsn).ljust(PAGE - 16, b"\0") + struct.pack("<qQ", balance, transfers)


def unpack_page(data: bytes) -> tuple[int, ...]:
    """Return the (lsn, balance, transfers) of a page."""
    return struct.unpack_from("<Q", data) + struct.unpack_from("<qQ", data, PAGE - 16)


def pack_record(
    lsn: int, durable: int, source: str, target: str, amount: int, images: dict[str, bytes]
) -> bytes:
    """Return a record as bytes. durable is the last synced LSN; images is {account: page}."""
    names = source.encode(), target.encode()
    head = struct.pack("<QQccIB", lsn, durable, *names, amount, len(images))
    return head + b"".join(name.encode() + page for name, page in images.items())


def unpack_record(body: bytes) -> tuple[int, int, str, str, int, dict[str, bytes]]:
    """Return the (lsn, durable, source, target, amount, images) of a record."""
    lsn, durable, source, target, amount, count = struct.unpack_from("<QQccIB", body)
    images, at = {}, 23
    for _ in range(count):
        images[body[at : at + 1].decode()] = body[at + 1 : at + 1 + PAGE]
        at += 1 + PAGE
    return lsn, durable, source.decode(), target.decode(), amount, images


class Corrupt(Exception):
    """A record that had been synced is damaged, so the database must not start."""
