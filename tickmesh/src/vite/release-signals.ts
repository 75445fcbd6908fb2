/** Lets Ctrl+C end a process whose event loop is blocked, and so runs no signal listener and reads no key. */
import { closeSync, constants, openSync, readSync } from 'node:fs'
import { isatty } from 'node:tty'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const CTRL_C = 3

/** Gives the signals their default action, and takes the terminal out of raw mode. Returns a function that undoes both. */
export function releaseSignals(): () => void {
  const listeners = SIGNALS.map((signal) => ({ signal, all: process.rawListeners(signal) }))
  for (const signal of SIGNALS) process.removeAllListeners(signal)
  const isRaw = isatty(0) && process.stdin.isRaw
  if (isRaw) {
    const isPressed = unreadKeys().includes(CTRL_C)
    process.stdin.setRawMode(false)
    if (isPressed) process.kill(0, 'SIGINT')
  }
  return () => {
    for (const { signal, all } of listeners) for (const listener of all) process.on(signal, listener as () => void)
    if (isRaw) process.stdin.setRawMode(true)
  }
}

function unreadKeys(): Uint8Array {
  const keys = new Uint8Array(4096)
  let terminal: number | undefined
  try {
    terminal = openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK)
    readSync(terminal, keys)
  } catch {
    // No key was pressed, or this is Windows.
  }
  if (terminal !== undefined) closeSync(terminal)
  return keys
}
