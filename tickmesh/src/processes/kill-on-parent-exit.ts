/** Keeps a child process from outliving this process, even if this process is killed, or the child hangs. */
import { type ChildProcess, spawn } from 'node:child_process'

/** A shell waits for the end of its input, which comes even after SIGKILL. Windows ends the children of Node by itself. */
export function killOnParentExit(child: ChildProcess, signal: 'TERM' | 'KILL'): void {
  if (process.platform === 'win32' || child.pid === undefined) return
  const script = `read _; kill -${signal} ${child.pid}`
  const shell = spawn('/bin/sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true })
  const kill = () => child.kill(`SIG${signal}`)
  shell.on('error', () => process.once('exit', kill))
  child.once('exit', () => {
    process.off('exit', kill)
    if (shell.pid !== undefined) shell.kill('SIGKILL')
  })
}
