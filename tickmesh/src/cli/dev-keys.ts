/** Reads single keys from the terminal, or lines of one letter from a pipe. */
import { spawnSync } from 'node:child_process'

const SIGNALS: Readonly<Record<string, NodeJS.Signals>> = { '\x03': 'SIGINT', '\x1a': 'SIGTSTP', '\x1c': 'SIGQUIT' }

export function listenForKeys(actions: ReadonlyMap<string, () => unknown>): void {
  const { stdin } = process
  // A closed terminal or pipe only ends the keys. Vite would exit at the end of the input, as of /dev/null.
  stdin.removeAllListeners('end').on('error', () => {})
  stdin.pause()
  stdin.setEncoding('utf8').on('data', (text: string) => {
    if (!stdin.isTTY || !Object.hasOwn(SIGNALS, text)) return void actions.get(text.trim().toLowerCase())?.()
    // In raw mode, the terminal does not signal the process group itself.
    stdin.setRawMode(false).pause()
    if (process.platform === 'win32') process.emit('SIGINT', 'SIGINT')
    else process.kill(0, SIGNALS[text])
  })
  const read = (): void => {
    if (!stdin.isTTY) stdin.resume()
    else if (!isBackgroundJob()) stdin.setRawMode(true).resume()
  }
  read()
  if (process.platform !== 'win32') process.on('SIGCONT', read)
}

/** The shell stops a background job that uses its terminal. */
function isBackgroundJob(): boolean {
  const { status, stdout } = spawnSync('ps', ['-o', 'stat=', '-p', String(process.pid)])
  return status === 0 && !stdout.includes('+')
}
