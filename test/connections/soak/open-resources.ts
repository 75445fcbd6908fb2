import { EventEmitter } from 'node:events'

/** Counts what keeps this process running, and the listeners of the process and of its sockets. */
export function openResources() {
  const { _getActiveHandles } = process as { _getActiveHandles?: () => readonly unknown[] }
  const emitters = [process, ...(_getActiveHandles?.call(process) ?? [])].filter((one) => one instanceof EventEmitter)
  const kinds = process.getActiveResourcesInfo()
  const timers = kinds.filter((kind) => kind === 'Timeout' || kind === 'Immediate').length
  return {
    timers,
    handles: kinds.length - timers,
    listeners: emitters.flatMap((emitter) => emitter.eventNames().flatMap((name) => emitter.listeners(name))).length,
  }
}
