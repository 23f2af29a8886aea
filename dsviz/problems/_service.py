# The given code: run this cell. You do not need to read it.
from functools import wraps
from inspect import getmembers, iscoroutinefunction
from types import CoroutineType, FunctionType

from dsviz import Node

RESEND_MS = 50


class Future:
    """A result that is not there yet. Any number of coroutines can await it."""

    def __init__(self):
        self._done, self._result, self._callbacks = False, None, []

    def done(self):
        return self._done

    def set_result(self, result):
        if not self._done:
            self._done, self._result = True, result
            for callback in self._callbacks:
                callback()

    def __await__(self):
        if not self._done:
            yield self
        if isinstance(self._result, Exception):
            raise self._result
        return self._result


class Database:
    """The client of `db`. Each method starts a call, and returns its future."""

    def __init__(self, node):
        self._call = lambda kind, **fields: node.call("db", kind, **fields)

    def get(self, key):
        return self._call("get", key=key)

    def put(self, key, value):
        return self._call("put", key=key, value=value)

    def delete(self, key):
        return self._call("delete", key=key)

    def compare_and_set(self, key, expected, value):
        return self._call("compare_and_set", key=key, expected=expected, value=value)

    def add(self, key, amount):
        return self._call("add", key=key, amount=amount)

    def append(self, key, item):
        return self._call("append", key=key, item=item)

    def items(self, key, start=0):
        return self._call("items", key=key, start=start)


def _spawning(handler):
    @wraps(handler)
    def handle(self, *args, **data):
        result = handler(self, *args, **data)
        return self.spawn(result) if isinstance(result, CoroutineType) else result

    return handle


_GIVEN_CELL = _spawning.__code__.co_filename  # errors name your lines instead of these


class Service(Node):
    """A node whose handlers may be coroutines, and that can call other nodes."""

    def __init_subclass__(cls):
        cls.role = vars(cls).get("role", cls.__name__.lower())  # `peers` goes by the role
        inherited = getmembers(cls, iscoroutinefunction)  # as from a mixin
        for name, handler in (dict(inherited) | vars(cls)).items():
            if name.startswith("on_") and isinstance(handler, FunctionType):
                setattr(cls, name, _spawning(handler))

    @property
    def _futures(self):  # made on first use, so that on_start need not call super()
        return vars(self).setdefault("_futures_by_call", {})

    @property
    def db(self):
        return Database(self)

    def spawn(self, coroutine):
        if isinstance(coroutine, Future):  # it has already started
            return coroutine
        result = Future()

        def resume():
            try:
                awaited = coroutine.send(None)
                if not isinstance(awaited, Future):
                    coroutine.throw(TypeError("asyncio"))  # at the line that awaits it
            except StopIteration as end:
                returned = end.value
            else:
                awaited._callbacks.append(resume)
                return
            result.set_result(returned)

        resume()
        return result

    def call(self, dst, kind, /, timeout=None, **fields):
        call, future = self._new_future((dst, kind, fields))
        self.on_timer__resend(call)
        if timeout is not None:
            self.set_timer("_wake", timeout, call=call)
        return future

    def sleep(self, ms):
        call, future = self._new_future(None)
        self.set_timer("_wake", ms, call=call)
        return future

    def reply(self, msg, kind, /, **fields):
        if "call" in msg.fields:
            fields["call"] = msg.call
        super().reply(msg, kind, **fields)

    def on_ok(self, msg):
        fields = msg.body
        if fields.get("call") in self._futures:  # otherwise it is a duplicate, or too late
            error = fields.get("error")
            self._finish(msg.call, TypeError(error) if error else fields.get("value"))

    def on_timer__resend(self, call):
        dst, kind, fields = self._futures[call][1]
        self.send(dst, kind, **fields, call=call)
        self.set_timer("_resend", RESEND_MS, call=call)

    def on_timer__wake(self, call):
        request = self._futures[call][1]
        self._finish(call, request and TimeoutError(f"{request[0]} did not reply in time"))

    def _new_future(self, request):
        self._count = getattr(self, "_count", 0) + 1
        call = f"{self.now:.0f}.{self._count}"  # the time keeps it unique across restarts
        self._futures[call] = Future(), request
        return call, self._futures[call][0]

    def _finish(self, call, result):
        self.cancel_timer("_resend", call=call)
        self.cancel_timer("_wake", call=call)
        self._futures.pop(call)[0].set_result(result)
