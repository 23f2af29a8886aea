"""Firefox and WebKit on a virtual screen. Playwright drives only its own builds, so this uses
WebDriver.

`python tests/other_browsers.py` gets from conda-forge what apt may lack: Debian has no geckodriver,
and Ubuntu's Firefox is a snap.
"""

import asyncio
import os
import shutil
import socket
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest
from PIL import ImageGrab
from selenium import webdriver
from selenium.common import NoSuchElementException, StaleElementReferenceException
from selenium.webdriver.common.actions.wheel_input import ScrollOrigin
from selenium.webdriver.support.wait import WebDriverWait

CONDA = Path(sys.prefix) / "browsers"
WIDTH, HEIGHT = 1366, 900
WAIT_SECONDS = 90
#: The point of an element that the mouse aims at, and whether nothing else lies over it.
AIM = """
const box = arguments[0].getBoundingClientRect();
const [x, y] = [box.x + box.width / 2, box.y + box.height / 2].map(Math.round);
return [x, y, arguments[0].contains(document.elementFromPoint(x, y))];
"""


def installed(name):
    return shutil.which(name, path=CONDA / "bin") or shutil.which(name)


def required(name, how):
    return installed(name) or pytest.skip(f"{name} is not installed: {how}")


class Browser:
    """A page that is used with real key and pointer events."""

    def __init__(self, driver, display):
        self.driver, self._display = driver, display

    def js(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def wait(self, condition, what, seconds=WAIT_SECONDS):
        ignored = (NoSuchElementException, StaleElementReferenceException)
        waiting = WebDriverWait(self.driver, seconds, 0.1, ignored)
        return waiting.until(lambda _: condition(), f"waited in vain for {what}")

    def element(self, selector, text=""):
        """Return the first element that is laid out and contains the text, or None."""
        script = """return [...document.querySelectorAll(arguments[0])].find(
          (one) => one.getClientRects().length && one.textContent.includes(arguments[1]))"""
        return self.js(script, selector, text)

    def find(self, selector, text="", seconds=WAIT_SECONDS):
        return self.wait(lambda: self.element(selector, text), f"{selector} {text}", seconds)

    def click(self, selector, text=""):
        """Scroll to an element, and click it once it is at rest."""
        aims = [None]

        def is_at_rest():
            if not (target := self.element(selector, text)):
                return False
            aims.append(self.js(AIM, target))
            if not aims[-1][2]:
                self.js("arguments[0].scrollIntoView({block: 'center'})", target)
            return aims[-1][2] and aims[-3:] == [aims[-1]] * 3

        self.wait(is_at_rest, f"a chance to click {selector} {text}")
        actions = webdriver.ActionChains(self.driver, duration=0)
        actions.w3c_actions.pointer_action.move_to_location(*aims[-1][:2]).click()
        actions.perform()

    def press(self, keys, holding=None):
        actions = webdriver.ActionChains(self.driver, duration=0)
        if holding:
            actions.key_down(holding).send_keys(keys).key_up(holding).perform()
        else:
            actions.send_keys(keys).perform()

    def wheel(self, pixels):
        """Turn the wheel in the middle of the window."""
        origin = ScrollOrigin.from_viewport(WIDTH // 2, HEIGHT // 2)
        webdriver.ActionChains(self.driver).scroll_from_origin(origin, 0, pixels).perform()

    def screenshot(self):
        """Return the screen's pixels. WebDriver's own screenshot would paint the page anew."""
        return ImageGrab.grab(xdisplay=self._display)


@contextmanager
def _running(*command, **options):
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextmanager
def _screen():
    """Yield the name of a new display. Without a window manager, no window can fill it."""
    how = "apt install xvfb matchbox-window-manager"
    xvfb, manager = required("Xvfb", how), required("matchbox-window-manager", how)
    options = ("-displayfd", "1", "-nolisten", "tcp", "-screen", "0", f"{WIDTH}x{HEIGHT}x24")
    with _running(xvfb, *options, stdout=subprocess.PIPE, text=True) as server:
        display = f":{int(server.stdout.readline())}"
        with _running(manager, "-display", display, "-use_titlebar", "no"):
            yield display


def _firefox(folder, environment, proxy):
    how = "apt install firefox-esr, and run python tests/other_browsers.py"
    options = webdriver.FirefoxOptions()
    options.binary_location = installed("firefox-esr") or required("firefox", how)
    options.proxy = webdriver.Proxy({"httpProxy": proxy, "sslProxy": proxy})
    options.set_preference("network.dns.disabled", True)  # some of its requests avoid a proxy
    options.set_preference("browser.download.folderList", 2)
    options.set_preference("browser.download.dir", str(folder))
    program, log = required("geckodriver", how), str(folder / "driver.log")
    service = webdriver.FirefoxService(program, env=environment, log_output=log)
    return webdriver.Firefox(options, service)


def _webkit(folder, environment, proxy):
    program = required("WebKitWebDriver", "apt install webkit2gtk-driver")
    options = webdriver.WebKitGTKOptions()
    options.proxy = webdriver.Proxy(
        {"httpProxy": proxy, "sslProxy": proxy, "noProxy": ["127.0.0.1"]}
    )
    environment = environment | {"WEBKIT_DISABLE_COMPOSITING_MODE": "1"}  # faster without a GPU
    log = str(folder / "driver.log")
    service = webdriver.WebKitGTKService(
        program, service_args=["--host=127.0.0.1"], env=environment, log_output=log
    )
    return webdriver.WebKitGTK(options, service)


BROWSERS = {"firefox": _firefox, "webkit": _webkit}


@contextmanager
def opened(name, folder):
    """Yield a browser that reaches only 127.0.0.1, and has its home and its downloads in `folder`.

    Selenium downloads nothing, because it is given the path of each driver.
    """
    with _screen() as display, socket.socket() as proxy:
        proxy.bind(("127.0.0.1", 0))  # it does not listen, so every request to it is refused
        environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "DISPLAY": display}
        environment["LANG"] = "C.UTF-8"
        with BROWSERS[name](folder, environment, f"127.0.0.1:{proxy.getsockname()[1]}") as driver:
            try:
                yield Browser(driver, display)
            finally:
                ImageGrab.grab(xdisplay=display).save(folder / "screen.png")  # to debug a failure


async def _install():
    import rattler

    names = ["geckodriver"] if installed("firefox-esr") else ["geckodriver", "firefox"]
    machine = rattler.VirtualPackage.detect()
    records = await rattler.solve(["conda-forge"], names, virtual_packages=machine)
    await rattler.install(records, CONDA, show_progress=False)


if __name__ == "__main__":
    asyncio.run(_install())
