// Choices that every player in this browser remembers. A sandboxed frame has no storage, and forgets them.

export function remembered(name) {
  try {
    return window.localStorage.getItem(`dsviz.player.${name}`) === "true";
  } catch {
    return false;
  }
}

export function remember(name, value) {
  try {
    window.localStorage.setItem(`dsviz.player.${name}`, String(value));
  } catch {
    // The choice still holds for this player.
  }
}
