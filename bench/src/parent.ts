/**
 * The inside of a process that `Child` has started. This loads no package of Tickmesh, because the servers with which
 * Tickmesh is compared use it, too.
 */
import { ProcessRpc } from '../../tickmesh/src/processes/process-rpc.ts'

export function setupFromParent<Setup>(): Setup {
  return JSON.parse(process.argv[2] ?? '{}')
}

/**
 * Lets the parent call these functions. Calls that come earlier wait until now. The process ends with its parent, or when
 * the parent stops it. `onStop` runs before a stop.
 */
export function answerParent<Own extends object>(functions: Own, onStop?: () => Promise<unknown>): Own {
  const stop = () => Promise.resolve(onStop?.()).finally(() => process.exit(0))
  new ProcessRpc(process, { ...functions, stop }, (error) => (error instanceof Error && error.stack) || String(error))
  process.on('disconnect', () => process.exit(0))
  // The parent may have ended while this process was starting.
  if (!process.connected) process.exit(0)
  return functions
}

export function reportToParent(report: object): void {
  // The callback takes the error if the parent has just ended.
  if (process.connected) process.send?.({ report }, () => {})
}
